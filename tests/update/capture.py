#!/usr/bin/python3
"""Runs a cluster of a release, and saves what it writes in tests/compatibility/samples/COMMIT. Needs root.

The primary dies and is evicted. Then the majority is lost and recovered, so that the rare values exist, too.
"""
import argparse
import base64
import contextlib
import json
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "containers"))
from cluster import ROOT, Cluster, http  # noqa: E402
from releases import released_image  # noqa: E402
from stores import folder_store  # noqa: E402
from waiting import wait_until  # noqa: E402

# Shortens an eviction, with settings that every release knows.
QUICK = {"flux": {"poll_period": "2s"}, "listing": {"absence_window": "10s"}, "rules": {"dead_for_unlisted": "5s"}}


def etcd_values(node):
    answer = json.loads(node.exec("etcdctl", "--endpoints=http://localhost:2379", "get", "--prefix", "/", "-w", "json").stdout)
    return {base64.b64decode(pair["key"]).decode(): base64.b64decode(pair.get("value", "")).decode() for pair in answer["kvs"]}


def samples(cluster):
    """Yields the name and the text of each sample."""
    def etcd():
        return json.dumps(wait_until("etcd answers", lambda: etcd_values(node)), indent=1) + "\n"

    def state():
        return (node.folder / "etcd/fluxpg/state.json").read_text()

    dead = cluster.primary()
    wait_until("two standbys stream", lambda: dead.sql("SELECT count(*) = 2 FROM pg_stat_replication WHERE state = 'streaming'"))
    for node in cluster.nodes:
        wait_until("a failover is prepared", lambda: (seen := node.status())["health"] == "healthy" and not seen.get("slow_failover"))
    wait_until("there is a backup", lambda: all("fluxpg_backup_newest_bytes" in node.ctl("metrics").stdout for node in cluster.nodes))
    yield "etcd/healthy.json", etcd()
    yield "state/member.json", state()
    yield "settings/effective.yml", node.exec("fluxpgd", "--config", "/etc/fluxpg/fluxpg.yml", "--print-effective").stdout

    dead.kill()
    node = cluster.primary()
    http(cluster.api + "/_mock/fault", "PUT", {"mode": "error"})
    wait_until("a bad answer is counted", lambda: any("status_error" in key for key in node.status()["counters"]))
    http(cluster.api + "/_mock/fault", "PUT", {"mode": "ok"})
    cluster.list(cluster.running(), instances=3)
    wait_until("the dead node is evicted", lambda: (seen := node.status())["voters"] == 2 and not seen["open_decision"])
    yield "etcd/evicted.json", etcd()
    remover = wait_until("there is a remover", lambda: [one for one in cluster.running() if (s := one.status())["remover"] == s["self"]])[0]
    yield "json/status-running.json", remover.ctl("--json", "status").stdout
    yield "metrics/running.prom", remover.ctl("metrics").stdout
    if (events := remover.ctl("--json", "events")).returncode == 0:
        yield "events/running.json", events.stdout
        yield "journal/running.jsonl", (remover.folder / "etcd/fluxpg/events.jsonl").read_text()

    cluster.kill(*cluster.standbys())
    node, = cluster.running()
    cluster.list([node], instances=3)
    wait_until("recover is possible", lambda: node.ctl("recover").returncode == 0)
    yield "json/recover-running.json", node.ctl("--json", "recover").stdout
    node.ctl("recover", "--app", node.env["APP_NAME"])
    wait_until("the cluster is recovered", lambda: any("/superseded/" in key for key in etcd_values(node)) and node.status()["remover"])
    yield "etcd/recovered.json", etcd()
    yield "state/member-recovered.json", state()


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("commit")
    commit = parser.parse_args().commit
    with contextlib.closing(Cluster(released_image(commit), settings=QUICK)) as cluster:
        cluster.open()
        cluster.list([cluster.add() for _ in range(3)])
        folder_store(cluster)
        cluster.start()
        for name, text in samples(cluster):
            path = ROOT / "tests/compatibility/samples" / commit / name
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text(text)


if __name__ == "__main__":
    main()

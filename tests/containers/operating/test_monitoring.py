"""Prometheus scrapes the nodes and fluxpgctl, and the container's log has the warnings of all programs."""
import contextlib
import json
import re
import socket
import subprocess
import urllib.parse

import psycopg2
import pytest

from cluster import ROOT, http
from stores import close_segment, folder_store, start_with_backup
from waiting import run, wait_until

JOBS = ("fluxpg-nodes", "fluxpg-gossip")
HOLD_PORT = """
import os, socket, time
port = socket.create_server(("", 9187))
if child := os.fork():
    print(child)
else:
    os.closerange(0, 3)
    time.sleep(600)
"""


@contextlib.contextmanager
def prometheus(cluster, *targets):
    """Yields a function that returns the values of a query."""
    config, address = cluster.folder / "prometheus.yml", f"{cluster.gateway}:19090"
    config.write_text(json.dumps({
        "global": {"scrape_interval": "3s", "evaluation_interval": "3s"}, "rule_files": [str(ROOT / "docker/prometheus/alerts.yml")],
        "scrape_configs": [{"job_name": job, "static_configs": [{"targets": its}]} for job, its in zip(JOBS, targets)]}))

    def query(text):
        answer = json.loads(http(f"http://{address}/api/v1/query?query={urllib.parse.quote(text)}"))
        return sorted(float(row["value"][1]) for row in answer["data"]["result"])

    with subprocess.Popen(["prometheus", f"--config.file={config}", f"--storage.tsdb.path={cluster.folder}/tsdb",
                           f"--web.listen-address={address}", "--log.level=warn"]) as process:
        try:
            yield query
        finally:
            process.kill()


def test_prometheus_scrapes_both_ways_and_alerts_without_a_majority(make_cluster):
    cluster = make_cluster(start=False)
    folder_store(cluster)
    primary = start_with_backup(cluster)
    key = primary.ctl("reader-key").stdout.strip()
    exporter = cluster.run_beside(3, "fluxpgctl", "--app", "shop", "--connect", primary.address, "metrics", "--listen", "0.0.0.0:9187",
                                  args=[f"--env=CLUSTER_READER_KEY={key}"])
    nodes, gossip = [f"{node.address}:9187" for node in cluster.nodes], [f"{cluster.subnet}.3:9187"]
    with prometheus(cluster, nodes, gossip) as query, primary.connect(port=6432) as session:
        def both_see(series, count):
            wait_until(series, lambda: query(f"count by (job) ({series})") == [count, count])

        session.sql("BEGIN")
        both_see("fluxpg_health == 0", 3)
        both_see('fluxpg_sessions{state="idle_in_transaction"} == 1', 1)
        both_see('fluxpg_pool_sessions{state="active"} == 1', 1)
        both_see("fluxpg_member_lag_bytes", 6)
        both_see("fluxpg_disk_free_bytes > 0", 6)
        both_see("time() - fluxpg_backup_newest_timestamp_seconds < 3600", 3)
        for target in (nodes[0], *gossip):
            run("promtool", "check", "metrics", input=http(f"http://{target}/metrics"))
        assert not query('ALERTS{alertstate="firing",severity="critical"}')

        primary.kill()
        new = cluster.wait_streaming()
        wait_until("fluxpgctl goes on without its first node", lambda: query("fluxpg_up") == [0, 1, 1])
        wait_until("the log tells how the failover ended", lambda: f"The primary is now {new.name}." in new.log())
        new.kill()
        both_see('ALERTS{alertname="FluxpgMajorityLost",alertstate="firing"}', 1)
    run("docker", "stop", exporter)
    assert run("docker", "wait", exporter).stdout == "0\n"


def test_metrics_port_is_for_the_trusted_and_yields_to_others(make_cluster):
    cluster = make_cluster(1, start=False)
    node = cluster.nodes[0]

    def warns(words):
        return any(words in warning for warning in node.status().get("warnings", []))

    node.replace(env={"TRUSTED_NETWORKS": f"{cluster.subnet}.3/32"})
    fetch = f"import urllib.request as u; print(u.urlopen('http://{node.address}:9187/metrics', timeout=20).read())"
    trusted = cluster.run_beside(3, "sleep", "900")
    wait_until("a trusted client reads", lambda: "fluxpg_health" in run("docker", "exec", trusted, "python3", "-c", fetch).stdout)
    with pytest.raises(OSError):
        http(f"http://{node.address}:9187/metrics")
    wait_until("the log says why", lambda: f"{cluster.gateway} gets no metrics" in node.log())

    node.exec("supervisorctl", "stop", "updater")
    holder = node.exec("python3", "-c", HOLD_PORT).stdout.strip()
    node.exec("supervisorctl", "start", "updater")
    wait_until("status warns", lambda: warns("already in use"))
    node.exec("sh", "-c", f"kill {holder}")
    wait_until("the port is opened", lambda: run("docker", "exec", trusted, "python3", "-c", fetch) and not warns("METRICS_PORT"))

    node.replace(env={"TRUSTED_NETWORKS": None, "PRIMARY_PORT": 9187})
    cluster.wait_healthy()
    assert warns("another setting has that port") and node.sql("SELECT 1", port=9187) == 1


def test_container_log_has_the_errors_of_all_programs(make_cluster):
    cluster = make_cluster(1, start=False)
    store = folder_store(cluster)
    node = start_with_backup(cluster)

    def shows(pattern):
        wait_until(pattern, lambda: re.search(pattern, node.log()))

    with pytest.raises(psycopg2.Error):
        node.sql("ALTER ROLE missing PASSWORD 'not-for-the-log'")
    with pytest.raises(psycopg2.Error):
        node.sql("SELECT 1", port=6432, password="not-for-the-log")
    with socket.create_connection((node.address, 2380)) as without_tls:
        without_tls.sendall(b"GET / HTTP/1.0\r\n\r\n")
    shows('error postgres: ERROR: role "missing" does not exist\n.*STATEMENT: ALTER ROLE missing')
    shows("pgbouncer: .*authentication failed")
    shows("warning etcd: rejected connection")
    node.exec("supervisorctl", "restart", "updater")

    with pytest.raises(psycopg2.Error):
        node.sql("SET client_min_messages = error; DO $$ BEGIN FOR i IN 1..12000 LOOP RAISE WARNING '% %', i, repeat('x', 900); END LOOP; "
                 "RAISE 'after the flood'; END $$")
    shows("ERROR: after the flood")
    node.exec("test", "-s", "/var/log/supervisor/postgres.out.log.1")

    store.chmod(0)
    close_segment(node)
    shows("error pgbackrest: ")
    node.exec("sh", "-c", "kill -9 $(head -1 /var/lib/postgresql/data/postmaster.pid)")
    shows("warning patroni: Postgresql is not running")
    node.exec("sh", "-c", "echo nonsense >> /etc/haproxy/pool.cfg && supervisorctl signal KILL haproxy")
    shows("error haproxy: .*nonsense")
    shows("warning supervisord: exited: haproxy")
    log = node.log()
    assert len(log) < 100_000 and log.count('role "missing" does not exist') == 1
    assert not re.search("not-for-the-log|of-the-test|no action|skipping missing|checkpoint complete", log)

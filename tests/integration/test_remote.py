#!/usr/bin/env python3
"""fluxpgctl from a machine outside of the cluster, over the gossip port. usage: test_remote.py SCENARIO | --list"""
import json
import os
import re
import signal
import subprocess
import sys
import time

sys.path.insert(0, os.path.dirname(__file__))
from native import APP, BIN, HUB, MOCK, Cluster, read, run, wait_until  # noqa: E402
from test_native import check, main  # noqa: E402

SECRET = "replication-secret-0123"  # the nodes have no CLUSTER_SECRET
OUTSIDE = ["ip", "netns", "exec", HUB, "env", "-u", "CLUSTER_SECRET", "-u", "APP_NAME", f"FLUX_API_URL={MOCK}"]


def ctl(*arguments, secret=SECRET, app=APP, variable="CLUSTER_SECRET"):
    """(exit code, standard output, standard error, seconds)"""
    start = time.monotonic()
    done = subprocess.run([*OUTSIDE, f"APP_NAME={app}", f"{variable}={secret}", f"{BIN}/fluxpgctl", *arguments],
                          stdin=subprocess.DEVNULL, start_new_session=True, capture_output=True, text=True, timeout=60)
    return done.returncode, done.stdout, done.stderr, time.monotonic() - start


def remote_answers_and_errors():
    with Cluster(3) as c:
        c.start()
        c.wait_healthy(3)
        first, second, third = c.nodes
        for verb in ("members", "matrix", "decisions", "ca"):
            wait_until(f"{verb} from outside is what the node itself prints",
                       lambda v=verb: ctl("--connect", first.address, v)[:2] == ((i := first.ctl(v)).returncode, i.stdout), 20)
            check(first.ctl(verb).stdout, f"{verb} prints nothing")
        exit_code, said, _, took = ctl("--app", APP, "members")
        check(exit_code == 0 and all(n.name in said for n in c.nodes), f"members by the app's name: exit {exit_code}: {said}")
        print(f"by the app's name: {took:.2f} s")

        third.signal(signal.SIGSTOP, ("fluxpgd",))
        for what, arguments, more in (
                ("wrong secret", ["--connect", first.address], {"secret": "not the secret of these"}),
                ("another app's name", ["--connect", first.address], {"app": "another"}),
                ("closed port", ["--connect", f"{first.address}:7"], {}),
                ("unknown app", ["--app", "nobody-has-this"], {}),
                ("hung daemon", ["--connect", third.address], {})):
            exit_code, said, why, took = ctl(*arguments, "status", **more)
            print(f"{what}: exit {exit_code} after {took:.2f} s: {why.strip()}")
            check(exit_code == 3 and not said, f"{what}: exit {exit_code}: {said}")
            check(re.fullmatch(r"[^\n]+\.\n", why), f"{what}: not one sentence: {why}")
        third.signal(signal.SIGCONT, ("fluxpgd",))
        refused = first.json("status")["counters"]["gossip_handshake_failed"]
        check(refused >= 2, f"{refused} wrong secrets were counted")

        exit_code, _, why, _ = ctl("--connect", second.address, "evictions", "pause")
        check(exit_code == 64 and second.name in why, f"a change without --yes and without a terminal: exit {exit_code}: {why}")
        exit_code, _, why, _ = ctl("--app", APP, "--yes", "leave")
        check(exit_code == 64 and "--connect" in why, f"a leave of no particular node: exit {exit_code}: {why}")
        reader = {"secret": ctl("reader-key")[1].strip(), "variable": "CLUSTER_READER_KEY"}
        wait_until("the reader key shows the members", lambda: (shown := ctl("--connect", second.address, "members", **reader)[1])
                   and shown == second.ctl("members").stdout, 20)
        exit_code, said, why, _ = ctl("--app", "another", "--connect", second.address, "members", **reader)
        check(exit_code == 64 and not said and APP in why, f"the reader key under another app's name: exit {exit_code}: {why}")
        exit_code, _, why, _ = ctl("--connect", second.address, "--yes", "evictions", "pause", **reader)
        check(exit_code == 64 and "can only read" in why, f"a change with the reader key: exit {exit_code}: {why}")
        check(second.json("status")["evictions"] == "enforce", "evictions were paused without --yes, or with the reader key")
        exit_code, _, why, _ = ctl("--connect", second.address, "--yes", "evictions", "pause")
        check(exit_code == 0 and second.name in why, f"a change with --yes: exit {exit_code}: {why}")
        wait_until("evictions are paused", lambda: first.json("status")["evictions"] == "paused", 20)


def partition_shows_both_views():
    with Cluster(3) as c:
        c.start()
        c.wait_healthy(3)
        wait_until("all agree", lambda: ctl("--connect", c.nodes[0].address, "status", "--all")[0] == 0, 20)
        alone = c.nodes[2]
        for other in c.nodes[:2]:
            run("ip", "-n", alone.ns, "route", "add", "blackhole", f"{other.address}/32")
            run("ip", "-n", other.ns, "route", "add", "blackhole", f"{alone.address}/32")

        def both():
            exit_code, said, why, _ = ctl("--app", APP, "status", "--all")
            paragraphs = said.split("\n\n")
            noticed = len(paragraphs) == 3 and "no majority: 1 of 3" in paragraphs[2] and "MAJORITY: 2 of 3" in paragraphs[1]
            return exit_code == 1 and not why and noticed and paragraphs
        (headline, majority, minority), _ = wait_until("both views", both, 40)
        print(f"{headline}\n\n{majority}\n\n{minority}")
        check("DISAGREE" in headline, headline)
        check("HAS THE MAJORITY: 2 of 3" in majority and majority.startswith(f"{c.nodes[0].name}, {c.nodes[1].name}\n"), majority)
        check(minority.startswith(f"{alone.name}\n"), minority)
        views = json.loads(ctl("--app", APP, "--json", "status", "--all")[1])
        check(sorted(v["voters_live"] for v in views) == [1, 2, 2], "the same as JSON")


def watch_reports_death_and_return_of_asked_node():
    with Cluster(3) as c:
        c.start()
        c.wait_healthy(3)
        asked = c.nodes[0]
        path = os.path.join(c.home, "watch.txt")
        with open(path, "w") as file:
            watching = subprocess.Popen([*OUTSIDE, f"APP_NAME={APP}", f"CLUSTER_SECRET={SECRET}", f"{BIN}/fluxpgctl", "--connect", asked.address,
                                         "watch"], stdout=file, stderr=file, stdin=subprocess.DEVNULL)
        try:
            def told(*words):
                with open(path) as file:
                    return any(all(word in line for word in words) for line in file)
            wait_until("it watches", lambda: told("as seen by", asked.name), 20)
            asked.kill()
            wait_until("the death", lambda: told(asked.name, "is dead"), 30)
            c.list_only(c.nodes[1:])
            wait_until("the eviction, with its reason", lambda: told(asked.name, "was removed from etcd: "), 60)
            c.list_only(c.nodes)
            asked.start()
            wait_until("the return", lambda: told(asked.name, "is now a voter"), 60)
            wait_until("the end", lambda: "is healthy, 3 of 3 voters live" in read(path).splitlines()[-1], 30)
        finally:
            watching.kill()
            watching.wait(timeout=10)
            with open(path) as file:
                story = file.read()
            print(story)
        check(len(story.splitlines()) <= 15, f"{len(story.splitlines())} lines instead of at most 15")


SCENARIOS = [remote_answers_and_errors, partition_shows_both_views, watch_reports_death_and_return_of_asked_node]

if __name__ == "__main__":
    main(SCENARIOS)

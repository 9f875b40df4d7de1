#!/usr/bin/env python3
"""Bootstrap, joining and restarts with a real etcd. usage: test_first_boot.py SCENARIO [ROUNDS] | --list

FLUXPG_LONG=1 runs the full counts, as the weekly tests do."""
import contextlib
import os
import random
import signal
import subprocess
import sys
import time

sys.path.insert(0, os.path.dirname(__file__))
from life import Life, numbers, set_aside, wipe  # noqa: E402
from native import APP, BIN, HUB, SUBNET, wait_until  # noqa: E402
from test_native import check, main, member_id, removals  # noqa: E402

LONG = os.environ.get("FLUXPG_LONG") == "1"
SEED = int(os.environ.get("FLUXPG_SEED", random.randrange(10**6)))


def founded_nothing(c):
    for node in c.nodes:
        check(not os.path.exists(f"{node.home}/etcd/data/member"), f"{node.name} has started etcd")


def unreachable_api_blocks_bootstrap(seconds=300 if LONG else 10):
    with Life(3, fixed_addresses=True) as c:
        c.fault("html502")
        c.start()
        for node in c.nodes:
            wait_until("status names the reason", lambda n=node: "a good answer of the Flux API" in n.ctl("status").stdout, 30)
        time.sleep(seconds)
        founded_nothing(c)
        print(c.nodes[0].ctl("status").stdout)
        c.fault("ok")
        start = time.monotonic()
        c.wait_healthy(3)
        print(f"API back -> one cluster after {time.monotonic() - start:.1f} s")
        clusters = {n.json("status")["cluster_id"] for n in c.nodes}
        check(len(clusters) == 1, f"clusters {clusters}")
        members = set(c.nodes[0].members())

        # Nodes with data restart without the API: first one after the other, then all at once.
        c.fault("hang")
        for node in c.nodes:
            node.kill()
            node.start()
            wait_until("its etcd works again", lambda n=node: n.etcdctl("get", "x").returncode == 0, 30)
        for node in c.nodes:
            node.kill()
        c.start()
        for node in c.nodes:
            wait_until("its etcd works again", lambda n=node: set(n.members()) == members and n.etcdctl("get", "x").returncode == 0, 60)
        check({n.json("status")["cluster_id"] for n in c.nodes} == clusters, "another cluster")


@contextlib.contextmanager
def an_api_for_each(c):
    """Gives each node its own mock API, so that each can see another list."""
    apis = []
    for node in c.nodes:
        node.api_port = 16200 + node.number
        node.settings = {**node.settings, "flux.api_url": f"http://{SUBNET}.2:{node.api_port}"}
        apis.append(subprocess.Popen(["ip", "netns", "exec", HUB, f"{BIN}/mock-flux-api", "--listen", f"{SUBNET}.2:{node.api_port}",
                                      "--backends", "1"], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL))
    try:
        yield
    finally:
        for api in apis:
            api.kill()
            api.wait(timeout=30)


def show(c, node, rows):
    state = {"apps": {APP: {"instances": c.instances, "rows": [{"ip": f"{n.address}:16127"} for n in rows]}}}
    return c.api("PUT", "/_mock/state", state, base=f"http://{SUBNET}.2:{node.api_port}")


def different_lists_create_one_cluster(rounds=50 if LONG else 1):
    """Each node sees two of the three rows for two minutes. They start up to a minute apart."""
    chance = random.Random(SEED)
    print(f"seed {SEED}")
    took, last = [], []
    for turn in range(rounds):
        with Life(3, fixed_addresses=True) as c, an_api_for_each(c):
            order = chance.sample(c.nodes, 3)
            hidden = chance.choice([order[1:] + order[:1], order[2:] + order[:2]])  # the node itself is always listed
            for node, lacks in zip(order, hidden):
                wait_until("its API", lambda n=node, w=lacks: show(c, n, [m for m in c.nodes if m is not w]) is not None, 20)
            skew = 60 if LONG and turn % 5 == 0 else 15 if LONG else 6
            starts = sorted((chance.random() * skew, node.number) for node in c.nodes)
            began = time.monotonic()
            for at, number in starts:
                time.sleep(max(0, began + at - time.monotonic()))
                alone = c.nodes[number - 1]
                alone.start()
            begun = time.monotonic()
            full = begun + (120 if LONG else 10)
            for node in c.nodes:
                wait_until("three voters", lambda n=node: lift(c, full) and n.json("status")["voters"] == 3 and len(n.members()) == 3, 80)
            last.append(time.monotonic() - begun)
            took.append(time.monotonic() - began)
            seen = {(n.json("status")["cluster_id"], tuple(sorted(n.members()))) for n in c.nodes}
            check(len(seen) == 1, f"different clusters: {seen}")
            founded = {str(n.get("founded")["token"]) for n in c.nodes}
            check(len(founded) == 1, f"founded with the tokens {founded}")
            for node in c.nodes:
                check(not set_aside(node), f"{node.name} was in another cluster: {set_aside(node)}")
            print(f"round {turn + 1}: skew {starts[-1][0]:.1f} s, three voters {last[-1]:.1f} s after the last start")
    numbers("three fresh nodes, last start -> three voters", last)


def lift(c, full):
    """Shows the full list to all nodes after two minutes."""
    if time.monotonic() >= full:
        for node in c.nodes:
            show(c, node, c.nodes)
    return True


def joining_survives_killed_processes(kills=100 if LONG else 5):
    """A node with an empty disk joins repeatedly while processes are killed. No data file may be deleted."""
    chance = random.Random(SEED)
    print(f"seed {SEED}")
    with Life(3, fixed_addresses=True) as c:
        for node in c.nodes:
            node.wrap = f"strace -f -qq -e trace=unlink,unlinkat,rmdir -e signal=none -o {c.home}/trace-{node.number} -A"
        c.start()
        c.wait_healthy(3)
        done, took = 0, []
        while done < kills:
            joiner = c.nodes[chance.randrange(3)]
            joiner.kill()
            wipe(joiner)
            joiner.start()
            start = time.monotonic()
            for _ in range(min(chance.randint(2, 6), kills - done)):
                time.sleep(chance.random() * 6)
                node, program = chance.choice(c.nodes), chance.choice(["etcd", "fluxpgd"])
                pids = node.pid_of(program)
                node.signal(signal.SIGKILL, (program,))
                done += bool(pids)
            c.wait_healthy(3, 60)
            took.append(time.monotonic() - start)
            lists = [set(n.members()) for n in c.nodes]
            check(all(len(x) == 3 and x == lists[0] for x in lists), f"member lists {lists}")
            print(f"{done} kills, converged {took[-1]:.1f} s after the empty disk started")
        numbers("empty disk -> three voters, under kill -9", took)
        check(done >= kills, f"only {done} kills hit a process")
        traced = [line for node in c.nodes for line in open(f"{c.home}/trace-{node.number}")]
        check(traced, "strace recorded nothing")
        bad = [line for line in traced if "/etcd/" in line or "/pgdata" in line]
        check(not bad, f"unlinked in a data folder: {bad[:3]}")


def empty_node_becomes_voter(rounds=20 if LONG else 1):
    """Measures how fast an empty node becomes a voter if there is a free slot."""
    with Life(3, fixed_addresses=True) as c:
        c.start()
        c.wait_healthy(3)
        took = []
        for turn in range(rounds):
            newcomer = c.nodes[1 + turn % 2]
            others = [n for n in c.nodes if n is not newcomer]
            old = member_id(c.nodes[0], newcomer)
            newcomer.kill()
            wipe(newcomer)
            c.list_only(others)
            wait_until("the slot is free", lambda: old not in c.nodes[0].members(), 60)
            c.list_only(c.nodes)
            newcomer.start()
            start = time.monotonic()
            wait_until("a voter", lambda: (newcomer.name, False) in c.nodes[0].members().values(), 60, step=0.1)
            took.append(time.monotonic() - start)
            c.wait_healthy(3)
        numbers("empty node -> voter", took)


SCENARIOS = [unreachable_api_blocks_bootstrap, different_lists_create_one_cluster, joining_survives_killed_processes,
             empty_node_becomes_voter]

if __name__ == "__main__":
    main(SCENARIOS)

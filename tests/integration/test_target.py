#!/usr/bin/env python3
"""Which nodes become voters, and what is cleaned up, with a real etcd. usage: test_target.py SCENARIO | --list"""
import json
import os
import subprocess
import sys
import time

sys.path.insert(0, os.path.dirname(__file__))
from native import Cluster, wait_until  # noqa: E402
from test_native import check, main  # noqa: E402


def voters(witness):
    return {name for name, learner in witness.members().values() if not learner}


def learners(witness):
    return {name for name, learner in witness.members().values() if learner}


def waiting_node_replaces_dead_voter_of_five():
    with Cluster(7) as c:
        c.start()
        wait_until("five voters", lambda: any(len(voters(n)) == 5 for n in c.nodes if n.pid_of("etcd")), 90)
        seated = [n for n in c.nodes if n.pid_of("etcd")]
        guests = [n for n in c.nodes if n not in seated]
        check(len(seated) == 5 and len(guests) == 2, f"{len(seated)} etcds run")
        for guest in guests:
            wait_until(f"{guest.name} names the reason",
                       lambda g=guest: "one of the 5 voter slots to become free" in g.ctl("status").stdout, 20)
            wait_until(f"{guest.name} sees the cluster",
                       lambda g=guest: (s := g.json("status"))["voters_live"] == 5 and s["health"] == "healthy", 20)
        victim, witness = seated[4], seated[0]
        victim.kill()
        c.list_only([n for n in c.nodes if n is not victim])
        start = time.monotonic()
        wait_until("a waiting node is a voter", lambda: len(v := voters(witness)) == 5 and victim.name not in v, 60)
        print(f"killed and unlisted -> five voters again after {time.monotonic() - start:.1f} s")
        check(len(voters(witness) & {g.name for g in guests}) == 1, f"voters: {voters(witness)}")
        check(learners(witness) == set(), "a learner is left over")
        # The dead node returns with its old data. It must wait for a free slot, too.
        victim.start()
        c.list_only(c.nodes)
        wait_until("it waits for a free slot", lambda: "one of the 5 voter slots to become free" in victim.ctl("status").stdout, 60)
        wait_until("it reports a healthy cluster", lambda: victim.json("status")["health"] == "healthy", 30)
        check(len(voters(witness)) == 5, f"voters: {voters(witness)}")


def two_nodes_are_voter_and_standby_learner():
    with Cluster(2, settings={"rules.expected_nodes": 2}) as c:  # a Flux specification names at least three
        c.start()
        wait_until("one voter and one learner",
                   lambda: any(len(voters(n)) == 1 and len(learners(n)) == 1 for n in c.nodes
                               if n.etcdctl("member", "list", check=False, timeout=10).returncode == 0), 60)
        time.sleep(5)
        voter = next(n for n in c.nodes if n.etcdctl("put", "x", "1", check=False).returncode == 0)
        check(len(voters(voter)) == 1, "the learner has a vote")
        spare = next(n for n in c.nodes if n is not voter)
        spare.kill()
        check(voter.etcdctl("put", "x", "2", check=False).returncode == 0, "the death of the learner stops the cluster")


def dead_learner_is_replaced():
    with Cluster(5, settings={"rules.learner_patience": "10m"}) as c:
        c.instances = 3
        first, learner, joiner = c.nodes[:3], c.nodes[3], c.nodes[4]
        c.list_only(first)
        c.start(first)
        c.wait_healthy(3, nodes=first)
        dead, witness = first[2], first[0]
        dead.kill()
        c.list_only([*first[:2], learner])
        learner.etcd = "/bin/sh -c 'sleep 1000'"  # its etcd never starts
        learner.start()
        wait_until("the learner is added", lambda: len(witness.members()) == 3 and len(learners(witness)) == 1, 90, step=0.1)
        learner.kill()
        check("" in learners(witness), "it was killed too late: it had started")
        c.list_only([*first[:2], learner, joiner])
        start = time.monotonic()
        joiner.start()
        wait_until("the new node reports the reason", lambda: "learner slot" in joiner.ctl("status").stdout, 30)
        wait_until("the next joiner is a voter", lambda: joiner.name in voters(witness), 60)
        took = time.monotonic() - start
        print(f"joiner killed between add and start -> the next one votes after {took:.1f} s")
        check(took <= 60, f"it took {took:.1f} s")


def stuck_learner_is_replaced():
    with Cluster(5, settings={"rules.learner_patience": "20s"}) as c:
        c.instances = 3
        first, stuck, joiner = c.nodes[:3], c.nodes[3], c.nodes[4]
        c.list_only(first)
        c.start(first)
        c.wait_healthy(3, nodes=first)
        witness = first[0]
        first[2].kill()
        c.list_only([*first[:2], stuck])
        stuck.etcd = "/bin/sh -c 'sleep 1000'"  # its daemon works, its etcd never starts
        stuck.start()
        wait_until("it is added", lambda: len(learners(witness)) == 1, 90)
        c.instances = 4  # or else the joiner would be surplus
        c.list_only([*first[:2], stuck, joiner])
        joiner.start()
        wait_until("the next joiner is a voter", lambda: joiner.name in voters(witness), 90)
        removed = [d for d in witness.json("decisions")["decisions"] if d["rule"] == "ghost-learner"]
        check(removed and "no progress" in removed[0]["reason"], f"decisions: {removed}")


def db_size(node):
    return json.loads(node.etcdctl("endpoint", "status", "-w", "json").stdout)[0]["Status"]["dbSize"]


def write_a_megabyte(node):
    """Writes a large value through standard input. Returns etcdctl's error if etcd is full."""
    done = subprocess.run(["ip", "netns", "exec", node.ns, "env", "ETCDCTL_API=3", "etcdctl", "--endpoints=http://127.0.0.1:2379", "put", "filler"],
                          input="x" * 1_000_000, capture_output=True, text=True, timeout=30)
    return done.stderr if "space exceeded" in done.stderr else ""


# etcd's size grows by 3 to 7 MB for every 4 MB written (measured on 3.4.23), and differs between members by that
# much. A fifth of the quota must be more.
QUOTA = 64


def growing_etcd_database_is_compacted():
    with Cluster(3, settings={"etcd.quota_mb": QUOTA}) as c:
        c.start()
        c.wait_healthy(3)
        due = set()
        for _ in range(2 * QUOTA):
            error = write_a_megabyte(c.nodes[0])
            check(error == "", f"etcd was full too early: {error}")
            due |= {n.name for n in c.nodes if db_size(n) >= 0.8 * QUOTA * (1 << 20)}
            if due:  # fluxpg soon frees its space
                break
        check(due, "no member reached four fifths")
        start = time.monotonic()
        for node in c.nodes:
            if node.name in due:
                wait_until(f"{node.name} is defragmented", lambda n=node: db_size(n) < 0.5 * QUOTA * (1 << 20), 90)
        print(f"four fifths full on {len(due)} of 3 -> defragmented after {time.monotonic() - start:.1f} s")
        check(any("was compacted and defragmented" in n.log() for n in c.nodes), "no log line about it")
        check("NOSPACE" not in c.nodes[0].etcdctl("alarm", "list").stdout, "there was an alarm")
        c.wait_healthy(3)


def full_etcd_accepts_writes_again():
    with Cluster(3, settings={"etcd.quota_mb": QUOTA}) as c:
        c.start()
        c.wait_healthy(3)
        witness, error = c.nodes[0], ""
        for _ in range(4 * QUOTA):  # faster than fluxpg can free space
            error = write_a_megabyte(witness)
            if error:
                break
        check("space exceeded" in error, f"the quota was not reached: {error}")
        start = time.monotonic()
        check("NOSPACE" in witness.etcdctl("alarm", "list").stdout, "there is no alarm")
        said, _ = wait_until("the alarm is reported", lambda: [n.ctl("status").stdout for n in c.nodes if "NOSPACE" in n.ctl("status").stdout], 30)
        print(next(line for line in said[0].splitlines() if "NOSPACE" in line))
        wait_until("writes work again", lambda: witness.etcdctl("put", "x", "1", check=False).returncode == 0, 90)
        print(f"full -> writes work again after {time.monotonic() - start:.1f} s")
        for node in c.nodes:
            wait_until(f"{node.name} has space", lambda n=node: db_size(n) < 0.8 * QUOTA * (1 << 20), 90)
        wait_until("the alarm has ended", lambda: "NOSPACE" not in witness.etcdctl("alarm", "list").stdout, 60)
        print(f"full -> every member has space after {time.monotonic() - start:.1f} s")
        c.wait_healthy(3)


SCENARIOS = [waiting_node_replaces_dead_voter_of_five, two_nodes_are_voter_and_standby_learner,
             dead_learner_is_replaced, stuck_learner_is_replaced, growing_etcd_database_is_compacted,
             full_etcd_accepts_writes_again]

if __name__ == "__main__":
    main(SCENARIOS)

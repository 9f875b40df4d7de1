#!/usr/bin/env python3
"""Damaged disks, copied ids, wrong addresses and closed ports. usage: test_bad_input.py SCENARIO | --list"""
import json
import os
import signal
import subprocess
import sys
import time

sys.path.insert(0, os.path.dirname(__file__))
from life import Life, set_aside, wipe  # noqa: E402
from native import BIN, SUBNET, read, run, wait_until  # noqa: E402
from test_native import check, main, member_id, removals  # noqa: E402


def says(node, *texts):
    problems = " | ".join(node.json("status")["problems"])
    return all(text in problems for text in texts)


def etcd_found_no_space(node):
    return "no space left on device" in node.log("etcd")


def etcd_ran(node):
    return os.path.exists(f"{node.home}/log/etcd.log") and node.log("etcd") != ""


def copied_volume_is_reported_and_has_no_vote():
    # The others may reach only the copy, whose etcd stays down. They must not evict the original for that.
    with Life(4, fixed_addresses=True, settings={"rules.silent_etcd_consent": "60s"}) as c:
        c.instances = 3
        three, clone = c.nodes[:3], c.nodes[3]
        c.list_only(three)
        c.start(three)
        c.wait_healthy(3, nodes=three)
        before = set(three[0].members())
        run("cp", "-a", three[2].home, clone.home)
        run("rm", "-rf", f"{clone.home}/log", f"{clone.home}/run")
        c.list_only(c.nodes)
        clone.start()
        wait_until("the copy reports it", lambda: says(clone, "answers with this node's id"), 30)
        for node in three:
            wait_until(f"{node.name} reports it", lambda n=node: says(n, "this node's id" if n is three[2] else "two nodes"), 30)
        check(not clone.pid_of("etcd"), "the clone's etcd runs")
        time.sleep(75)
        for node in three:
            print(node.ctl("status").stdout)
            check(says(node, "this node's id" if node is three[2] else "two nodes"), f"{node.name} no longer reports it")
            check(node.json("status")["voters_live"] == 3, f"{node.name} does not count the original as alive")
        check(set(three[0].members()) == before, "a voter was evicted")
        # The original may restart next to its copy. Without the copy, the cluster is healthy again.
        three[2].signal(signal.SIGKILL, ("etcd",))
        wait_until("the original serves again", lambda: three[2].etcdctl("get", "x").returncode == 0, 60)
        clone.kill()
        c.list_only(three)
        c.wait_healthy(3, 150, nodes=three)


def copy_starts_no_etcd_when_all_nodes_restart():
    # Other tests shorten the wait for a copy to 1 s. This one keeps the real wait, because a busy machine starts its nodes 1 s apart.
    with Life(4, fixed_addresses=True, settings={"rules.identity_wait": None}) as c:
        c.instances = 3
        three, clone = c.nodes[:3], c.nodes[3]
        c.list_only(three)
        c.start(three)
        c.wait_healthy(3, nodes=three)
        for node in three:
            node.kill()
            run("rm", "-f", f"{node.home}/etcd/fluxpg/last-run")  # as after a long time down
        run("cp", "-a", three[2].home, clone.home)
        run("rm", "-rf", f"{clone.home}/log", f"{clone.home}/run")
        c.list_only(c.nodes)
        clone.settings = {"postgres.recovery": "manual"}  # or a wait for a successor would hold it back, too
        c.start([clone, *three])
        wait_until("the copy reports it", lambda: says(clone, "answers with this node's id"), 30)
        wait_until("the others serve", lambda: three[0].etcdctl("get", "x").returncode == 0, 60)
        time.sleep(5)  # longer than any node listens for a copy
        check(not etcd_ran(clone), "the copy's etcd has run")
        # Above, the copy may hear the original at once. Alone, only its wait holds its etcd back.
        for node in c.nodes:
            node.kill()
        clone.settings["rules.identity_wait"] = "60s"
        clone.start()
        wait_until("the copy listens", lambda: "on a copy of this volume" in json.dumps(clone.json("status")), 30)
        time.sleep(2)
        check(not etcd_ran(clone), "the copy's etcd has run during its wait")


def data_of_old_cluster_is_reported_and_not_started():
    """A node returns with a complete volume of an earlier cluster, next to the current one."""
    with Life(4, fixed_addresses=True) as c:
        c.instances = 3
        old, now = c.nodes[3], c.nodes[:3]
        old.settings = {"rules.expected_nodes": 1}
        c.list_only([old])
        old.start()
        c.wait_healthy(1, nodes=[old])
        old.etcdctl("put", "only", "copy")
        cluster = old.json("status")["cluster_id"]
        old.kill()
        c.list_only(now)
        c.start(now)
        c.wait_healthy(3, 180, nodes=now)  # nodes with young rows wait for old nodes to call
        members = set(now[0].members())
        c.list_only(c.nodes)
        started = len(old.log("etcd"))
        old.start()
        wait_until("status reports it", lambda: says(old, "stays down here", cluster), 30)
        for node in now:
            wait_until(f"{node.name} reports it", lambda n=node: says(n, "another etcd cluster", cluster), 30)
        time.sleep(45)
        print(old.ctl("status").stdout, now[0].ctl("status").stdout)
        check(says(old, "stays down here") and len(old.log("etcd")) == started, "the old cluster's etcd was started")
        check(set_aside(old) == [] and set(now[0].members()) == members, "something was changed")
        # It continues the old cluster only when Flux no longer lists the current one.
        for node in now:
            node.kill()
        wait_until("it waits for a silent row", lambda: says(old, "stays down here", "to be gone for good"), 60)
        check(len(old.log("etcd")) == started, "the old cluster's etcd was started beside silent rows")
        c.list_only([old])
        wait_until("it serves", lambda: old.etcdctl("get", "--print-value-only", "only").stdout == "copy\n", 90)


def unreadable_data_directory_keeps_membership():
    with Life(3, fixed_addresses=True) as c:
        c.start()
        c.wait_healthy(3)
        victim, witness = c.nodes[2], c.nodes[0]
        members = set(witness.members())
        victim.kill()
        data = f"{victim.home}/etcd/data"
        os.rename(data, data + "-hidden")
        with open(data, "w"):
            pass  # a file in place of a directory
        victim.start()
        wait_until("status reports it", lambda: says(victim, "cannot be read: Not a directory"), 30)
        print(victim.ctl("status").stdout)
        time.sleep(20)
        check(set(witness.members()) == members and removals(witness) == [], "a voter was evicted")
        os.remove(data)
        os.rename(data + "-hidden", data)
        c.wait_healthy(3, 60)
        check(set(witness.members()) == members, "the member list has changed")


def daemon_waits_for_full_or_read_only_disk():
    """The disk is full, then read-only. The daemon reports it, and continues when the disk works again."""
    with Life(3, fixed_addresses=True) as c:
        victim, witness = c.nodes[2], c.nodes[0]
        volume = f"{victim.home}/etcd"
        os.makedirs(volume)
        run("mount", "-t", "tmpfs", "-o", "size=400m", "tmpfs", volume)
        try:
            c.start()
            c.wait_healthy(3)
            members = set(witness.members())
            # etcd exits if its file cannot grow. This leaves room for the cluster's own writes.
            run("fallocate", "--keep-size", "--length=1M", f"{volume}/data/member/snap/db")
            run("dd", "if=/dev/zero", f"of={volume}/filler", "bs=1M", check=False)
            victim.signal(signal.SIGKILL, ("fluxpgd",))
            wait_until("it says that the disk is full", lambda: says(victim, "No space left on device"), 20)
            print(victim.ctl("status").stdout)
            time.sleep(15)
            check(victim.etcdctl("get", "x").returncode == 0, "etcd does not serve any more")
            for number in range(15):  # more than that room
                witness.etcdctl("put", f"large-{number}", "x" * 100_000, check=False)  # fails if the leader exits
            wait_until("etcd exits", lambda: etcd_found_no_space(victim) and not victim.pid_of("etcd"), 20)
            os.remove(f"{volume}/filler")
            c.wait_healthy(3, 40)
            victim.kill()
            wait_until("no process writes to the disk", lambda: run("mount", "-o", "remount,ro", volume).returncode == 0, 10)
            victim.start()
            wait_until("it says that the disk is read-only", lambda: says(victim, "Read-only file system"), 20)
            print(victim.ctl("status").stdout)
            time.sleep(20)
            run("mount", "-o", "remount,rw", volume)
            run("nsenter", "-t", str(victim.process.pid), "-m", "mount", "-o", "remount,rw", volume)  # in its own mount namespace
            c.wait_healthy(3, 60)
            check(set(witness.members()) == members and removals(witness) == [], "a voter was evicted")
        finally:
            for node in c.nodes:
                for pid in node.pids():
                    os.kill(pid, signal.SIGKILL)
            time.sleep(1)
            run("umount", "-l", volume)


def invalid_state_file_is_refused_and_kept():
    with Life(1) as c:
        node = c.nodes[0]
        node.write_files()
        path = f"{node.home}/etcd/fluxpg/state.json"
        good = {"format": 2, "app": "native-test", "incarnation_limit": 5, "life": {"state": "unattached", "preferred": "0"},
                "abandoned_token": "", "recovered_from": "0", "peers": [], "leave": None}
        for text, sentence in [(json.dumps({**good, "format": 99}), "newer fluxpg"),
                               (json.dumps({**good, "app": "another", "abandoned_token": "t"}), 'belongs to the app "another"')]:
            with open(path, "w") as file:
                file.write(text)
            done = run(f"{BIN}/fluxpgd", "--config", f"{node.home}/fluxpg.yml", check=False, timeout=20)
            check(done.returncode == 78 and sentence in done.stdout + done.stderr, f"{sentence}: {done.returncode} {done.stdout} {done.stderr}")
            check(read(path) == text, "the file was changed")
            check(os.listdir(f"{node.home}/etcd/fluxpg").count("identity.key") == 0, "a new id was created")
        # With a damaged file the daemon runs, but waits for a cluster that it can join as a new member.
        for text, sentence in [(json.dumps(good)[:40], "is not complete JSON"), ("", "is not complete JSON"),
                               (json.dumps({**good, "recovered_from": "xyz"}), "cannot be understood")]:
            with open(path, "w") as file:
                file.write(text)
            node.start()
            wait_until("status reports it", lambda: says(node, "has damaged data", sentence), 60)
            node.kill()
            check(read(path) == text and not etcd_ran(node), "the file was changed, or etcd was started")
            check(os.listdir(f"{node.home}/etcd/fluxpg").count("identity.key") == 0, "a new id was created")


def many_archived_directories_are_reported():
    with Life(3, fixed_addresses=True) as c:
        for day in range(1, 7):
            os.makedirs(f"{c.nodes[0].home}/etcd/data.set-aside-2026010{day}T000000Z-removed-from-cluster")
        c.start()
        wait_until("status asks the operator", lambda: says(c.nodes[0], "6 directories with old etcd data"), 30)
        check(len(set_aside(c.nodes[0])) == 6, "one was deleted")


def wrong_own_address_evicts_no_voter():
    with Life(3) as c:
        for node in c.nodes:
            c.host_says(node, None)
        c.start()
        for node in c.nodes:
            wait_until("status names the reason", lambda n=node: says(n, "own address is unknown", "hostinfo failed"), 20)
        for node in c.nodes:
            c.host_says(node, node.address)
        c.wait_healthy(3)
        liar, witness = c.nodes[2], c.nodes[0]
        members = set(witness.members())
        c.host_says(liar, None)
        time.sleep(40)
        c.wait_healthy(3, 5)
        c.host_says(liar, f"{SUBNET}.200")  # no node uses this address
        wait_until("its daemon uses the address", lambda: f"{SUBNET}.200" in liar.log(), 60)
        wait_until("another node reports that it cannot be reached",
                   lambda: any(f"{SUBNET}.200" in p for n in c.nodes for p in n.json("status")["problems"]), 90)
        for node in c.nodes:
            print(node.ctl("status").stdout)
        c.host_says(liar, c.nodes[1].address)  # address of another node
        time.sleep(60)
        for node in c.nodes:
            print(node.ctl("status").stdout)
        check(set(witness.members()) == members and removals(witness) == [], "a voter was evicted")
        check(witness.etcdctl("put", "x", "1").returncode == 0, "no quorum")
        c.host_says(liar, liar.address)
        c.wait_healthy(3, 90)
        check(set(witness.members()) == members, "the member list has changed")


def closed_ports_are_reported():
    with Life(3, fixed_addresses=True) as c:
        c.start()
        c.wait_healthy(3)
        shut, witness = c.nodes[2], c.nodes[0]
        members = set(witness.members())
        for port, name in ((2379, "etcd client port"), (2380, "etcd peer port"), (7946, "gossip port")):
            rule = ("-i", "eth0", "-p", "tcp", "--dport", str(port), "-j", "DROP")
            run("ip", "netns", "exec", shut.ns, "iptables", "-I", "INPUT", *rule)
            start = time.monotonic()
            wait_until(f"{name} is named", lambda: says(witness, name, shut.address), 360)  # an open port is tried every five minutes
            print(f"{name}: named after {time.monotonic() - start:.1f} s\n{shut.ctl('status').stdout}{witness.ctl('status').stdout}")
            if port == 7946:
                wait_until("the node itself reports it", lambda: says(shut, "gossip port"), 60)
            run("ip", "netns", "exec", shut.ns, "iptables", "-D", "INPUT", *rule)
            c.wait_healthy(3, 60)
        check(set(witness.members()) == members and removals(witness) == [], "a voter was evicted")


def password_in_app_specification_is_reported():
    with Life(1, {"rules.expected_nodes": 1}) as c:
        c.start()
        c.wait_healthy(1)
        state = c.state()
        next(iter(state["apps"].values()))["environment"] = ["APP_NAME=orders", "POSTGRES_SUPERUSER_PASSWORD=8f14e45fceea167a"]
        c.api("PUT", "/_mock/state", state)
        c.nodes[0].signal(signal.SIGKILL, ("fluxpgd",))  # the next one asks for the specification at once
        wait_until("status reports it", lambda: says(c.nodes[0], "everybody can read POSTGRES_SUPERUSER_PASSWORD"), 30)


def hosts_file_is_written_once_that_works():
    """Until then, a standby could connect to a dead primary again, so the daemon must not give up."""
    with Life(1, fixed_addresses=True) as c:
        node = c.nodes[0]
        hosts = f"{node.home}/hosts"
        node.settings = {"hosts_file": hosts}
        c.start()
        wait_until("status reports it", lambda: says(node, hosts), 30)
        with open(hosts, "w") as file:
            file.write("127.0.0.1 localhost\n")
        wait_until("the daemon writes its names", lambda: node.address in read(hosts), 10)
        wait_until("status no longer reports it", lambda: not says(node, hosts), 10)


SCENARIOS = [copied_volume_is_reported_and_has_no_vote, copy_starts_no_etcd_when_all_nodes_restart,
             data_of_old_cluster_is_reported_and_not_started,
             unreadable_data_directory_keeps_membership, daemon_waits_for_full_or_read_only_disk,
             invalid_state_file_is_refused_and_kept, many_archived_directories_are_reported,
             wrong_own_address_evicts_no_voter, closed_ports_are_reported, password_in_app_specification_is_reported,
             hosts_file_is_written_once_that_works]

if __name__ == "__main__":
    main(SCENARIOS)

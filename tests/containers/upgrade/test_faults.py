"""Kills and full disks in each step of an upgrade. The cluster always ends healthy on one major, with every acknowledged row."""
import shutil
import time

import pytest

from cluster import PGDATA, QUICK
from upgrading import RAISED, Gates, conditions, major_of, replace_all, retry, wait_given_up, wait_upgraded
from waiting import run, wait_until

BEFORE_DECISION = ["stop", "build", "fetch", "seal"]
STEPS = ["check", *BEFORE_DECISION, "switch", "retire"]


def started(make_cluster, image, **options):
    cluster = make_cluster(image=image, settings=QUICK, **options)
    cluster.wait_healthy().exec("pgbench", "-iq", "-s", "3", user="postgres")
    return cluster, cluster.writer(), Gates(cluster)


def assert_all_rows(cluster, writer):
    writer.wait_for_more()
    primary = cluster.primary()
    assert writer.missing(primary) == []
    assert primary.sql("SELECT count(*) FROM pgbench_accounts") == 300000


def leader(cluster):
    """The primary keeps this key while it is down for the upgrade."""
    name = cluster.nodes[0].exec("etcdctl", "get", "--print-value-only", "/service/shop/leader").stdout.strip()
    return next(node for node in cluster.nodes if node.name == name)


def has_begun_switch(node):
    data = node.folder / "postgres"
    return (data / "pgsql_tmp.set-aside/pgsql_tmp.upgrade/work/switching").exists() or (data / "upgraded.json").exists()


def victims_of(who, cluster, step, worker):
    if who.startswith("all"):
        return list(cluster.nodes)
    primary = leader(cluster)
    if who == "primary":
        return [primary]
    second = primary.status().get("upgrade", {}).get("second")
    standbys = [node for node in cluster.nodes if node is not primary]
    return [worker if step == "retire" else next((node for node in standbys if node.name == second), standbys[0])]


@pytest.mark.parametrize("who", ["primary", "standby", pytest.param("all", marks=pytest.mark.weekly), "all_with_etcd"])
def test_kill_in_each_step(make_cluster, both_majors, who):
    cluster, writer, gates = started(make_cluster, both_majors)
    gates.close(STEPS[0])
    replace_all(cluster, env=RAISED)
    for step, following in zip(STEPS, [*STEPS[1:], "nothing"]):
        worker = gates.reached(step)
        if step == "switch":  # a cluster that loses etcd before any file has moved returns to 17, as after `seal`
            wait_until("the files begin to move", lambda: has_begun_switch(worker), step=0.01)
        else:
            time.sleep(0.5)  # so that the step is under way
        victims = victims_of(who, cluster, step, worker)
        cluster.kill(*victims)
        if who == "standby" and step in BEFORE_DECISION:  # one that is back at once may not disturb the attempt at all
            wait_until("the attempt ends", lambda: "upgrading" not in conditions(cluster.running()[0]))
        if who == "primary" and step in ("build", "seal"):
            writer.wait_for_more()  # a standby takes over
        gates.close(following)
        gates.open(step)
        for node in victims if who == "all_with_etcd" else ():
            node.wipe("etcd")
        cluster.start(*victims)
        if step in BEFORE_DECISION:
            print(wait_given_up(cluster))
            assert_all_rows(cluster, writer)
            assert "Permission denied" not in "".join(node.log() for node in cluster.nodes), "pg_rewind must pass over the upgrade's files"
            retry(cluster)
    wait_upgraded(cluster)
    assert_all_rows(cluster, writer)


def test_full_disk_returns_to_the_old_version(make_cluster, both_majors):
    cluster, writer, gates = started(make_cluster, both_majors, disk="2500M")
    # The daemon gives its reserve up when the disk is full, and that must not be enough either. Each row takes a page.
    cluster.primary().sql("CREATE TABLE ballast WITH (fillfactor = 10) AS SELECT repeat('x', 900) FROM generate_series(1, 50000)")
    gates.close("build", before=True)
    replace_all(cluster, env=RAISED)
    for step, following in (("build", "fetch"), ("fetch", "nothing")):
        node = gates.reached(step)
        filler = node.folder / "filler"
        run("fallocate", "-l", shutil.disk_usage(node.folder).free - (20 << 20), filler)
        gates.close(following, before=True)
        gates.open(step)
        wait_until("the attempt ends", lambda: "upgrade-failed" in conditions(node))
        filler.unlink()
        assert "space" in wait_given_up(cluster)
        assert_all_rows(cluster, writer)
        node.exec("test", "!", "-e", f"{PGDATA}/pgsql_tmp.set-aside/pgsql_tmp.upgrade/work")
        retry(cluster)
    wait_upgraded(cluster)
    assert_all_rows(cluster, writer)


def test_cancel_and_a_node_that_returns_with_old_data(make_cluster, both_majors):
    cluster, writer, gates = started(make_cluster, both_majors)
    gates.close("build")
    replace_all(cluster, env=RAISED)
    primary = gates.reached("build")
    standby = next(node for node in cluster.nodes if node is not primary)
    assert standby.sql("SELECT count(*) FROM pgbench_branches", port=5434) == 3
    assert '"accepted": true' in standby.exec("fluxpgctl", "--json", "upgrade", "cancel").stdout
    assert "an operator cancelled it" in wait_given_up(cluster)

    gates.open("build")
    gates.close("retire", before=True)
    retry(cluster)
    late = gates.reached("retire")
    late.kill()
    gates.open("retire")
    writer.wait_for_more()
    assert major_of(cluster.primary()) == 18
    cluster.kill()
    for node in cluster.nodes:
        node.wipe("etcd")
    late.start()
    wait_until("it waits for the others", lambda: "no-cluster" in conditions(late))
    cluster.start()
    assert wait_upgraded(cluster) is not late
    assert_all_rows(cluster, writer)

"""Copies of the database are lost, and the cluster goes on from the best one that is left."""
import re
import time

from cluster import QUICK, QUICK_REPAIRS
from stores import archive, folder_store, numbers, start_with_backup, wait_for_status
from test_commits import replication_into
from waiting import run, wait_until
from witnesses import says, voters, wait_for_write

SETTINGS = {**QUICK, "rules": QUICK["rules"] | QUICK_REPAIRS["rules"]}


def codes(node):
    return {one["code"] for one in node.status()["conditions"]}


def network_of(node, works):
    """Changes the packet filter in the node's own network namespace."""
    process = run("docker", "inspect", "-f", "{{.State.Pid}}", node.container).stdout.strip()
    for chain, way in (("INPUT", "-i"), ("OUTPUT", "-o")):
        run("nsenter", "-t", process, "-n", "iptables", "-D" if works else "-A", chain, "!", way, "lo", "-j", "DROP")


def promote_by_force(node):
    wait_for_status(node, "RECOVERY=manual")
    promote = ("patronictl", "failover", "--candidate", node.name, "--force")
    wait_until("the operator promotes it", lambda: node.exec(*promote, check=False) and node.is_primary(), step=5)


def take_etcd_from(cluster, node, others):
    """An evicted node sets its etcd data aside when it returns. It gets no new seat, because it is unlisted."""
    node.kill()
    cluster.list(others, instances=3)
    wait_until("it is evicted", lambda: len(voters(others[0])) == 2, step=3)
    node.start()
    wait_until("its etcd data is set aside", lambda: any(node.folder.glob("etcd/data.set-aside-*")))
    wait_until("it has left its cluster", lambda: not (node.folder / "etcd/data/member").exists())
    time.sleep(5)  # it saves that with its next step


def outdate_a_copy(cluster, keeps_etcd=True):
    """Kills all nodes. Returns one that has the row 1, and the two that have the row 2 as well, like the backups."""
    folder_store(cluster)
    start_with_backup(cluster).sql("INSERT INTO t VALUES (1)")
    primary, (older, other) = cluster.wait_healthy(), cluster.standbys()
    if not keeps_etcd:
        take_etcd_from(cluster, older, [primary, other])
    older.kill()
    primary.sql("INSERT INTO t VALUES (2)")
    archive(primary)
    cluster.kill(primary, other)
    return older, (primary, other)


def test_backups_win_over_a_copy_without_etcd(make_cluster):
    cluster = make_cluster(start=False, settings=SETTINGS)
    older, others = outdate_a_copy(cluster, keeps_etcd=False)
    for node in others:
        node.wipe()
    cluster.list(cluster.nodes)
    cluster.start(*cluster.nodes)
    wait_until("the loss is announced", lambda: says(older, "went on from its backups"), timeout=420)
    assert numbers(cluster.wait_streaming()) == [1, 2]
    assert numbers(older) == [1, 2]


def test_backups_win_over_an_older_copy(make_cluster):
    cluster = make_cluster(start=False, settings=SETTINGS)
    older, others = outdate_a_copy(cluster)
    for node in others:
        node.wipe("postgres")
    cluster.start(*cluster.nodes)
    wait_for_status(older, "[recovery-waits]")
    said = wait_until("the loss is announced", lambda: says(older, "went on from its backups") and older.ctl("status").stdout, timeout=300)
    assert "commits after 20" in said
    assert numbers(cluster.wait_streaming()) == [1, 2]
    assert numbers(older) == [1, 2]
    assert "clones the primary again" not in older.log()
    key = re.search(r"etcdctl\s+del\s+(\S+)", said)[1]
    wait_until("an event tells of it", lambda: "may be missing" in older.ctl("events").stdout)
    older.exec("etcdctl", "del", key)
    wait_until("the problem ends", lambda: "commits-may-be-lost" not in codes(older))


def test_former_primary_keeps_its_commits_after_a_forced_failover(make_cluster):
    cluster = make_cluster(settings=SETTINGS, env={"STANDBY_WAIT": "10s", "RECOVERY": "manual"})
    old, standbys = cluster.wait_healthy(), cluster.standbys()
    old.sql("CREATE TABLE t (n bigint)")
    for node in standbys:
        replication_into(node, works=False)
    wait_until("the primary commits alone", lambda: "one-disk" in codes(old))
    old.sql("INSERT INTO t VALUES (1)")
    old.kill()
    for node in standbys:
        replication_into(node, works=True)
    promote_by_force(standbys[0])
    old.start()
    wait_until("the former primary keeps its database", lambda: "own-commits-kept" in codes(standbys[0]), timeout=300)
    assert cluster.wait_streaming().sql("SELECT count(*) FROM t") == 0


def test_standby_keeps_its_commits_after_a_forced_failover(make_cluster):
    cluster = make_cluster(settings=SETTINGS, env={"RECOVERY": "manual"})
    old, (behind, ahead) = cluster.wait_healthy(), cluster.standbys()
    old.sql("CREATE TABLE t (n bigint)")
    wait_until("the table arrives", lambda: behind.sql("SELECT count(*) FROM t") == 0)
    replication_into(behind, works=False)
    old.sql("SELECT pg_terminate_backend(pid) FROM pg_stat_replication WHERE application_name = %s", [behind.name])
    old.sql("INSERT INTO t VALUES (1)")
    cluster.kill(old, ahead)
    old.wipe("postgres")
    old.start()
    replication_into(behind, works=True)
    promote_by_force(behind)
    ahead.start()
    wait_until("the standby keeps its database", lambda: "own-commits-kept" in codes(behind))
    assert len(list(ahead.folder.glob("postgres/pgsql_tmp.set-aside/own-commits/*"))) == 1


def test_only_voter_that_was_cut_off_joins_its_successor(make_cluster):
    cluster = make_cluster(2, settings=SETTINGS)
    old, (learner,) = cluster.wait_healthy(), cluster.standbys()
    wait_until("the primary is the only voter", lambda: voters(old) == {old.name})
    old.sql("CREATE TABLE t (n bigint)")
    network_of(old, works=False)
    cluster.list([learner], instances=2)
    wait_until("the learner goes on", learner.is_primary)
    learner.sql("INSERT INTO t VALUES (1)", timeout=120)
    network_of(old, works=True)
    cluster.list([old, learner])
    wait_until("the former primary follows", lambda: not old.is_primary() and numbers(old) == [1])
    assert cluster.wait_streaming() is learner


def test_half_a_rewind_counts_as_no_copy(make_cluster):
    cluster = make_cluster(settings=SETTINGS)
    primary, (half, whole) = cluster.wait_healthy(), cluster.standbys()
    writer = cluster.writer()
    writer.wait_for_more()
    writer.stop()
    cluster.kill()
    (half.folder / "postgres/.DS_Store").touch()
    cluster.list([half, whole], instances=3)
    cluster.start(half, whole)
    wait_for_status(half, "was interrupted, so its data counts as no copy")
    wait_until("the whole copy goes on", whole.is_primary, timeout=300)
    wait_for_write(whole)
    assert cluster.wait_streaming([half, whole]) is whole
    assert says(half, f"the copy of {whole.name}") and primary not in cluster.running()


def test_former_primary_dates_its_copy_by_its_last_commit(make_cluster):
    cluster = make_cluster(settings=SETTINGS)
    old, others = cluster.wait_healthy(), cluster.standbys()
    old.sql("CREATE TABLE t (n bigint)")
    old.kill()
    lost_at = cluster.primary(others).sql("INSERT INTO t VALUES (1) RETURNING extract(epoch FROM now())")
    time.sleep(35)  # its crash recovery is later than that commit by more than the margin of the announcement
    cluster.kill(*others)
    for node in others:
        node.wipe("postgres")
    cluster.start(*cluster.nodes)
    wait_until("the old copy goes on", old.is_primary, timeout=300)
    said = wait_until("the loss is announced", lambda: "commits-may-be-lost" in codes(old) and old.ctl("status").stdout)
    assert 0 < int(re.search(r"/recoveries/(\d+)", said)[1]) < lost_at


def test_nodes_that_were_down_say_that_a_replaced_one_may_have_gone_on(make_cluster):
    cluster = make_cluster(settings=SETTINGS)
    primary, (standby, _) = cluster.wait_healthy(), cluster.standbys()
    cluster.kill()
    time.sleep(25)  # twice the absence window
    listed = [primary, standby, cluster.add()]
    cluster.list(listed)
    cluster.start(*listed)
    wait_for_write(cluster.wait_streaming(listed))
    wait_for_status(standby, "[commits-may-be-lost]")

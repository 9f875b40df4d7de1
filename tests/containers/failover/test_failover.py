"""A sick or dead primary is replaced without a lost row, and returns as a standby."""
import contextlib

from cluster import PGDATA, QUICK
from waiting import run, wait_until

POSTMASTER = f"$(head -n 1 {PGDATA}/postmaster.pid)"
NO_SHORTER_REST = {**QUICK, "rules": {"identity_wait": "1s"}}


@contextlib.contextmanager
def writes_return(cluster, nodes):
    writer = cluster.writer(nodes, pause=0.05)
    yield
    writer.wait_for_more()
    writer.stop()
    print(f"no writes for {max(b - a for a, b in zip(writer.times, writer.times[1:])):.1f} s")
    assert writer.missing(cluster.primary(nodes)) == []


def replacement(old, others):
    """Returns what `status` says about the failover, once its times are known."""
    def complete():
        record = others[0].status()["replaced_primary"]
        return record and record["name"] == old.name and record["parts"] and record
    record = wait_until("the failover is recorded", complete, timeout=120)
    explained = others[0].ctl("explain", old.name).stdout
    print(explained)
    assert [part["name"] for part in record["parts"]][-4:] == ["promise", "election", "promotion", "follow"]
    assert "took" in explained
    return record


def test_frozen_postmaster_and_then_a_frozen_disk(make_cluster):
    cluster = make_cluster(settings=NO_SHORTER_REST, disk="2G")
    old, others = cluster.wait_healthy(), cluster.standbys()
    with writes_return(cluster, others):
        old.exec("sh", "-c", f"kill -STOP {POSTMASTER}")
        replacement(old, others)
    assert cluster.wait_healthy() is not old

    old, others = cluster.primary(), cluster.standbys()
    members = old.status()["members"]
    own = next(row["etcd"]["member_id"] for row in members if row["name"] == old.name)
    wait_until("it leads etcd too",
               lambda: any(node.exec("etcdctl", "move-leader", own, check=False).returncode == 0 for node in cluster.nodes), timeout=30)
    with writes_return(cluster, others):
        run("fsfreeze", "-f", old.folder)
        replacement(old, others)
    run("fsfreeze", "-u", old.folder)
    assert cluster.wait_healthy() is not old


def test_young_primary_dies_beside_long_readers_and_serializable_defaults(make_cluster):
    cluster = make_cluster(settings=NO_SHORTER_REST, env={"POSTGRES_SETTINGS": "default_transaction_isolation=serializable"})
    for node in cluster.nodes:
        node.connect = lambda connect=node.connect, **more: connect(options=r"-c default_transaction_isolation=read\ committed", **more)
    old, others = cluster.wait_healthy(), cluster.standbys()
    old.sql("CREATE TABLE t (n bigint)")
    with writes_return(cluster, others), contextlib.ExitStack() as readers:
        for node in others:
            wait_until("the table is there", lambda: node.sql("SELECT count(*) + 1 FROM t"))
            readers.enter_context(node.connect()).sql("BEGIN; TABLE t")
        old.sql("ALTER TABLE t ADD x int")
        old.kill()
        replacement(old, others)
    assert all("Ended session" in node.log("patroni") for node in others)
    old.start()

    primary = cluster.wait_healthy()
    with writes_return(cluster, cluster.nodes):
        primary.exec("sh", "-c", f"kill -KILL {POSTMASTER}")
    assert cluster.wait_healthy() is primary


def test_primary_and_a_standby_of_five_die_together(make_cluster):
    cluster = make_cluster(5, settings=NO_SHORTER_REST)
    old, (standby, *others) = cluster.wait_healthy(), cluster.standbys()
    wait_until("two standbys confirm each commit", lambda: old.sql("SHOW synchronous_standby_names").startswith("ANY 2"))
    wait_until("two votes are enough", lambda: '"quorum":2' in old.exec("etcdctl", "get", "/service/shop/sync").stdout)
    with writes_return(cluster, others):
        cluster.kill(old, standby)
        assert replacement(old, others)["promised_by"] == [node.name for node in others]
        cluster.wait_streaming()

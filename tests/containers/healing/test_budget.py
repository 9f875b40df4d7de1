"""What fluxpg holds back on a disk gives way before a write is refused."""
import time

import psycopg2.errors
import pytest

from cluster import QUICK_REPAIRS
from stores import folder_store
from symptoms import conditions, leave_free, wait_for_condition
from waiting import wait_until


def write_wal(primary, segments):
    """Raises if a write is refused."""
    with primary.connect() as session:
        session.sql("CREATE TABLE IF NOT EXISTS t (n int)")
        for n in range(segments):
            session.sql("INSERT INTO t VALUES (%s)", [n])
            session.sql("SELECT pg_switch_wal(), pg_sleep(0.2)")


def has_refused(node):
    return "refuses writes" in node.log() or "No space left" in node.log("postgres") + node.log("patroni")


def test_wal_for_a_stopped_standby_and_temporary_files_give_way(make_cluster):
    cluster = make_cluster(disk="2G")
    primary, (a, b), writer = cluster.wait_healthy(), cluster.standbys(), cluster.writer()
    for node in (primary, a):
        wait_until("the reserve exists", lambda: (node.folder / "postgres/pg_stat_tmp/fluxpg-reserve").stat().st_size)
        leave_free(node, 330)
    b.stop()
    write_wal(primary, 40)
    assert f"slot {b.name.replace('-', '_')} held was discarded" in primary.log()
    with pytest.raises(psycopg2.errors.QueryCanceled):
        primary.sql("SELECT count(*) FROM (SELECT repeat('x', 1000) || generate_series(1, 3000000) ORDER BY 1) sorted")
    wait_until("the cancel is an event", lambda: [event for event in a.ctl_json("events")["events"]
                                                  if event["kind"] == "cancel" and "role postgres, whose temporary files" in event["text"]])
    assert not has_refused(primary) and not has_refused(a) and writer.errors == []

    wait_until(f"{a} is full, and has nothing left to give up", lambda: leave_free(a, 80) and conditions(primary, "disk-full"), step=3)
    wait_for_condition(primary, "disk-full", a.name, "MB of files outside")
    writer.wait_for_more(30)
    assert primary.is_primary() and not has_refused(primary) and writer.errors == []


def test_standby_whose_wal_was_given_up_gets_a_new_copy(make_cluster):
    cluster = make_cluster(disk="2G", settings=QUICK_REPAIRS)
    primary, (_, b), writer = cluster.wait_healthy(), cluster.standbys(), cluster.writer()
    leave_free(primary, 400)
    b.stop()
    write_wal(primary, 30)
    b.start()
    assert cluster.wait_healthy() is primary and not has_refused(primary)
    writer.stop()
    wait_until("it has all rows", lambda: writer.missing(b) == [])


def test_archive_gives_way_and_the_slot_of_an_application_is_named(make_cluster):
    cluster = make_cluster(1, disk="2G", start=False, env={"POSTGRES_SETTINGS": "wal_level=logical"})
    store = folder_store(cluster)
    cluster.start()
    node = cluster.wait_healthy()
    wait_until("there is a backup", lambda: "newest backup" in str(node.status()["backups"]))
    store.chmod(0)
    leave_free(node, 330)
    write_wal(node, 40)
    assert not has_refused(node)
    store.chmod(0o755)
    node.sql("SELECT pg_create_logical_replication_slot('feed', 'test_decoding')")
    with pytest.raises(psycopg2.errors.ReadOnlySqlTransaction):
        write_wal(node, 22)
    wait_for_condition(node, "disk-full", "MB of WAL", "The slot feed")
    node.sql("SELECT pg_drop_replication_slot('feed')")
    wait_until("writes return", lambda: node.sql("INSERT INTO t VALUES (1) RETURNING n"))


def test_query_ends_and_the_waiting_wal_stays(make_cluster):
    cluster = make_cluster(1, disk="2G", start=False)
    store = folder_store(cluster)
    cluster.start()
    node = cluster.wait_healthy()
    wait_until("there is a backup", lambda: "newest backup" in str(node.status()["backups"]))
    store.chmod(0)
    write_wal(node, 30)  # more than a fifth of the volume
    leave_free(node, 300)
    for _ in range(2):
        with pytest.raises(psycopg2.errors.QueryCanceled):
            node.sql("SELECT count(*) FROM (SELECT generate_series(1, 40000000) ORDER BY 1 DESC) sorted")
    assert node.sql("SELECT count(*) FROM pg_ls_archive_statusdir() WHERE name ~ 'ready'") >= 30
    assert "discarded" not in node.log() and not has_refused(node)


def test_nearly_full_standby_orders_few_checkpoints(make_cluster):
    cluster = make_cluster(disk="2G")
    primary, (a, _) = cluster.wait_healthy(), cluster.standbys()
    wait_until("the reserve exists", lambda: (a.folder / "postgres/pg_stat_tmp/fluxpg-reserve").stat().st_size)
    leave_free(a, 500)
    before = primary.log("postgres").count("checkpoint starting: immediate")
    for _ in range(12):
        write_wal(primary, 2)
        time.sleep(1.5)
    assert primary.log("postgres").count("checkpoint starting: immediate") - before <= 2 and not has_refused(primary)

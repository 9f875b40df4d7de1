"""A full disk refuses writes, and nothing else."""
import concurrent.futures
import time

import psycopg2
import psycopg2.errors
import pytest

from symptoms import leave_free, passes_health_check, wait_for_problem
from waiting import wait_until

APPLICATION = {"POSTGRES_USER": "app", "POSTGRES_PASSWORD": "application-of-the-test"}
APP = {"user": "app", "dbname": "app", "password": APPLICATION["POSTGRES_PASSWORD"], "port": 5433}


def insert(megabytes):
    """With the series directly in FROM it would need a temporary file, and be cancelled because of that."""
    return f"INSERT INTO bulk SELECT repeat('x', 1000) FROM (SELECT generate_series(1, {megabytes}000)) AS series"


def transactions_with_id(node):
    return node.sql("SELECT count(backend_xid) FROM pg_stat_activity WHERE usename = 'app'")


def start(make_cluster, nodes, **variables):
    cluster = make_cluster(nodes, disk="1G", env={**APPLICATION, **variables})
    primary = cluster.wait_healthy()
    wait_until("the application can log in", lambda: primary.sql("SELECT 1", **APP))
    primary.sql("CREATE TABLE bulk (line text); CREATE TABLE kept AS SELECT 7 AS n", **APP)
    for node in cluster.nodes:
        wait_until("the reserves exist", lambda: (node.folder / "postgres/pg_stat_tmp/fluxpg-reserve").stat().st_size)
    return cluster, primary


def wait_for_writes(session):
    wait_until("writes return", lambda: session.sql("UPDATE kept SET n = n RETURNING n"))


def fill(session):
    """A fast writer can be refused for a moment while WAL is freed, so this goes on until the refusal lasts."""
    refusals = 0
    for _ in range(400):
        try:
            session.sql(insert(5))
            refusals = 0
        except psycopg2.errors.ReadOnlySqlTransaction:
            refusals += 1
            if refusals == 15:
                return
            time.sleep(1)
    pytest.fail("writes were never refused for long")


def test_application_fills_all_disks_and_makes_room(make_cluster):
    cluster, primary = start(make_cluster, 3)
    standby = cluster.standbys()[0]
    with primary.connect(**APP) as session, standby.connect(**{**APP, "port": 6432}) as pooled:
        wait_for_writes(pooled)
        fill(session)
        wait_for_problem(standby, "BEGIN READ WRITE; DROP TABLE")
        print(standby.ctl("status").stdout)
        with pytest.raises(psycopg2.errors.ReadOnlySqlTransaction):
            pooled.sql(insert(1))
        assert pooled.sql("SELECT n FROM kept") == 7
        pooled.sql("BEGIN READ WRITE; DROP TABLE bulk; COMMIT")
        wait_for_writes(session)
        wait_for_writes(pooled)
    assert cluster.wait_healthy() is primary
    assert not any("No space left" in node.log("postgres") + node.log("patroni") for node in cluster.nodes)


def test_full_primary_hands_over(make_cluster):
    cluster, old = start(make_cluster, 3)
    others, writer = cluster.standbys(), cluster.writer()
    junk = leave_free(old, 0)
    new = cluster.primary(others)
    writer.wait_for_more()
    wait_for_problem(new, f"the disk of {old} is full")
    junk.unlink()
    assert writer.missing(cluster.wait_healthy()) == []


def test_endless_statement_is_ended_before_the_disk_is(make_cluster):
    _, node = start(make_cluster, 1)
    leave_free(node, 200)
    with pytest.raises(psycopg2.OperationalError, match="terminating connection"):
        node.sql(insert(2000), **APP)
    assert "No space left" not in node.log("postgres") + node.log("patroni")
    # The client gets the error first, and VACUUM keeps the rows of a transaction that has not ended yet.
    wait_until("it has rolled back", lambda: transactions_with_id(node) == 0)
    with node.connect(**APP) as session:
        session.sql("VACUUM bulk")
        wait_for_writes(session)


@pytest.mark.parametrize("free, is_full", [(45, True), (100, False)], ids=["full", "nearly_full"])
def test_vacuum_of_more_than_is_free_does_not_crash_postgres(make_cluster, free, is_full):
    """After a checkpoint, VACUUM writes each page of the table to the WAL. The user's costs would let it do so ten times as fast."""
    _, node = start(make_cluster, 1, POSTGRES_SETTINGS="vacuum_cost_page_dirty=2")
    node.sql("ALTER TABLE bulk SET (autovacuum_enabled = off)", **APP)
    node.sql(insert(250), **APP)
    node.sql("DELETE FROM bulk", **APP)
    node.sql("CHECKPOINT")
    junk = leave_free(node, free)
    if is_full:
        wait_for_problem(node, "refuses writes")
    wait_until("VACUUM is slowed down", lambda: node.sql("SHOW vacuum_cost_delay") != "0")
    assert node.sql("SHOW vacuum_cost_page_dirty") == "20"
    with node.connect(**APP) as session:
        session.sql("VACUUM bulk")
        wait_for_writes(session)
    assert "No space left" not in node.log("postgres")
    assert "The disk has run out" not in node.log("updater")
    junk.unlink()
    wait_until("the user's costs return", lambda: node.sql("SHOW vacuum_cost_page_dirty") == "2")


def test_vacuum_is_not_ended_with_the_writers(make_cluster):
    """The writer's lock keeps VACUUM from shortening the table. It tries that for 5 s."""
    _, node = start(make_cluster, 1)
    node.sql(insert(5) + "; DELETE FROM bulk", **APP)
    leave_free(node, 90)
    wait_for_problem(node, "refuses writes")
    with node.connect(**APP) as writer, concurrent.futures.ThreadPoolExecutor() as threads:
        writer.sql("BEGIN READ WRITE; INSERT INTO kept VALUES (8); TABLE bulk")
        vacuum = threads.submit(node.sql, "VACUUM bulk", **APP)
        wait_until("it wants to shorten the table", lambda: transactions_with_id(node) == 2 or vacuum.done(), step=0.1)
        leave_free(node, 40)
        vacuum.result()
        wait_until("the writer is ended", lambda: transactions_with_id(node) == 0)


def test_node_starts_on_a_disk_without_a_free_block(make_cluster):
    cluster, node = start(make_cluster, 1)
    node.kill()
    junk = leave_free(node, 0)
    node.start()
    assert wait_for_problem(node, "refuses writes")["writable"] is False
    wait_until("reads work", lambda: node.sql("SELECT n FROM kept", **APP))
    with pytest.raises(psycopg2.errors.ReadOnlySqlTransaction):
        node.sql(insert(1), **APP)
    wait_until("the health check fails", lambda: not passes_health_check(node))
    wait_until("a table is dropped", lambda: node.sql("BEGIN READ WRITE; DROP TABLE IF EXISTS bulk; COMMIT; SELECT 1", **APP))
    junk.unlink()
    cluster.wait_healthy()
    with node.connect(**APP) as session:
        wait_for_writes(session)

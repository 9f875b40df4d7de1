"""A full disk refuses writes, and nothing else."""
import psycopg2
import psycopg2.errors
import pytest

from symptoms import leave_free, passes_health_check, wait_for_problem
from waiting import wait_until

APPLICATION = {"POSTGRES_USER": "app", "POSTGRES_PASSWORD": "application-of-the-test"}
APP = {"user": "app", "dbname": "app", "password": APPLICATION["POSTGRES_PASSWORD"], "port": 5433}


def insert(megabytes):
    return f"INSERT INTO bulk SELECT repeat('x', 1000) FROM generate_series(1, {megabytes}000)"


def start(make_cluster, nodes):
    cluster = make_cluster(nodes, disk="1G", env=APPLICATION)
    primary = cluster.wait_healthy()
    wait_until("the application can log in", lambda: primary.sql("SELECT 1", **APP))
    primary.sql("CREATE TABLE bulk (line text); CREATE TABLE kept AS SELECT 7 AS n", **APP)
    for node in cluster.nodes:
        wait_until("the reserves exist", lambda: (node.folder / "postgres/pg_stat_tmp/fluxpg-reserve").stat().st_size)
    return cluster, primary


def wait_for_writes(session):
    wait_until("writes return", lambda: session.sql("UPDATE kept SET n = n RETURNING n"))


def test_application_fills_all_disks_and_makes_room(make_cluster):
    cluster, primary = start(make_cluster, 3)
    standby = cluster.standbys()[0]
    with primary.connect(**APP) as session, standby.connect(**{**APP, "port": 6432}) as pooled:
        wait_for_writes(pooled)
        with pytest.raises(psycopg2.errors.ReadOnlySqlTransaction):
            for _ in range(300):
                session.sql(insert(5))
        wait_for_problem(standby, "BEGIN READ WRITE; DROP TABLE")
        print(standby.ctl("status").stdout)
        with pytest.raises(psycopg2.errors.ReadOnlySqlTransaction):
            pooled.sql(insert(1))
        assert pooled.sql("SELECT n FROM kept") == 7
        pooled.sql("BEGIN READ WRITE; DROP TABLE bulk; COMMIT")
        wait_for_writes(session)
        wait_for_writes(pooled)
    assert cluster.wait_healthy() is primary
    assert not any("No space left" in node.log("patroni") for node in cluster.nodes)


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
    with pytest.raises(psycopg2.OperationalError):
        node.sql(insert(2000), **APP)
    assert "No space left" not in node.log("patroni")
    with node.connect(**APP) as session:
        session.sql("VACUUM bulk")
        wait_for_writes(session)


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

"""A client does not outlast data that it has relied on, and is not ended for data that is still there."""
import pytest

from doors import SUPERUSER, outcome
from waiting import wait_until
from wire import Refused, Wire

UNLOGGED = """
CREATE UNLOGGED TABLE IF NOT EXISTS feed (n int); CREATE UNLOGGED SEQUENCE IF NOT EXISTS counter;
CREATE TABLE IF NOT EXISTS parts (n int) PARTITION BY LIST (n); CREATE UNLOGGED TABLE IF NOT EXISTS part PARTITION OF parts DEFAULT;
CREATE OR REPLACE PROCEDURE fill() LANGUAGE plpgsql AS 'BEGIN INSERT INTO feed VALUES (1); COMMIT; RAISE ''late''; END';
GRANT ALL ON feed, counter, parts TO PUBLIC"""
USES = ["INSERT INTO feed VALUES (1)", "TABLE feed", "INSERT INTO parts VALUES (1)", "SELECT nextval('counter')", "CALL fill()",
        "CREATE UNLOGGED TABLE made AS SELECT 1"]
ASYNC = "SET synchronous_commit = off; INSERT INTO notes VALUES ('{}')"


def signal(node, name, process):
    node.exec("kill", f"-{name}", node.sql("SELECT pid FROM pg_stat_activity WHERE backend_type = %s", [process]))


def crash(node):
    started = node.sql("SELECT backend_start FROM pg_stat_activity WHERE backend_type = 'checkpointer'")
    node.exec("pkill", "-KILL", "-f", "postgres: .*(checkpointer|walwriter)")
    wait_until("it has recovered", step=0.2, condition=lambda: node.sql(
        "SELECT backend_start > %s AND NOT pg_is_in_recovery() FROM pg_stat_activity WHERE backend_type = 'checkpointer'", [started]))


@pytest.mark.xdist_group("few_sessions")
def test_user_of_unlogged_data_moves_but_ends_with_a_crash(node, connect):
    node.sql(UNLOGGED)
    users = [connect() for _ in USES]
    for client, statement in zip(users, USES):
        outcome(client.sql, statement)
    others = [connect() for _ in range(10)]
    for client in others:
        client.sql("INSERT INTO notes VALUES ('logged')")
    assert [client.sql("SELECT 1") for client in users] == ["1"] * len(USES)
    crash(node)
    assert [outcome(client.sql, "DELETE FROM notes") for client in users] == ["57P01"] * len(USES)
    assert [client.sql("SELECT count(*) FROM notes") for client in others] == ["10"] * 10


@pytest.mark.xdist_group("few_sessions")
def test_client_ends_only_if_its_commit_is_lost(node, connect):
    lucky, at_once, later = connect(), connect(), connect()
    lucky.sql(ASYNC.format("flushed"))
    node.sql("CHECKPOINT")
    signal(node, "STOP", "walwriter")
    for client in (at_once, later):
        client.sql(ASYNC.format("lost"))
    crash(node)
    assert node.rows("TABLE notes") == [("flushed",)]
    assert outcome(at_once.sql, "SELECT 1") == "57P01"

    # Other commits come to lie where the lost ones were, and outlast another crash.
    for _ in range(20):
        connect().sql("INSERT INTO notes VALUES ('next')")
    crash(node)
    assert outcome(later.sql, "SELECT 1") == "57P01" and lucky.sql("SELECT 1") == "1"


def test_switchover_ends_only_users_of_unlogged_data(make_cluster):
    """Without synchronous standbys, each commit may be lost. A switchover loses none."""
    cluster = make_cluster(2, env={"SYNCHRONOUS": "off"})
    primary = cluster.wait_healthy()
    standby, = cluster.standbys()
    primary.sql(f"CREATE TABLE notes (note text); {UNLOGGED}")
    login = (standby.address, 6432, primary.env["POSTGRES_SUPERUSER_PASSWORD"])
    with Wire(*login, user="postgres") as job, Wire(*login, user="postgres") as writer:
        job.sql(USES[0])
        for successor in (standby, primary):
            writer.sql(ASYNC.format("kept"))
            assert successor.ctl("switchover", successor.name).returncode == 0 and cluster.wait_healthy() is successor
        assert outcome(job.sql, "DELETE FROM notes WHERE 1 NOT IN (TABLE feed)") == "57P01"
        assert writer.sql("SELECT count(*) FROM notes") == "2"


def test_client_learns_what_became_of_its_work_when_the_primary_dies(cluster):
    primary, node = cluster.primary(), cluster.standbys()[0]
    running, idle = (Wire(node.address, 6432, SUPERUSER, user="postgres") for _ in range(2))
    with running, idle:
        idle.sql("BEGIN; SELECT")
        running.begin("SELECT pg_sleep(100)")
        wait_until("it runs", lambda: primary.sql("SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'PgSleep'"))
        primary.exec("pkill", "-STOP", "haproxy")  # so that PostgreSQL's own last words reach nobody
        primary.kill()
        with pytest.raises(Refused, match="^08006 .* is unknown"):
            running.result()
        with pytest.raises(Refused, match="^08006 .* is rolled back"):
            idle.result()

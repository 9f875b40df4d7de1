"""The primary counts what the clients of each node do, and moves to them."""
import collections
import contextlib
import re
import threading
import time

import pytest

from applications import LOCAL_READS
from cluster import PGDATA, ROOT
from distances import apart
from doors import outcome
from waiting import NOT_YET, wait_until
from wire import Wire

TRIPS_OF_LOGIN = 6
ASK_HAPROXY = ("import socket; s = socket.socket(socket.AF_UNIX); s.connect('/run/fluxpg/haproxy.sock'); s.send(b'origins\\n');"
               "print(s.makefile().read())")


def counters(primary):
    """Returns the round trips and the commits, by the address of the clients' node."""
    numbers = primary.exec("psql", "-Upostgres", "-Atc", "SHOW fluxpg.traffic").stdout.split()
    words = primary.exec("python3", "-c", ASK_HAPROXY).stdout.split()
    addresses = {"0": primary.address, **dict(zip(words[::2], words[1::2]))}
    found = collections.Counter()
    for origin, trips, commits in zip(numbers[::4], numbers[1::4], numbers[2::4]):
        found.update({(addresses[origin], "trips"): int(trips), (addresses[origin], "commits"): int(commits)})
    return found


@contextlib.contextmanager
def reading(node):
    """A client reads through port 5433 of this node, and connects again after an error."""
    stopped = threading.Event()

    def read():
        while not stopped.wait(0.5):
            with contextlib.suppress(*NOT_YET), node.connect(port=5433, timeout=5) as session:
                while not stopped.wait(0.01):
                    session.sql("SELECT 1", timeout=10)

    threading.Thread(target=read, daemon=True).start()
    try:
        yield
    finally:
        stopped.set()


def test_primary_counts_the_clients_of_each_node(cluster):
    primary = cluster.primary()
    primary.sql("CREATE TABLE t (n int)")

    def counted(node, port):
        before = counters(primary)
        with node.connect(port=port) as session:
            for statement in ["SELECT 1"] * 20 + ["INSERT INTO t VALUES (1)"] * 3 + ["SET synchronous_commit = off", "DELETE FROM t"]:
                session.sql(statement)
        return counters(primary) - before

    for node in cluster.nodes:
        assert counted(node, 5433) == {(node.address, "trips"): TRIPS_OF_LOGIN + 25, (node.address, "commits"): 3}
        pooled = counted(node, 6432)
        assert pooled.pop((node.address, "commits")) == 3
        assert 25 <= pooled.pop((node.address, "trips")) <= 25 + 3 * TRIPS_OF_LOGIN  # the pool may open sessions
        assert not pooled
    assert not counted(primary, 5432)
    idle = counters(primary)
    time.sleep(12)  # each node checks its ports meanwhile
    assert counters(primary) == idle


# Statements, and how many of their round trips a standby could not answer.
FORECASTS = [(["SELECT count(*) FROM t", "SET work_mem = '8MB'", "SHOW work_mem"], 0),
             (["BEGIN", "TABLE t", "COMMIT"], 0),
             (["BEGIN", "TABLE t", "INSERT INTO t VALUES (1)", "TABLE t", "COMMIT", "TABLE t"], 3),
             (["BEGIN ISOLATION LEVEL REPEATABLE READ", "TABLE t", "COMMIT", "TABLE t"], 3),
             (["SELECT pg_backend_pid()", "SELECT n FROM t FOR UPDATE", "TABLE cache", "SELECT 1 / 0", "TABLE t"], 4),
             (["SELECT pg_advisory_lock(1)", "TABLE t", "SELECT pg_advisory_unlock(1)", "TABLE t"], 3)]


def test_primary_forecasts_the_round_trips_that_would_remain(make_cluster):
    node = make_cluster(1, env=LOCAL_READS).wait_healthy()
    node.sql("CREATE TABLE t AS SELECT 1 n; CREATE UNLOGGED TABLE cache AS SELECT 1 n")

    def remaining():
        origin, _, _, count = node.exec("psql", "-Upostgres", "-Atc", "SHOW fluxpg.traffic").stdout.split()
        assert origin == "0"
        return int(count)

    def forecast(session, statements):
        before = remaining()
        for statement in statements:
            outcome(session.sql, statement)
        return remaining() - before

    for port in (6432, 5433):
        with Wire(node.address, port, node.env["POSTGRES_SUPERUSER_PASSWORD"], user="postgres") as session:
            for statements, expected in FORECASTS:
                least = min(forecast(session, statements) for _ in range(2))  # the pool may open a session meanwhile
                assert least == (expected if port == 6432 else len(statements)), statements


# What a session does, what the move then waits for, and what ends that.
LOSSES = [("SELECT pg_create_logical_replication_slot('feed', 'pgoutput')", "the slot feed", "SELECT pg_drop_replication_slot('feed')"),
          ("SELECT pg_create_physical_replication_slot('own', true, true)", "the slot own", "SELECT pg_drop_replication_slot('own')"),
          ("CREATE TEMP TABLE work ()", "no temporary table", "DROP TABLE work"),
          ("DECLARE c CURSOR WITH HOLD FOR SELECT 1", "a cursor WITH HOLD", "CLOSE ALL")]
JOB = "DO 'BEGIN FOR step IN 1..8 LOOP PERFORM pg_sleep(1); COMMIT; END LOOP; END'"


def test_server_tells_what_a_move_would_destroy(make_cluster):
    source = (ROOT / "supervisor/daemon/probes/network/traffic.cpp").read_text()
    query = "".join(re.findall(r'R"\((.*?)\)"', source, re.DOTALL)).replace("$1", "'of_a_node'")
    node = make_cluster(1, env={"POSTGRES_SETTINGS": "wal_level=logical"}).wait_healthy()

    def obstacle():
        return node.exec("psql", "-U", "postgres", "-Atc", query, user="postgres").stdout.strip()

    with Wire(node.address, 5432, node.env["POSTGRES_SUPERUSER_PASSWORD"], user="postgres") as session:
        session.sql("SELECT pg_create_physical_replication_slot('of_a_node')")
        for makes, words, ends in LOSSES:
            session.sql(makes)
            assert words in obstacle()
            session.sql(ends)
            wait_until("nothing is in the way", lambda: obstacle() == "", timeout=30)
        session.begin(JOB)
        wait_until("the job is in the way", lambda: "a moment without a long" in obstacle(), timeout=30)
        session.result()
        session.sql("SELECT pg_drop_replication_slot('of_a_node')")  # fails unless it was there all the time


@pytest.mark.alone
def test_primary_moves_to_the_only_active_copy(make_cluster):
    cluster = make_cluster(settings={"primary": {"move_after": "30s"}})
    old = cluster.wait_healthy()
    busy = cluster.standbys()[0]
    mark = f"{PGDATA}/primary-moves"
    busy.exec("test", "-e", mark)
    old.exec("rm", mark)  # as in a database of 0.3.0
    old.sql("CREATE DATABASE other")
    old.sql("CREATE UNLOGGED TABLE cache AS SELECT 1", dbname="other")

    def move_waits_for(text):
        wait_until(f"the move waits for {text}", lambda: any(text in (each["waits_for"] or "") for each in old.status()["doing"]))

    with apart(cluster.nodes, 60), old.connect() as session, reading(busy):
        writer = cluster.writer([busy], pause=1)
        wait_until("the move is suggested", lambda: "move-primary" in [each["code"] for each in busy.status().get("suggestions", [])])
        far = [node is not old for node in cluster.nodes]
        wait_until("the distances show", lambda: [row["primary_rtt_ms"] >= 55 for row in busy.status()["members"]] == far)
        suggested = {each["code"]: each["node"] for each in busy.status()["suggestions"]}
        assert suggested == {"move-primary": busy.name, "local-reads": busy.name}
        print(busy.ctl("status").stdout)
        old.exec("touch", mark, user="postgres")
        move_waits_for("the database other to have no unlogged table")
        session.sql("SELECT pg_advisory_lock(1)")
        move_waits_for("an advisory lock")
        old.sql("DROP TABLE cache", dbname="other")
        session.sql("BEGIN")
        move_waits_for("a long transaction")
        session.sql("SELECT pg_advisory_unlock(1); COMMIT")
        wait_until("the primary is beside its clients", busy.is_primary)
        writer.wait_for_more()
        assert writer.missing(busy) == []
        events = [event["text"] for event in old.ctl_json("events")["events"] if event["kind"] == "placement"]
        print(events)
        assert len(events) == 1 and f"from {old.name} to {busy.name}" in events[0] and " ms " in events[0]
        cluster.wait_healthy()

"""What PostgreSQL 18 changes for the ports, the pool and local reads. The imported tests run on 18 here."""
import pytest

from doors import PASSWORD, outcome, soon
from local_reads import SERVER, reads_locally
from symptoms import on_one_server
from test_local_reads import test_read_sees_each_earlier_commit  # noqa: F401
from test_local_state import test_held_cursor_moves_with_its_rows_and_position, test_login_is_local_and_that_of_the_primary  # noqa: F401
from test_local_transactions import (test_transaction_counts_for_a_connection_limit,  # noqa: F401
                                     test_transaction_moves_with_its_savepoints_settings_and_time)
from test_overtaken_transactions import test_next_statement_fails  # noqa: F401
from waiting import wait_until
from wire import Wire, message, string

pytestmark = pytest.mark.xdist_group("ports_of_18")
CANCELLED = "57014"


@pytest.fixture
def image(image_of_18):
    return image_of_18


def begin_sleep(cluster, door, port):
    session = door.enter_context(Wire(door.host, port, PASSWORD, version=(3, 2), user=door.role, database=door.database))
    session.begin("SELECT pg_sleep(200)")
    sleeps = door.text("SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'PgSleep' AND usename = '{role}'")
    wait_until("it sleeps", lambda: any(node.sql(sleeps) for node in cluster.nodes))
    return session


@pytest.mark.parametrize("port", [5432, 5433, 5434, 6432])
def test_client_of_protocol_3_2_logs_in_and_cancels(shared, door, port):
    address = door.text(f"host={door.host} port={port} user={{role}} max_protocol_version=3.2")
    said = shared.primary().exec("env", f"PGPASSWORD={PASSWORD}", "psql", address, "-Atc", r"\conninfo").stdout
    assert f"Protocol Version|{'3.0' if port == 6432 else '3.2'}\n" in said
    session = begin_sleep(shared, door, port)
    assert len(session.key) == (8 if port == 6432 else 36)
    session.cancel()
    assert outcome(session.result) == CANCELLED


def test_long_key_cancels_on_an_earlier_reader(shared, door):
    def reads_from_itself():
        started = "SELECT pg_postmaster_start_time()"
        return door.node.sql(started, port=5434) == door.node.sql(started)

    wait_until("the standby serves its read port", reads_from_itself)
    session = begin_sleep(shared, door, 5434)
    receiver = door.node.sql("SELECT pid FROM pg_stat_wal_receiver")
    door.node.exec("sh", "-c", f"kill -STOP {receiver}")
    try:
        shared.primary().sql("CREATE TABLE news ()", dbname=door.database)
        wait_until("another node serves it", lambda: not reads_from_itself())
        session.cancel()
        assert outcome(session.result) == CANCELLED
    finally:
        door.node.exec("sh", "-c", f"kill -CONT {receiver}")


def test_client_is_told_its_search_path_wherever_it_runs(door):
    ours, plain = reads_locally(door.connect()), door.connect(direct=True)
    for statement in ("SELECT 1", "SET search_path = a, public", "INSERT INTO t VALUES (2)", "BEGIN", "SET LOCAL search_path = b, public",
                      "TABLE t", "COMMIT", "BEGIN", "SET search_path = c, public", "INSERT INTO t VALUES (3)", "ROLLBACK", "RESET ALL"):
        for session in (ours, plain):
            session.sql(statement)
        assert ours.parameters[b"search_path"] == plain.parameters[b"search_path"], statement


def test_new_features_are_read_where_they_are_right(door):
    session = door.connect()
    session.sql("ALTER TABLE t ADD twice int GENERATED ALWAYS AS (2 * n) VIRTUAL")
    assert soon("standby2", lambda: session.sql(f"SELECT {SERVER} || twice, uuidv4() FROM t")) == "standby2"
    assert reads_locally(session).sql(f"SELECT {SERVER}, uuidv7()") == "primary"


def test_cached_plan_of_an_sql_function_passes_the_hooks_again(door):
    session = door.connect()
    session.sql("CREATE FUNCTION pid() RETURNS int LANGUAGE sql AS 'SELECT 1; SELECT pg_backend_pid()'")
    for turn in range(10):  # another text each time, because the router remembers a refusal
        assert reads_locally(session).sql(f"SELECT {SERVER}, pid() AS turn_{'x' * turn}") == "primary"


def test_new_client_parses_and_compiles_functions_again(door):
    door.admin(r"CREATE FUNCTION escaped() RETURNS int LANGUAGE sql AS $$ SELECT; SELECT length('\n') $$; CREATE FUNCTION anchored() "
               "RETURNS text LANGUAGE plpgsql AS 'DECLARE n t.n%TYPE; BEGIN RETURN pg_typeof(n); END'", door.database)
    reads_locally(door.connect()).close()
    assert [door.sql("SELECT escaped()", standard_conforming_strings=each) for each in ("on", "off", "on")] == ["2", "1", "2"]
    for name in ("bigint", "numeric", "text"):
        door.admin(f"ALTER TABLE t ALTER n TYPE {name}", door.database)
        assert door.sql("SELECT anchored()") == name


@pytest.mark.parametrize("steps, lines", [("receipt, authorization", 3), ("receipt", 0)])
def test_logins_are_logged_if_that_step_is_listed(shared, door, steps, lines):
    def logged():
        return primary.log("postgres").count(f"application_name={door.role} (by the pool)")

    primary = shared.primary()
    door.host = primary.address
    door.sql("SELECT 1")  # this session is older than the reload
    primary.sql(on_one_server("log_connections", steps))
    try:
        primary.sql("SELECT pg_reload_conf()")
        wait_until("it is set", lambda: primary.sql("SHOW log_connections") == steps)
        for _ in range(3):
            door.sql("SELECT 1", application_name=door.role)
        primary.sql(f"DO $$ BEGIN RAISE LOG 'after {door.role}'; END $$")
        wait_until("the log is complete", lambda: f"after {door.role}" in primary.log("postgres"))
        assert logged() == lines
    finally:
        primary.sql(on_one_server("log_connections"))
        primary.sql("SELECT pg_reload_conf()")


def test_query_between_execute_and_sync_is_committed(door):
    session = door.enter_context(Wire(door.host, 6432, PASSWORD, user=door.role, database=door.database))
    pipeline = message(b"P", b"\0" + string("SELECT") + bytes(2)) + message(b"B", bytes(8)) + message(b"E", bytes(5))
    session.socket.sendall(pipeline + message(b"Q", string("SET work_mem = '7MB'")) + message(b"S"))
    session.result()
    session.result()
    assert session.sql("SHOW work_mem") == "7MB"

"""A session goes to another client only if nothing of the last one can be left in it, and no cancel can reach it."""
import pytest

from applications import build_image
from cluster import ROOT
from distances import pid_of
from doors import outcome
from few_sessions import console
from waiting import run, wait_until
from wire import Wire

pytestmark = pytest.mark.xdist_group("few_sessions")
EXTENSIONS = "".join(f'CREATE EXTENSION IF NOT EXISTS "{name}";' for name in (
    "vector", "pg_trgm", "pgcrypto", "uuid-ossp", "citext", "hstore", "isn", "xml2", "postgres_fdw")) + """
CREATE OR REPLACE FUNCTION sow(float8) RETURNS void IMMUTABLE PARALLEL SAFE LANGUAGE internal AS 'setseed';
CREATE OR REPLACE FUNCTION weaken(bool) RETURNS bool IMMUTABLE PARALLEL SAFE LANGUAGE c AS '$libdir/isn', 'accept_weak_input';
CREATE OR REPLACE FUNCTION plain() RETURNS int LANGUAGE plpgsql AS 'BEGIN RETURN 1; END';
GRANT EXECUTE ON FUNCTION pg_replication_origin_xact_reset TO one"""
HARMLESS = ["SELECT '[1,2]'::vector <-> '[2,3]', avg('[1]'::vector)", "SELECT similarity('a', 'b'), set_limit(0.5)",
            "SELECT digest('a', 'sha256'), crypt('a', gen_salt('md5')), uuid_generate_v4()", "SELECT 'a'::citext = 'A', 'a=>b'::hstore",
            "SELECT plain(), to_tsvector('german', 'Häuser'), convert_to('ä', 'LATIN2'), random(), nextval('s'), pg_sleep(0)",
            "SELECT pg_advisory_xact_lock(1), pg_notify('a', 'b'), txid_current(), lo_unlink(lo_create(0))", "DO 'BEGIN END'",
            "BEGIN; LOCK notes; DECLARE c CURSOR FOR TABLE notes; FETCH c; EXPLAIN TABLE notes; COMMIT", "SELECT count(*) FROM pg_locks"]
UNKNOWN = ["SELECT isn_weak(true)", "SELECT weaken(true)", "SELECT '978-0-393-04002-9'::isbn13", "SELECT sow(0.5)",
           "SELECT xpath_string('<a/>', '/a')", "SELECT postgres_fdw_disconnect_all()", "SELECT pg_replication_origin_xact_reset()",
           "SET search_path = pg_temp; SELECT current_schema()", "COMMENT ON TABLE notes IS NULL"]
DISTANCE = "SELECT ST_Distance(ST_Transform(ST_Point(8, 50, 4326), 3857), ST_Buffer(ST_Point(0, 0, 3857), 5))"


def is_shared_after(log_in, statement, leaves):
    first = log_in()
    process = first.sql("SELECT pg_backend_pid()")
    outcome(first.sql, statement)
    if leaves:
        first.close()
    with first, log_in() as second:
        return second.sql("SELECT pg_backend_pid()") == process


@pytest.mark.parametrize("leaves", [False, True], ids=["moves", "leaves"])
def test_only_known_code_leaves_a_session_shareable(node, log_in, leaves):
    node.sql(EXTENSIONS)
    log_in()
    for statement in HARMLESS:
        log_in().sql(statement)
    assert [each for each in HARMLESS if not is_shared_after(log_in, each, leaves)] == []
    assert [each for each in UNKNOWN if is_shared_after(log_in, each, leaves)] == []


def test_postgis_leaves_a_session_shareable(make_cluster, image):
    with_postgis = build_image("fluxpg-test:postgis", image, "RUN add-packages postgresql-$PG_MAJOR-postgis-3")
    node = make_cluster(1, image=with_postgis).wait_healthy()
    node.sql("CREATE ROLE one LOGIN PASSWORD 'p'; CREATE EXTENSION postgis")
    wait_until("the pool answers", lambda: node.sql("SELECT true", port=6432))

    def log_in():
        return Wire(node.address, 6432, "p", user="one", database="postgres")

    with log_in() as client:
        assert float(client.sql(DISTANCE)) > 0
    assert is_shared_after(log_in, DISTANCE, leaves=True)


def test_code_of_a_preloaded_library_is_noticed(make_cluster):
    node = make_cluster(1, env={"POSTGRES_SETTINGS": "shared_preload_libraries=isn"}).wait_healthy()
    node.sql("CREATE EXTENSION isn")
    for security in ("INVOKER", "DEFINER"):
        node.sql(f"ALTER FUNCTION isn_weak(bool) SECURITY {security}")
        wait_until("the pool answers", lambda: node.sql("SELECT isn_weak(true)", port=6432))
        assert node.sql("SELECT isn_weak()", port=6432) is False


def test_settings_of_an_extension_exist_after_a_move(node, log_in):
    node.sql(EXTENSIONS)
    client, other = log_in(), log_in()
    client.sql("SELECT '[1]'::vector")
    other.sql("SELECT isn_weak(true)")  # the client gets a new session
    assert client.sql("SHOW ivfflat.probes") == "1"
    assert outcome(client.sql, "SELECT '978-0-393-04002-0'::isbn13") == "22P02"


@pytest.mark.parametrize("function", ["pg_cancel_backend", "pg_terminate_backend"])
def test_process_id_of_a_moved_client_names_no_other(node, connect, function):
    """The first clients were told a session's id, and the later ones were not."""
    idle = [connect() for _ in range(12)]
    busy = [connect() for _ in range(7)]
    with node.connect() as holder:
        holder.sql("SELECT pg_advisory_lock(5)")
        for client in busy:
            client.begin("SELECT pg_advisory_xact_lock_shared(5), 'done'")
        wait_until("all wait", lambda: node.sql("SELECT count(*) = 7 FROM pg_locks WHERE NOT granted"), step=0.1)
        for client in idle:
            node.sql(f"SELECT {function}(%s)", [client.process_id()])
    assert [outcome(client.result) for client in busy] == [[["", "done"]]] * 7


def test_new_session_does_not_get_the_id_of_a_client(node, connect):
    """As on a new primary, whose process ids begin low again."""
    def processes():
        return {pid for pid, in node.rows("SELECT pid FROM pg_stat_activity WHERE usename = 'one'")}

    clients = [connect() for _ in range(6)]
    known = {client.process_id() for client in clients}
    # Other processes may start first, such as the session that looks up passwords.
    for distance in (1, 2, 3, 1, 2, 3):
        console(node, "RECONNECT postgres")
        wait_until("their sessions have ended", lambda: not processes(), step=0.1)
        run("nsenter", "-t", pid_of(node.container), "-p", "sh", "-c",
            f"echo {min(known) - distance} > /proc/sys/kernel/ns_last_pid")
        assert known.isdisjoint(int(client.sql("SELECT pg_backend_pid()")) for client in clients)


@pytest.mark.parametrize("lock, unlock, state", [
    ("ALTER ROLE one NOLOGIN", "ALTER ROLE one LOGIN", "28000"),
    ("REVOKE CONNECT ON DATABASE template1 FROM PUBLIC", "GRANT CONNECT ON DATABASE template1 TO PUBLIC", "42501")],
    ids=["role", "database"])
def test_locked_client_cannot_go_on(node, connect, lock, unlock, state):
    client = connect(database="template1")
    node.sql(lock)
    try:
        assert outcome(client.sql, "SELECT 1") == state
    finally:
        node.sql(unlock)


# It plays a pool that has been broken into, and gives its client a setting as if a superuser had made it.
FORGERY = """
pool = Wire("127.0.0.1", 5432, "p", source="127.0.0.5", user="one", database="postgres", **{"fluxpg.keep": "1"})
value = string("log_statement") + b"\\0\\0\\1" + string("all") + struct.pack("!BBI", 13, 5, 10) + b"\\0" + bytes(32)
pool.begin("-- fluxpg: next client")
pool.send(b"h", b"m" + struct.pack("!III", 0, 1, 1) + string("settings") + struct.pack("!I", len(value)) + value)
pool.result()
"""


def test_pool_cannot_make_up_a_setting(node):
    answer = node.exec("python3", "-", input=(ROOT / "tests/containers/wire.py").read_text() + FORGERY, check=False)
    assert "not from this role and database" in answer.stderr


def test_client_with_room_knows_its_process_and_each_client_can_cancel(node, connect):
    clients = [connect() for _ in range(3)]
    assert [client.sql("SELECT pg_backend_pid()") for client in clients] == [str(client.process_id()) for client in clients]
    clients += [connect() for _ in range(9)]
    for client in (clients[0], clients[-1]):
        client.begin("SELECT pg_sleep(60)")
        wait_until("it runs", lambda: node.sql("SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'PgSleep'"), step=0.1)
        client.cancel()
        assert outcome(client.result) == "57014"


def test_refused_statement_ends_no_free_session(node, connect):
    def free_sessions():
        return node.rows("SELECT pid FROM pg_stat_activity WHERE datname = 'kept' AND usename = 'other'")

    node.sql("CREATE DATABASE kept")
    connect("other", database="kept").close()
    before, stranger = free_sessions(), connect()
    for statement in ("DROP DATABASE kept", "ALTER DATABASE kept RENAME TO x", "CREATE DATABASE x TEMPLATE kept",
                      "ALTER DATABASE kept SET TABLESPACE pg_default"):
        assert outcome(stranger.sql, statement) == "42501"
    assert free_sessions() == before != []
    node.sql("DROP DATABASE kept")

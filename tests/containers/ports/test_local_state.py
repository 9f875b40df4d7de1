"""With LOCAL_READS=on, a login and a session's state need no round trip, and the primary has them when it is next used."""
import struct

import pytest

from doors import SUPERUSER, outcome
from local_reads import SERVER, reads_locally, stays_local
from random_messages import FLUSH, SYNC, bind, execute, parse, query
from symptoms import on_one_server
from waiting import wait_until
from wire import message

pytestmark = pytest.mark.xdist_group("local_reads")
AT_PRIMARY = "WHERE pg_backend_pid() > 0"
RUN = bind("", "") + execute("")
HABITS = {"named": [parse("s", "TABLE t") + SYNC, bind("", "s") + execute("") + SYNC, query("DEALLOCATE s")],
          "named_check": [parse("s", "") + SYNC, bind("", "s") + execute("") + SYNC, message(b"C", b"Ss\0") + SYNC],
          "flush": [parse("", "TABLE t") + message(b"D", b"S\0") + FLUSH, RUN + FLUSH + SYNC],
          "cursor": [query("DECLARE c NO SCROLL CURSOR WITH HOLD FOR TABLE t"), message(b"D", b"Pc\0") + SYNC, query("FETCH 2000 c"),
                     query("CLOSE c")],
          "sync": [SYNC],
          "discard": [parse("", "DISCARD ALL") + RUN + parse("", "TABLE t") + RUN + SYNC],
          "reset": [query("SELECT pg_advisory_unlock_all(); CLOSE ALL; UNLISTEN *; RESET ALL;")],
          "settings": [query("SET timezone = 'Asia/Tokyo'"), parse("", "SET NAMES 'UTF8'") + RUN + SYNC, query("SHOW TIME ZONE"),
                       query("SHOW TRANSACTION ISOLATION LEVEL"), query("SHOW max_identifier_length"), query("RESET timezone")]}


def test_habits_of_drivers_need_no_round_trip(door):
    def play():
        for unit in units:
            session.socket.sendall(unit)
            if unit.endswith(FLUSH):
                assert [session.receive()[0] for _ in range(3)] == [b"1", b"t", b"T"]
            else:
                session.result()

    session = reads_locally(door.connect())
    for units in HABITS.values():
        stays_local(door.node, play)


def test_primary_learns_the_state_with_its_next_statement(door):
    def change():
        session.sql("DISCARD ALL")
        session.sql("SET app.tenant = a; SET timezone = 'Asia/Tokyo'; SET client_connection_check_interval = 777")
        session.prepare("new", "INSERT INTO t VALUES (2) RETURNING current_setting('app.tenant')")

    session = door.connect()
    session.sql("CREATE SEQUENCE s; SELECT nextval('s'); PREPARE old AS SELECT 1; SET lock_timeout = '1h'")
    reads_locally(session)
    stays_local(door.node, change)
    assert session.parameters.pop(b"TimeZone") == b"Asia/Tokyo"
    assert session.execute("new") == [["a"]]
    assert b"TimeZone" not in session.parameters, "the client is told once"
    assert outcome(session.sql, "SELECT lastval()") == "55000" and outcome(session.sql, "EXECUTE old") == "26000"
    for name, value in {"lock_timeout": "0", "jit": "on", "client_connection_check_interval": "777ms"}.items():
        assert session.sql(f"SELECT current_setting('{name}') {AT_PRIMARY}") == value


def test_refused_unit_leaves_nothing_behind(door):
    session = reads_locally(door.connect())
    session.sql("SET app.n = 0")
    for count in range(1, 4):
        session.sql("SELECT set_config('app.n', (current_setting('app.n')::int + 1)::text, false); COMMIT; SELECT pg_backend_pid()")
        assert reads_locally(session).sql("SHOW app.n") == str(count)


def test_new_role_with_an_old_name_reaches_the_primary(door):
    session = door.connect()
    for _ in range(3):
        door.admin("DROP ROLE IF EXISTS {role}_other; CREATE ROLE {role}_other ROLE {role}")
        reads_locally(session).sql(door.text("SET ROLE {role}_other"))
        assert session.sql(f"SELECT current_user {AT_PRIMARY}") == f"{door.role}_other"
        session.sql("RESET ROLE")


def test_write_keeps_the_text_that_the_standby_has_parsed(door):
    session, text = reads_locally(door.connect()), "DELETE FROM t RETURNING current_query()"
    stays_local(door.node, lambda: session.prepare("", text))
    assert session.execute("") == [[text]]


def test_binary_value_keeps_its_type_across_a_migration(door):
    def prepare():
        session.socket.sendall(parse("", "INSERT INTO t VALUES ($1) RETURNING n::text") + message(b"D", b"S\0") + SYNC)
        session.result()

    session = reads_locally(door.connect())
    stays_local(door.node, prepare)
    door.sql("ALTER TABLE t ALTER n TYPE real", direct=True)
    session.socket.sendall(message(b"B", bytes(2) + struct.pack("!HHHIIH", 1, 1, 1, 4, 42, 0)) + execute("") + SYNC)
    assert session.result() == [["42"]]


def test_cursor_that_has_failed_pins_nobody(door):
    def declare():
        session.sql("CLOSE ALL; RESET work_mem")
        session.sql("DECLARE c NO SCROLL CURSOR WITH HOLD FOR SELECT generate_series(1, 5000)")

    door.admin("ALTER ROLE {role} SET temp_file_limit = 0")
    session = reads_locally(door.connect())
    session.sql(f"SET work_mem = 64; SELECT {AT_PRIMARY}")
    stays_local(door.node, declare)
    assert outcome(session.sql, "FETCH BACKWARD c") == "55000"
    assert outcome(reads_locally(session).sql, "FETCH c") == "55000"


def test_held_cursor_moves_with_its_rows_and_position(door):
    def declare():
        session.sql("CLOSE ALL")
        session.sql("DECLARE c SCROLL CURSOR WITH HOLD FOR SELECT generate_series(n, 3) FROM t")
        assert session.sql("FETCH c") == "1"

    session = reads_locally(door.connect())
    stays_local(door.node, declare)
    assert session.sql("DELETE FROM t; FETCH c") == "2"
    assert reads_locally(session).sql("FETCH 5 c") == "3"
    assert session.sql("DELETE FROM t; FETCH BACKWARD c") == "3"
    session.close()
    assert [door.sql("SELECT count(*) FROM pg_cursors"), outcome(door.sql, "FETCH c")] == ["0", "34000"]


@pytest.mark.parametrize("value, shown", [("ROW(1, 'a')", "(1,a)"), ("repeat('x', 300000)", "x" * 300000)], ids=["record", "large"])
def test_cursor_that_cannot_move_is_declared_at_the_primary(door, value, shown):
    session = reads_locally(door.connect())
    session.sql(f"DECLARE c CURSOR WITH HOLD FOR SELECT {value}")
    assert session.sql("DELETE FROM t; FETCH c") == shown
    assert session.sql(f"SELECT {SERVER}") == "primary"
    session.sql("CLOSE c")
    assert outcome(reads_locally(session).sql, "FETCH c") == "34000"


def test_reset_drops_statements_that_the_router_could_not_keep(door):
    session = door.connect()
    session.prepare("large", f"SELECT 1 -- {'x' * 1_500_000}")
    reads_locally(session).sql("DEALLOCATE ALL")
    assert outcome(session.execute, "large") == "26000"


def test_other_defaults_keep_settings_at_the_primary(door):
    session = door.connect()
    session.sql("SET timezone = 'UTC'")
    door.admin(on_one_server("timezone", "Asia/Tokyo"))
    try:
        door.admin("SELECT pg_reload_conf(), pg_sleep(2)")
        reads_locally(session).sql("RESET timezone")
        assert session.parameters[b"TimeZone"] == b"Asia/Tokyo"
    finally:
        door.admin(on_one_server("timezone"))
        door.admin("SELECT pg_reload_conf(), pg_sleep(2)")


def test_client_without_a_tenant_sends_no_other_away(door):
    read = f"SELECT {SERVER} FROM t"
    door.sql("ALTER TABLE t ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY; "
             "CREATE POLICY own ON t USING (n = current_setting('app.tenant')::int)", direct=True)
    tenant, nobody = reads_locally(door.connect(options="-c app.tenant=1")), reads_locally(door.connect())
    assert outcome(nobody.sql, read) == "42704"
    stays_local(door.node, lambda: tenant.sql(read))


def logs_in_locally(door, **login):
    with door.connect(**login) as session:
        reads_locally(session)
    stays_local(door.node, lambda: door.sql("TABLE t", **login))


def test_login_is_local_and_that_of_the_primary(door):
    login = {"application_name": "page", "options": "-c app.tenant=b"}
    door.admin("ALTER ROLE {role} SET datestyle = German")
    logs_in_locally(door, **login)
    session = door.connect(**login)
    assert session.parameters == door.connect(direct=True, **login).parameters
    wait_until("the primary shows the client", lambda: "page" == door.admin(
        f"SELECT application_name FROM pg_stat_activity WHERE pid = {session.process_id()}"))
    assert session.sql(f"SET app.tenant = c; RESET ALL; SELECT current_setting('app.tenant') {AT_PRIMARY}") == "b"


LOCKS = {"password": "ALTER ROLE {role} PASSWORD 'new'", "role": "ALTER ROLE {role} NOLOGIN",
         "time": "ALTER ROLE {role} VALID UNTIL 'epoch'", "database": "REVOKE CONNECT ON DATABASE {database} FROM PUBLIC, {role}"}


@pytest.mark.parametrize("lock", LOCKS)
def test_lock_holds_at_a_late_standby(shared, door, lock):
    logs_in_locally(door)
    door.node.sql("SELECT pg_wal_replay_pause()")
    try:
        shared.primary().sql(door.text(LOCKS[lock]))
        assert outcome(door.connect) in ("28P01", "42501")
    finally:
        door.node.sql("SELECT pg_wal_replay_resume()")


@pytest.mark.parametrize("lock", ["password", "database"])
def test_asynchronous_lock_holds_at_once(door, lock):
    """The standby gets no WAL meanwhile, so only the end of its lease keeps the client out."""
    changer = door.connect(SUPERUSER, user="postgres", direct=True, synchronous_commit="off")
    receiver = door.node.sql("SELECT pid FROM pg_stat_wal_receiver")
    logs_in_locally(door)
    door.node.exec("sh", "-c", f"kill -STOP {receiver}")
    try:
        changer.sql(door.text(LOCKS[lock]))
        assert outcome(door.connect) in ("28P01", "42501")
    finally:
        door.node.exec("sh", "-c", f"kill -CONT {receiver}")


def test_login_trigger_runs_at_the_primary(door):
    logs_in_locally(door)
    door.admin("CREATE FUNCTION greet() RETURNS event_trigger LANGUAGE plpgsql AS 'BEGIN UPDATE t SET n = n + 1; END'; "
               "CREATE EVENT TRIGGER greet ON login EXECUTE FUNCTION greet()", door.database)
    assert [door.sql("TABLE t") for _ in range(3)] == ["2", "3", "4"]


def test_connection_limit_counts_the_sessions_of_the_primary(door):
    logs_in_locally(door)
    door.admin("ALTER DATABASE {database} CONNECTION LIMIT 1")
    door.connect(direct=True)
    assert outcome(door.connect) == "53300"

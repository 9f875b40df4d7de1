"""With LOCAL_READS=on, a transaction stays on the standby until it needs the primary, and its client does not notice the move."""
import time

import pytest

from doors import outcome, soon
from local_reads import SERVER, begin_locally, reads_locally, stays_local
from random_messages import SYNC, bind, execute, parse
from waiting import wait_until

pytestmark = pytest.mark.xdist_group("local_reads")
ENDLESS = "SELECT count(*) FROM (SELECT generate_series(1, 1000000000000)) s"


def test_reads_in_transactions_start_a_lease(door):
    def server():
        session.sql("BEGIN")
        return session.sql(f"SELECT {SERVER}; COMMIT")

    door.node.exec("supervisorctl", "restart", "router", check=False)  # the daemon may start it first
    session = wait_until("the pool answers", door.connect)
    assert soon("standby", server) == "standby"


def test_each_read_sees_the_commits_before_it(door):
    def read():
        session.sql("BEGIN READ WRITE")
        for _ in range(5):
            assert writer.sql("UPDATE t SET n = n + 1 RETURNING n") == session.sql("TABLE t")
        assert session.sql("SHOW transaction_read_only") == "off"
        session.sql("COMMIT")

    session, writer = reads_locally(door.connect()), door.connect(direct=True)
    stays_local(door.node, read)


@pytest.mark.claim("local reads")
def test_transaction_moves_with_its_savepoints_settings_and_time(door):
    session = begin_locally(door.connect(), "BEGIN", "SET app.x = kept", "SET LOCAL app.x = outer_one", "SAVEPOINT a",
                            "SELECT set_config('app.x', 'inner', true), set_config('app.began', now()::text, true)", "SAVEPOINT gone",
                            "SET app.x = gone", "ROLLBACK TO gone", "RELEASE gone")
    write = "INSERT INTO t SELECT 2 WHERE now()::text = current_setting('app.began') RETURNING current_setting('app.x')"
    assert session.sql(write) == "inner"
    assert outcome(session.sql, "RELEASE gone") == "3B001"
    assert session.sql("ROLLBACK TO a; INSERT INTO t VALUES (4); SHOW app.x") == "outer_one"
    assert door.sql("SELECT sum(n) FROM t", direct=True) == "1"
    session.sql("COMMIT")
    assert reads_locally(session).sql("SELECT sum(n) || current_setting('app.x') || current_setting('app.began') FROM t") == "5kept"


def test_characteristics_move(door):
    session = door.connect()
    for statements, last, error in ((["BEGIN READ ONLY"], "DELETE FROM t", "25006"),
                                    (["BEGIN", "TABLE t"], "SET TRANSACTION ISOLATION LEVEL SERIALIZABLE", "25001"),
                                    (["BEGIN"], "SET TRANSACTION ISOLATION LEVEL SERIALIZABLE", None), (["BEGIN"], "VACUUM t", "25001")):
        assert outcome(begin_locally(session, *statements).sql, last) == error
        session.sql("ROLLBACK")


def test_repeatable_read_keeps_its_snapshot(door):
    session = reads_locally(door.connect())
    session.sql("BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY; TABLE t")
    door.sql("UPDATE t SET n = 2", direct=True)
    assert session.sql("TABLE t") == "1"


def test_suspended_portal_goes_on(door):
    session = begin_locally(door.connect(), "BEGIN")
    session.socket.sendall(parse("", "SELECT generate_series(1, 2)") + bind("", "") + execute("", 1) + SYNC + execute("") + SYNC)
    assert session.result() + session.result() == [["1"], ["2"]]


def test_setting_that_needs_a_local_role_lasts(door):
    door.admin("CREATE ROLE {role}_other; GRANT {role}_other TO {role} WITH INHERIT false; CREATE SCHEMA o AUTHORIZATION {role}_other; "
               "CREATE TEXT SEARCH CONFIGURATION o.c (COPY = simple)", door.database)
    session = begin_locally(door.connect(), "BEGIN", door.text("SET LOCAL ROLE {role}_other"))
    session.sql("SET LOCAL default_text_search_config = 'o.c'")
    assert session.sql("SHOW default_text_search_config") == "o.c"


def test_transaction_counts_for_a_connection_limit(door):
    door.admin("ALTER ROLE {role} CONNECTION LIMIT 1")
    reads_locally(door.connect()).sql("BEGIN; TABLE t")
    assert not door.admits(direct=True)


def test_move_that_fails_commits_nothing(door):
    door.admin("CREATE ROLE {role}_other; GRANT {role}_other TO {role}; GRANT ALL ON t TO PUBLIC", door.database)
    session = begin_locally(door.connect(), "BEGIN", door.text("SET LOCAL ROLE {role}_other"))
    door.admin("REVOKE {role}_other FROM {role}")
    assert outcome(session.sql, "DELETE FROM t") == "42501"
    assert door.sql("TABLE t") == "1"


@pytest.mark.parametrize("before, unit", [("BEGIN", f"SAVEPOINT a; {ENDLESS}"), ("", f"BEGIN; SAVEPOINT a; {ENDLESS}")], ids=["in", "with"])
def test_cancel_fails_the_transaction(door, before, unit):
    session = begin_locally(door.connect(), before)
    session.begin(unit)
    time.sleep(0.4)
    session.cancel()
    assert outcome(session.result) == "57014" and outcome(session.sql, "TABLE t") == "25P02"
    assert session.sql("ROLLBACK TO a; SELECT n, pg_sleep(0.3) FROM t") == "1"


@pytest.mark.parametrize("setting, error", [("idle_in_transaction_session_timeout", "25P03"), ("transaction_timeout", "25P04")])
def test_idle_transaction_times_out(door, setting, error):
    session = begin_locally(door.connect(**{setting: "2s"}), "BEGIN", "TABLE t")
    began = time.monotonic()
    assert outcome(session.result) == error
    print("seconds:", time.monotonic() - began)


def test_timeout_counts_from_the_start_of_the_transaction(door):
    session = begin_locally(door.connect(transaction_timeout="4s"), "BEGIN")
    time.sleep(2)
    assert outcome(session.sql, "SELECT pg_sleep(3)") == "25P04"


def test_transaction_outlasts_its_session_on_the_standby(door):
    session = begin_locally(door.connect(), "BEGIN", "SET LOCAL app.x = a")
    assert door.node.sql("SELECT bool_and(pg_terminate_backend(pid, 9999)) FROM pg_stat_activity WHERE usename = %s", [door.role])
    assert session.sql("SHOW app.x") == "a"

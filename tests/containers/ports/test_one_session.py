"""Two clients take turns with the pool's last session, and neither gets anything that is the other's."""
import concurrent.futures
import select
import time

import pytest

from doors import outcome
from wire import message, string

pytestmark = pytest.mark.xdist_group("few_sessions")


def test_two_clients_have_the_same_session(log_in):
    assert log_in().sql("SELECT pg_backend_pid()") == log_in().sql("SELECT pg_backend_pid()")


def test_rest_of_a_packet_runs_in_no_other_session(node, log_in):
    hidden = message(b"Q", string("INSERT INTO notes VALUES (session_user)"))
    sender = log_in()
    sender.begin("COPY numbers FROM STDIN")
    sender.receive()
    sender.socket.sendall(message(b"d", b"no number\n") + message(b"d", b"x" * 100 + hidden)[:-len(hidden)])
    assert outcome(sender.result) == "22P02"
    for user in ("other", "third"):
        outcome(log_in, user, timeout=2)
    sender.socket.sendall(hidden + message(b"c"))
    assert sender.sql("SELECT 1") == "1" and node.rows("TABLE notes") == []


def test_end_of_a_failed_copy_shifts_no_answer(log_in):
    first, second = log_in(), log_in()
    first.socket.sendall(message(b"Q", string("COPY nowhere FROM STDIN")) + message(b"d", b"1\n") + message(b"c"))
    assert outcome(first.result) == "42P01"
    assert second.sql("SELECT 2") == "2"
    first.socket.sendall(message(b"Q", string("SELECT 1 / 0")) + message(b"Q", string("SELECT 'secret', pg_sleep(0.5)")))
    assert outcome(first.result) == "22012"
    assert second.sql("SELECT 3") == "3" and first.result() == [["secret", ""]]


PARSE, SYNC = message(b"P", b"\0" + string("SELECT") + bytes(2)), message(b"S")
FAILS, SECRET = (message(b"Q", string(text)) for text in ("SELECT 1 / 0", "SELECT 'secret', pg_sleep(0.5)"))


@pytest.mark.parametrize("end", [message(b"c"), message(b"f", string("no more"))], ids=["done", "fail"])
def test_end_without_a_copy_shifts_no_answer(log_in, end):
    first, second = log_in(), log_in()
    first.socket.sendall(PARSE + end + PARSE + FAILS + SECRET + SYNC)
    assert outcome(first.result) == "22012"
    assert second.sql("SELECT 3") == "3" and first.result() == [["secret", ""]]


def test_sync_within_a_failed_copy_shifts_no_answer(log_in):
    """The pool cannot know whether that Sync gets an answer."""
    first, second = log_in(), log_in()
    first.socket.sendall(message(b"Q", string("COPY numbers FROM STDIN")) + message(b"d", b"no number\n") + SYNC + message(b"c") + SECRET)
    assert outcome(first.result) == "22P02"
    assert second.sql("SELECT 3") == "3"


def test_unnamed_statement_is_not_inherited(log_in):
    first, second = log_in(), log_in()
    first.prepare("", "SELECT 'secret'")
    assert outcome(second.sql, b"SELECT '\xff'") == "22021"
    assert outcome(second.execute, "") == "26000"


@pytest.mark.parametrize("before", [[], [message(b"B", b"\0nothing\0" + bytes(6))]], ids=["failed", "skipped"])
def test_unnamed_statement_that_was_never_parsed_runs_nowhere(node, log_in, before):
    first, second = log_in(), log_in()
    first.socket.sendall(b"".join([*before, message(b"P", b"\0" + string("INSERT INTO later VALUES (1)") + bytes(2)), message(b"S")]))
    assert outcome(first.result) in ("42P01", "26000")
    node.sql("CREATE TABLE later (n int); GRANT ALL ON later TO one")
    second.sql("SELECT")
    assert outcome(first.execute, "") == "26000"
    node.sql("DROP TABLE later")


def test_unnamed_statement_outlasts_an_error_in_a_pipeline(log_in):
    """The error also skips the Parse by which the pool gives the statement to the session."""
    first, second = log_in(), log_in()
    first.prepare("", "SELECT 7")
    second.sql("SELECT")
    unit = message(b"B", bytes(8)) + message(b"E", bytes(5)) + SYNC
    failing = message(b"B", b"\0nothing\0" + bytes(6)) + unit
    first.socket.sendall(failing + failing + unit + unit)
    assert [outcome(first.result) for _ in range(4)] == ["26000", "26000", [["7"]], [["7"]]]


def test_used_temp_buffers_refuse_no_other_size(log_in):
    first, second = log_in(), log_in()
    second.sql("SET temp_buffers = '32MB'")
    first.sql("CREATE TEMP TABLE brief ON COMMIT DROP AS SELECT 1")
    assert second.sql("SHOW temp_buffers") == "32MB"


def test_seed_and_names_like_the_modules_are_not_inherited(log_in):
    def next_client_after(statement, **login):
        with log_in(**login) as client:
            client.sql(statement)
        with log_in() as client:
            return client.sql("SELECT coalesce(current_setting('fluxpg.own', true), random()::text)")

    for statement, login in (("BEGIN; SET LOCAL seed = 0.5; COMMIT", {}), ("", {"options": "-c seed=0.25"}), ("SET fluxpg.own = 1", {})):
        assert next_client_after(statement, **login) != next_client_after(statement, **login)


def test_compiled_query_has_the_last_values(log_in):
    first, second = log_in(), log_in()
    drawn = first.sql("SET jit = on; SET jit_above_cost = 0; SELECT nextval('s')")
    second.sql("SELECT nextval('s')")
    assert first.sql("SELECT pg_jit_available()") == "t"
    assert first.sql("SELECT currval('s') || ' ' || lastval() FROM generate_series(1, 2)") == f"{drawn} {drawn}"


def test_backslash_keeps_its_meaning(log_in):
    first, second = log_in(), log_in()
    first.sql(r"PREPARE path AS SELECT 'a\\b'; SET standard_conforming_strings = off")
    second.sql("SELECT")
    assert first.sql("EXECUTE path") == r"a\\b"
    first.sql("BEGIN; SET LOCAL standard_conforming_strings = on")
    first.sql(r"PREPARE either AS SELECT 'a\\b'; COMMIT")
    second.begin("SELECT")
    time.sleep(0.5)
    assert first.sql("EXECUTE either") == r"a\\b"


def test_cancelled_statement_does_not_run_later(node, log_in):
    first, second = log_in(), log_in()
    second.sql("BEGIN")
    first.begin("INSERT INTO notes VALUES ('cancelled')")
    time.sleep(0.5)
    first.cancel()
    second.sql("COMMIT")
    assert outcome(first.result) == "57014" and node.rows("TABLE notes") == []


def test_cancel_without_a_key_ends_no_login(log_in):
    holder = log_in()
    holder.sql("BEGIN")
    with concurrent.futures.ThreadPoolExecutor() as threads:
        login = threads.submit(log_in)
        time.sleep(1)
        holder.key = bytes(8)
        holder.cancel()
        holder.sql("COMMIT")
        assert login.result().sql("SELECT 1") == "1"


def test_no_result_comes_before_its_query_ends(node, log_in):
    client = log_in()
    with node.connect() as holder:
        holder.sql("SELECT pg_advisory_lock(3)")
        client.begin("SELECT 1; SELECT pg_advisory_lock(3)")
        assert select.select([client.socket], [], [], 1)[0] == []
    assert client.result() == [["1"], [""]]


def test_failed_login_does_not_keep_its_pool_from_a_session(node, log_in):
    assert outcome(log_in, "other", database="later") == "3D000"
    node.sql("CREATE DATABASE later")
    log_in().sql("SELECT")
    assert log_in("other", database="later").sql("SELECT current_database()") == "later"

"""With LOCAL_READS=on, a commit appears whole, and its pool's clients see it however it was ended."""
import concurrent.futures
import contextlib
import statistics
import threading
import time

import pytest

from distances import apart
from doors import SUPERUSER, outcome, soon
from local_reads import SERVER, reads_locally
from symptoms import on_one_server
from wire import message, string

pytestmark = pytest.mark.xdist_group("local_reads")


@contextlib.contextmanager
def late_holder(door):
    """The next commit waits for this standby until its lease is over. The other one is the quorum."""
    reads_locally(door.connect())
    receiver = door.node.sql("SELECT pid FROM pg_stat_wal_receiver")
    door.node.exec("kill", "-STOP", receiver)
    try:
        yield
    finally:
        door.node.exec("kill", "-CONT", receiver)


def test_new_rows_never_meet_old_definitions(door):
    def poll(statement):
        seen, client = [], door.connect(direct=True)
        while not done.is_set():
            seen.append(outcome(client.sql, statement))
        return seen

    door.admin("CREATE TABLE notes AS SELECT 1 n; GRANT SELECT ON notes TO {role}; "
               "CREATE FUNCTION body() RETURNS text LANGUAGE plpgsql AS 'BEGIN RETURN ''old''; END'", door.database)
    change = """REVOKE SELECT ON notes FROM {role}; INSERT INTO notes VALUES (2); UPDATE t SET n = 2;
                CREATE OR REPLACE FUNCTION body() RETURNS text LANGUAGE plpgsql AS 'BEGIN RETURN ''new''; END'"""
    done = threading.Event()
    with concurrent.futures.ThreadPoolExecutor() as threads, door.connect(SUPERUSER, direct=True, user="postgres") as owner:
        try:
            polls = [threads.submit(poll, each) for each in ("SELECT max(n) FROM notes", "SELECT body() || n FROM t")]
            with late_holder(door):
                owner.sql(door.text(change))
        finally:
            done.set()
        revoked, replaced = (each.result() for each in polls)
    # On a plain server, too, a statement can begin between the two steps of a commit. That lasts microseconds, and the wait 0.5 s.
    assert revoked.count("2") < 20 and "42501" in revoked
    assert replaced.count("old2") < 20 and "new2" in replaced


def extended(statement):
    return message(b"P", b"\0" + string(statement) + bytes(2)) + message(b"B", bytes(8)) + message(b"E", bytes(5))


UPDATE = "UPDATE t SET n = n + 1"
# The messages, and the one of the answer that tells of the commit.
ENDINGS = {"chain": (message(b"Q", string(f"BEGIN; {UPDATE}; COMMIT AND CHAIN")), b"Z"),
           "next transaction": (message(b"Q", string(f"BEGIN; {UPDATE}; COMMIT; BEGIN; SELECT 1 / 0")), b"Z"),
           "flush": (b"".join(map(extended, ("BEGIN", UPDATE, "COMMIT", "SELECT 1"))) + message(b"H"), b"D"),
           "procedure": (message(b"Q", string(f"DO $$ BEGIN {UPDATE}; COMMIT; RAISE NOTICE 'done'; PERFORM pg_sleep(0.1); END $$")), b"N")}


@pytest.mark.parametrize("ending", ENDINGS)
def test_pool_sees_its_asynchronous_commit_however_it_ends(door, ending):
    messages, news = ENDINGS[ending]
    reader = door.connect()
    for number in range(2, 10):
        with door.connect(synchronous_commit="off") as writer:
            reads_locally(reader)
            writer.socket.sendall(messages)
            while writer.receive()[0] != news:
                pass
            assert reader.sql("SELECT n FROM t") == str(number)


def test_cancel_during_the_wait_for_a_holder_fails_no_commit(door):
    writer, watcher = door.connect(direct=True), door.connect(direct=True)
    with late_holder(door):
        writer.begin(UPDATE)
        assert soon("2", lambda: watcher.sql("SELECT n FROM t")) == "2"
        writer.cancel()
        assert writer.result() == [] and writer.sql("SELECT 1") == "1"


def test_reader_follows_a_reload_of_the_primary(shared, door):
    reader, primary = reads_locally(door.connect()), shared.primary()
    primary.sql(on_one_server("timezone", "Asia/Tokyo"))
    primary.sql("SELECT pg_reload_conf()")
    try:
        expected = "1970-01-01 09:00:00+09 primary"
        assert soon(expected, lambda: reader.sql(f"SELECT to_timestamp(0) || ' ' || {SERVER}"), within=5) == expected
        assert {time.sleep(0.1) or reader.sql("SELECT to_timestamp(0)::text") for _ in range(10)} == {expected.removesuffix(" primary")}
    finally:
        primary.sql(on_one_server("timezone"))
        primary.sql("SELECT pg_reload_conf()")


def test_statement_after_a_read_waits_for_no_later_commit(shared, door):
    """Each commit holds NOTIFY's lock for a round trip, so the whole queue takes eight."""
    def notify(client):
        while not done.is_set():
            client.sql("INSERT INTO t VALUES (1); NOTIFY news")

    def round_trips():
        reads_locally(reader)
        began = time.monotonic()
        assert reader.sql(f"SELECT {SERVER} FROM pg_current_wal_lsn()") == "primary"
        return (time.monotonic() - began) / 0.1

    reader, done = door.connect(), threading.Event()
    with apart(shared.nodes, 100), concurrent.futures.ThreadPoolExecutor(8) as threads:
        writers = [threads.submit(notify, door.connect(direct=True)) for _ in range(8)]
        try:
            taken = [round_trips() for _ in range(11)]
        finally:
            done.set()
    print(taken, [writer.result() for writer in writers])
    assert statistics.median(taken) < 3

"""What the module relies on to move the pool's clients between sessions."""
import os
import signal
import struct

from fluxpg import contract
from rig import expect, outcome
from wire import Refused, message, string

SYNC = message(b"S")
STATEMENTS = 100  # so many that they stay in the pool when their client moves


def execution(name):
    return message(b"B", b"\0" + string(name) + bytes(6)) + message(b"E", bytes(5))


def two_in_one_session(rig, **login):
    first, second = rig.client(**login), rig.client()
    expect(first.sql("SELECT pg_backend_pid()"), second.sql("SELECT pg_backend_pid()"))
    return first, second


def moving_client(rig):
    """Returns a function that gives a client with many statements, after another one has had its session."""
    def moved():
        expect(other.execute("a1"), [["1001"]])
        return client

    client, other = two_in_one_session(rig)
    for number in range(STATEMENTS):
        client.prepare(f"a{number}", f"SELECT {number} /* {'x' * 700} */")
        other.prepare(f"a{number}", f"SELECT {1000 + number} /* {'x' * 700} */")
    return moved


def check_handover(rig):
    """A session sends with PqCommMethods, and leaves the next messages on its socket meanwhile."""
    rig.share_one_session()
    first, second = two_in_one_session(rig)
    for number in range(3):
        first.sql(f"SET work_mem = '{5 + number}MB'")
        expect(second.sql("SHOW work_mem"), "4MB")
        expect(first.sql("SHOW work_mem"), f"{5 + number}MB")


def check_settings(rig):
    """The table of settings has the names of placeholders, the sources of reset values, and what was last reported."""
    rig.share_one_session()
    first, second = two_in_one_session(rig, options="-c work_mem=7MB")
    first.sql("SET app.tenant = a; SET work_mem = '8MB'; SET timezone = 'Asia/Tokyo'")
    expect(first.parameters.pop(b"TimeZone"), b"Asia/Tokyo")
    expect(second.sql("SELECT current_setting('app.tenant', true)"), None)
    expect(second.sql("RESET ALL; SHOW work_mem"), "4MB")
    expect(first.sql("RESET work_mem; SELECT current_setting('app.tenant') || current_setting('work_mem')"), "a7MB")
    assert b"TimeZone" not in first.parameters, "the client was told twice"


def check_sequences(rig):
    """Calls of currval() and lastval() go through fmgr_builtins."""
    rig.share_one_session()
    first, second = two_in_one_session(rig)
    expect(first.sql("SELECT nextval('s')"), "1")
    expect(outcome(second.sql, "SELECT lastval()"), "55000")
    expect(second.sql("SELECT nextval('s')"), "2")
    expect(first.sql("SELECT currval('s') || ' ' || lastval()"), "1 1")


def check_seed(rig):
    """SET LOCAL seed calls the assign hook of that setting."""
    def next_client_draws():
        with rig.client() as client:
            client.sql("BEGIN; SET LOCAL seed = 0.5; COMMIT")
        with rig.client() as client:
            return client.sql("SELECT random()")

    rig.share_one_session()
    assert next_client_draws() != next_client_draws()


def check_outdated_plans(rig):
    """A CachedPlanSource that is outdated from the start is analysed at its first use, and keeps its old columns."""
    rig.share_one_session()
    first, second = two_in_one_session(rig)
    first.prepare("all", "TABLE t")
    second.sql("UPDATE t SET n = 2")
    expect(first.execute("all"), [["2"]])
    second.sql("ALTER TABLE t ADD m int")
    expect(outcome(first.execute, "all"), "0A000")


def check_prepare_time(rig):
    """prepare_time tells a statement from another one of the same name."""
    rig.share_one_session()
    moved = moving_client(rig)
    moved().sql("DEALLOCATE a8; PREPARE a8 AS SELECT 'new'")
    expect(moved().execute("a8"), [["new"]])


def deliver_statements(rig):
    moved = moving_client(rig)
    client = moved()
    client.socket.sendall(execution("nothing") + execution("a2") + SYNC + execution("a2") + SYNC)
    expect((outcome(client.result), client.result()), ("26000", [["2"]]))
    # The session asks for each statement in the middle of the COPY, and must put back the rows that it reads meanwhile.
    client.sql("""CREATE TABLE copied (n int); CREATE FUNCTION add() RETURNS trigger LANGUAGE plpgsql
                  AS 'BEGIN EXECUTE ''EXECUTE a'' || NEW.n % 100 INTO NEW.n; RETURN NEW; END';
                  CREATE TRIGGER add BEFORE INSERT ON copied FOR EACH ROW EXECUTE FUNCTION add()""")
    rows = b"".join(message(b"d", b"%d\n" % number) for number in range(100 * STATEMENTS))
    moved().socket.sendall(message(b"Q", string("COPY copied FROM STDIN")) + rows + message(b"c"))
    client.result()
    expect(client.sql("SELECT sum(n) FROM copied"), str(100 * sum(range(STATEMENTS))))


def check_deliveries(rig):
    """A session reads what lies in raw_buf before it reads its socket."""
    rig.share_one_session()
    deliver_statements(rig)


def check_deliveries_with_tls(rig):
    """With TLS, a session reads with OpenSSL's SSL_read()."""
    rig.share_one_session(tls=True)
    expect(rig.client().sql("SELECT ssl FROM pg_stat_ssl WHERE pid = pg_backend_pid()"), "t")
    deliver_statements(rig)


def check_compiled_functions(rig):
    """PL/pgSQL compiles a function again if its fn_xmin differs."""
    rig.share_one_session()
    rig.sql("CREATE TABLE prices (price numeric(10, 2)); CREATE FUNCTION exact() RETURNS numeric LANGUAGE plpgsql AS "
            "'DECLARE price prices.price%TYPE = 1.2345; BEGIN RETURN price; END'")
    with rig.client() as first:
        process, price = first.sql("SELECT pg_backend_pid() || ' ' || exact()").split()
        expect(price, "1.23")
        rig.sql("ALTER TABLE prices ALTER price TYPE numeric(12, 4)")
    expect(rig.client().sql("SELECT pg_backend_pid() || ' ' || exact()"), f"{process} 1.2345")


def check_connection_limit(rig):
    """A session with the mark of a background worker does not count for a CONNECTION LIMIT."""
    def refusal():
        return outcome(lambda: rig.connect().close())

    rig.start_primary()
    rig.sql("ALTER ROLE app CONNECTION LIMIT 2")
    rig.start_pool()
    clients = [rig.client() for _ in range(2)]
    for client in clients:
        client.sql("LISTEN news")
    expect(refusal(), "53300")
    clients[0].sql("UNLISTEN *")
    expect(refusal(), None)


def check_failed_handover(rig):
    """Without PG_exception_stack, an error ends the session."""
    rig.start_primary()
    pool = rig.connect(source=contract.FROM_POOLS, **{"fluxpg.keep": "1"})
    unsigned = string("log_statement") + b"\0\0\1" + string("all") + struct.pack("!BBI", 13, 5, 10) + b"\0" + bytes(32)
    pool.begin("-- fluxpg: next client")
    pool.send(b"h", b"m" + struct.pack("!III", 0, 1, 1) + string("settings") + struct.pack("!I", len(unsigned)) + unsigned)
    try:
        pool.result()
    except Refused as error:
        assert "not from this role and database" in str(error), error
    assert outcome(pool.result) == "closed"


def check_own_locks(rig):
    """fpRelId and myProcLocks have each lock of a session."""
    rig.start_primary()
    rig.sql("CREATE UNLOGGED TABLE feed (n int); ALTER TABLE feed OWNER TO app")
    rig.start_pool()
    with_weak_lock, with_strong_lock, other = (rig.client() for _ in range(3))
    with_weak_lock.sql("TABLE feed")
    with_strong_lock.sql("BEGIN; LOCK feed; COMMIT")
    other.sql("TABLE t")
    rig.crash()
    expect([outcome(client.sql, "TABLE t") for client in (with_weak_lock, with_strong_lock, other)], ["57P01", "57P01", "1"])


def check_commit_position(rig):
    """ProcLastRecPtr is the record of a commit when its locks are released."""
    rig.start_primary()
    rig.start_pool()
    flushed, lost = rig.client(), rig.client()
    flushed.sql("SET synchronous_commit = off; INSERT INTO t VALUES (2)")
    rig.sql("CHECKPOINT")
    os.kill(rig.pid_of("walwriter"), signal.SIGSTOP)
    lost.sql("SET synchronous_commit = off; INSERT INTO t VALUES (3)")
    rig.crash()
    expect([outcome(client.sql, "SELECT max(n) FROM t") for client in (flushed, lost)], ["2", "57P01"])


def check_foreign_functions(rig):
    """Each function that is not built in passes needs_fmgr_hook or fmgr_hook."""
    rig.share_one_session("shared_preload_libraries = isn")
    rig.sql("CREATE EXTENSION isn")
    for security in ("INVOKER", "DEFINER"):
        rig.sql(f"ALTER FUNCTION isn_weak(bool) SECURITY {security}")
        with rig.client() as first:
            process = first.sql("SELECT pg_backend_pid(), isn_weak(true)")
        with rig.client() as second:
            assert second.sql("SELECT pg_backend_pid()") != process, "the session was not closed"


def check_libraries(rig):
    """The list of libraries that a parallel worker gets has each one that was loaded."""
    rig.share_one_session()
    rig.sql("CREATE EXTENSION vector; CREATE EXTENSION isn")
    client, other = rig.client(), rig.client()
    process = client.sql("SELECT pg_backend_pid(), '[1]'::vector")
    other.sql("SELECT isn_weak(true)")  # after that, the session serves no other client
    other.close()
    expect(client.sql(f"SELECT current_setting('ivfflat.probes'), 1 / (pg_backend_pid() <> {process})::int"), "1")

"""What the module relies on for local reads."""
import time

from rig import SERVER, expect, is_silent, outcome, wait_until

AT_PRIMARY = "FROM pg_current_wal_lsn()"  # no standby can answer that


def reads_locally(session):
    wait_until(lambda: session.sql(f"SELECT {SERVER}") == "standby")
    return session


def begin_locally(session, *statements):
    """Leaves a transaction open that has not moved. On a busy machine the standby may be late, so this has several tries."""
    def has_stayed():
        for statement in statements:
            session.sql(statement)
        return session.sql("SHOW fluxpg.server") == "standby" or session.sql("ROLLBACK")

    reads_locally(session)
    wait_until(has_stayed)
    return session


def check_fresh_reads(rig):
    """A WAL receiver connects with walrcv_connect, and the standby's time comes from gettimeofday()."""
    def is_read_locally():
        written = writer.sql("UPDATE t SET n = n + 1 RETURNING n || '/' || now()").split("/")
        server, number, is_later = reader.sql(f"SELECT concat_ws(' ', {SERVER}, n, now() >= '{written[1]}') FROM t").split()
        expect((number, is_later), (written[0], "t"))
        return server == "standby"

    rig.start_local_reads()
    reader, writer = rig.client(), rig.client()
    for _ in range(30):
        wait_until(is_read_locally)


def check_tickets(rig):
    """A session takes its role from user_name after the authentication."""
    rig.start_local_reads()
    reader = rig.client()
    wait_until(lambda: reader.sql(f"SELECT {SERVER} || ' ' || session_user") == "standby app")
    expect(outcome(reader.sql, "TABLE pg_authid"), "42501")


def check_shown_settings(rig):
    """Calls of current_setting() and set_config() go through fmgr_builtins."""
    rig.start_local_reads()
    reader = reads_locally(rig.client())
    expect(reader.sql("SELECT current_setting('cluster' || '_name')"), "primary")
    reads_locally(reader).sql("SELECT set_config('app.tenant', 'a', false)")
    expect(reader.sql(f"SELECT current_setting('app.tenant') {AT_PRIMARY}"), "a")


def check_standby_as_primary(rig):
    """The hooks of transaction_read_only and in_hot_standby decide what a standby allows and shows."""
    rig.start_local_reads()
    reader = begin_locally(rig.client(), "BEGIN READ WRITE", "TABLE t")
    expect(reader.sql(f"SELECT {SERVER} || ' ' || current_setting('transaction_read_only')"), "standby off")
    expect(reader.sql("SHOW in_hot_standby"), "off")
    expect(rig.client().parameters[b"in_hot_standby"], b"off")


def check_overridden_settings(rig):
    """A server goes by the variables behind jit, client_connection_check_interval and the timeouts."""
    def is_changed_locally():
        reader.sql("SET jit = on; SET client_connection_check_interval = 777; SET statement_timeout = '4s'; SET lock_timeout = '3s'")
        return reader.sql(f"SELECT concat_ws(' ', {SERVER}, {shown})") == "standby on 4s 3s"

    shown = "current_setting('jit'), current_setting('statement_timeout'), current_setting('lock_timeout')"
    rig.start_local_reads()
    rig.sql("CREATE FUNCTION busy() RETURNS void LANGUAGE plpgsql AS "
            "$$ BEGIN WHILE clock_timestamp() < now() + '0.6 s' LOOP END LOOP; END $$")
    reader = rig.client()
    wait_until(is_changed_locally)
    expect(reader.sql(f"SELECT concat_ws(' ', {shown}, current_setting('client_connection_check_interval')) {AT_PRIMARY}"),
           "on 4s 3s 777ms")
    expect(reads_locally(reader).sql(f"SELECT {SERVER}, busy()"), "primary")  # the standby gets only a share of the timeout


def check_moved_transaction(rig):
    """A transaction block can be built with its savepoints, the stacks of its settings, and its start time."""
    rig.start_local_reads()
    session = begin_locally(rig.client(), "BEGIN", "SET app.x = kept", "SET LOCAL app.x = outer_one", "SAVEPOINT a",
                            "SELECT set_config('app.x', 'inner', true), set_config('app.began', now()::text, true)")
    expect(session.sql("INSERT INTO t SELECT 2 WHERE now()::text = current_setting('app.began') RETURNING current_setting('app.x')"),
           "inner")
    expect(session.sql("ROLLBACK TO a; INSERT INTO t VALUES (4); SHOW app.x"), "outer_one")
    expect(rig.sql("SELECT sum(n) FROM t"), "1")
    expect(session.sql("COMMIT; SELECT sum(n) || current_setting('app.x') FROM t"), "5kept")


def check_transaction_timeouts(rig):
    """The timeouts of a transaction block can be set within the sending of a message."""
    rig.start_local_reads()
    for setting, error in (("idle_in_transaction_session_timeout", "25P03"), ("transaction_timeout", "25P04")):
        session = begin_locally(rig.client(**{setting: "2s"}), "BEGIN", "TABLE t")
        expect(outcome(session.result), error)


def check_portals(rig):
    """A Portal can be given the stored rows and the position of another server's."""
    def is_declared_locally():
        session.sql("CLOSE ALL")
        session.sql(f"DECLARE c SCROLL CURSOR WITH HOLD FOR SELECT {SERVER} || generate_series(n, 3) FROM t")
        return session.sql("FETCH c") == "standby1"

    rig.start_local_reads()
    session = reads_locally(rig.client())
    wait_until(is_declared_locally)
    expect(session.sql("DELETE FROM t; FETCH c"), "standby2")
    expect(session.sql("DELETE FROM t; FETCH BACKWARD c"), "standby1")


def check_replayed_locks(rig):
    """The redo function of RM_STANDBY_ID sees each exclusive lock."""
    rig.start_local_reads()
    session = begin_locally(rig.client(), "BEGIN", "TABLE t")
    rig.sql("ALTER TABLE t ADD m int")
    expect(outcome(session.sql, "TABLE t"), "40001")


def check_role_changes(rig):
    """ALTER ROLE keeps its lock on pg_authid until the commit."""
    rig.start_local_reads()
    session = reads_locally(rig.client())
    with rig.without_wal("standby"):
        rig.sql("SET synchronous_commit = off; ALTER ROLE app CREATEDB")
        expect(session.sql("SELECT rolcreatedb FROM pg_roles WHERE rolname = 'app'"), "t")


def check_waiting_commits(rig):
    """waitLock and waitLSN tell which commits a standby may show before the primary does."""
    def ask_primary_for_waiting_commit(n):
        rig.begin_to_wait(f"UPDATE t SET n = {n}")
        wait_until(lambda: session.sql(f"SELECT {SERVER} || n FROM t") == f"standby{n}")
        asked = time.monotonic()
        session.begin(f"SELECT (TABLE t) {AT_PRIMARY}")
        return asked

    rig.start_local_reads(standbys=("standby", "other"), quorum=2)
    session = reads_locally(rig.client())
    with rig.without_wal("other"):
        ask_primary_for_waiting_commit(2)
        assert is_silent(session, 0.3)  # the commit ends within the second that the primary waits for it
    expect(session.result(), [["2"]])

    reads_locally(session)
    with rig.without_wal("other"):
        asked = ask_primary_for_waiting_commit(3)
        session.result()
        assert time.monotonic() - asked >= 1, "the primary has not waited that second"


def check_invalidations(rig):
    """A commit sends its invalidations before it releases its locks, which is where it waits for the holders of leases."""
    body = "CREATE OR REPLACE FUNCTION body() RETURNS text LANGUAGE plpgsql AS 'BEGIN RETURN ''{}''; END'"
    rig.start_local_reads(standbys=("standby", "other"))
    rig.sql(body.format("old"))
    poller, owner, seen = rig.connect(), rig.connect(user="postgres"), []
    reads_locally(rig.client())
    with rig.without_wal("standby"):
        poller.sql("SELECT body()")
        owner.begin(f"UPDATE t SET n = 2; {body.format('new')}")
        while is_silent(owner, 0):
            seen.append(poller.sql("SELECT body() || n FROM t"))
            time.sleep(0.005)
    owner.result()
    # On a plain server, too, a statement can begin between the two steps of a commit. That lasts microseconds, and the wait 0.5 s.
    assert seen.count("old2") < 20, seen

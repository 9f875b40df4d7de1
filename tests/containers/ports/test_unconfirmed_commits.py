"""No session sees a commit that only the primary has, however its wait is disturbed."""
import contextlib
import itertools
import select

import pytest

from applications import APP, APP_VARIABLES
from failover.test_commits import replication_into, send
from waiting import wait_until
from wire import Refused, Wire

INSERT = "INSERT INTO t VALUES ({}) ON CONFLICT DO NOTHING"
CANCELLED = "57014"


@pytest.fixture
def cluster(make_cluster):
    """A primary that never goes on alone."""
    made = make_cluster(env={**APP_VARIABLES, "SYNCHRONOUS": "strict", "POSTGRES_SETTINGS": "max_prepared_transactions=9"})
    primary = made.wait_healthy()
    wait_until("the table is made", lambda: primary.sql("CREATE TABLE IF NOT EXISTS t (n bigint PRIMARY KEY); SELECT true", **APP))
    primary.sql("CREATE PROCEDURE add(n int) LANGUAGE plpgsql AS $$ BEGIN INSERT INTO t VALUES (n); COMMIT; END $$", **APP)
    return made


def log_in(node, port=5432, **settings):
    return Wire(node.address, port, APP["password"], user="app", database="appdb", **settings)


def begin_to_wait(primary, session, statement):
    """Returns the process that waits."""
    session.begin(statement)
    return wait_until("the commit waits", quiet=True, step=0.1, condition=lambda: primary.sql(
        "SELECT pid FROM pg_stat_activity WHERE wait_event = 'SyncRep' AND query = %s", [statement]))


def times_out(node, statement):
    with log_in(node, statement_timeout="300") as session, pytest.raises(Refused) as error:
        session.sql(statement)
    return error.value.state == CANCELLED


def test_no_signal_ends_the_wait(cluster):
    primary, standbys = cluster.primary(), cluster.standbys()
    with contextlib.ExitStack() as at_end:
        numbers, waiting, ended = itertools.count(), [], []
        for name in ("cancel", "terminate"):
            primary.sql(f"BEGIN; {INSERT.format(next(numbers))}; PREPARE TRANSACTION '{name}'", **APP)
        for node in standbys:
            replication_into(node, works=False)

        def disturb(statement, how, port=5432, **settings):
            session = at_end.enter_context(log_in(standbys[0] if port != 5432 else primary, port, **settings))
            process = begin_to_wait(primary, session, statement)
            if how == "cancel":
                session.cancel()
            elif how == "terminate":
                primary.sql("SELECT pg_terminate_backend(%s)", [process])
            elif how == "leave":
                session.socket.close()
            (waiting if how in ("cancel", "time out") else ended).append(session)

        for how in ("cancel", "terminate"):
            disturb(f"COMMIT PREPARED '{how}'", how)
            disturb(f"BEGIN; {INSERT.format(next(numbers))}; COMMIT", how, 6432)
            disturb(f"BEGIN; {INSERT.format(next(numbers))}; PREPARE TRANSACTION 'late {how}'", how)
        for how, port in itertools.product(("cancel", "terminate", "leave"), (5432, 5433)):
            disturb(INSERT.format(next(numbers)), how, port)
        disturb(f"CALL add({next(numbers)})", "time out", statement_timeout="1s")
        disturb(INSERT.format(next(numbers)), "time out", transaction_timeout="1s")
        count = next(numbers)
        assert all(times_out(primary, INSERT.format(number)) for number in range(count))
        assert primary.sql("SELECT count(*) FROM t", **APP) == 0
        assert select.select([session.socket for session in waiting], [], [], 0)[0] == []

        for node in standbys:
            replication_into(node, works=True)
        for session in waiting[:-2]:
            session.result()
            assert session.notices == []
        wait_until("all commits are confirmed", lambda: primary.sql("SELECT count(*) FROM t", **APP) == count - 2)
        with pytest.raises(Refused):
            ended[0].result()
            ended[0].sql("SELECT")


@pytest.mark.parametrize("end", ["KILL", "INT", "session"])
def test_restarted_primary_shows_only_confirmed_commits(cluster, end):
    """The postmaster is killed, is asked to stop, or restarts after a session has crashed. None of them may hang on the commit."""
    primary, standbys = cluster.primary(), cluster.standbys()
    with log_in(primary) as first, log_in(primary) as retry, log_in(primary) as busy:
        retry.sql("CREATE TEMP TABLE dropped_at_the_end ()")
        for node in standbys:
            replication_into(node, works=False)
        process = begin_to_wait(primary, first, INSERT.format(1))
        # A session that waits for nothing does not notice that its postmaster has died.
        busy.begin("DO 'BEGIN WHILE NOT EXISTS (TABLE t) LOOP END LOOP; END'")
        retry.begin(INSERT.format(1))
        wait_until("the retry waits", lambda: primary.sql("SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'transactionid'"))
        send(primary, *(("KILL", process) if end == "session" else (end, "$(head -n 1 /var/lib/postgresql/data/postmaster.pid)")))
        for session in (first, retry, busy):
            with pytest.raises(Refused):
                session.result()
    wait_until("PostgreSQL has restarted", lambda: primary.is_primary() and primary.sql("SELECT count(*) FROM t", **APP, options=(
        "-c synchronous_commit=local")) == 1)
    for statement in (INSERT.format(1), "INSERT INTO t VALUES (1)", "TABLE t", "COPY t TO STDOUT", "CREATE TABLE IF NOT EXISTS t ()"):
        assert times_out(primary, statement), statement
    replication_into(standbys[0], works=True)
    primary.sql(INSERT.format(1), **APP)
    primary.kill()
    assert wait_until("the standby has the row", lambda: standbys[0].sql("TABLE t", **APP, options="-c synchronous_commit=local")) == 1


def test_module_survives_other_libraries_and_leaves_no_trace(make_cluster):
    node = make_cluster(1, env={"POSTGRES_SETTINGS": "shared_preload_libraries=pg_stat_statements"}).wait_healthy()
    for libraries in ("pg_stat_statements", "auto_explain"):
        wait_until("it takes writes", node.is_primary)
        assert wait_until("PostgreSQL has the library", lambda: node.sql("SHOW shared_preload_libraries") == libraries)
        before = node.sql("SHOW fluxpg.changes")
        node.sql("ALTER ROLE postgres CREATEDB")
        assert node.sql("SHOW fluxpg.changes") != before
        node.exec("patronictl", "edit-config", "--force", "-p", "shared_preload_libraries=auto_explain")
        node.stop()
        node.start()
    traces = node.exec("grep", "-rlE", r"fluxpg\.so|with-module", "/var/lib/postgresql/data", check=False).stdout.split()
    assert traces == ["/var/lib/postgresql/data/postmaster.opts"], "only `pg_ctl restart` reads this file, and each start rewrites it"

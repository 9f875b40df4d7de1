"""What becomes of the pool's clients when their sessions run short, or end."""
import concurrent.futures
import contextlib
import resource
import struct
import time

import pytest

from applications import APP, APP_VARIABLES, make_table
from cluster import PGDATA
from doors import outcome
from few_sessions import console
from symptoms import wait_for_condition
from waiting import PATIENCE, wait_until
from wire import Refused, Wire

FEW = {**APP_VARIABLES, "POSTGRES_SETTINGS": "max_connections=26"}  # a single node has eight sessions, and may pin six
PINNING = ["SELECT pg_advisory_lock_shared(1)", "LISTEN news", "CREATE TEMP TABLE mine ()", "DECLARE c CURSOR WITH HOLD FOR SELECT",
           "SELECT setseed(0)", "DO 'BEGIN PERFORM pg_try_advisory_lock(2, 2); END'"]


def log_in(node, **login):
    return Wire(node.address, 6432, **{"password": APP["password"], "user": "app", "database": "appdb", "timeout": PATIENCE, **login})


def with_state(node):
    session = log_in(node, options="-c app.login=kept")
    session.sql("SET app.tenant = 'Mine'; SET timezone = 'Asia/Tokyo'")
    session.prepare("all", "SELECT current_setting('app.login'), current_setting('app.tenant'), current_setting('timezone'), lastval()")
    return session, [["kept", "Mine", "Asia/Tokyo", session.sql("SELECT nextval('s')")]]


def check_smaller_share(node):
    """As when nodes are added. Clients that were there before get the new limit, too."""
    with log_in(node) as first, log_in(node) as second, log_in(node) as third:
        console(node, "SET max_sessions = 3")
        time.sleep(1)
        assert [outcome(client.sql, "LISTEN news") for client in (first, second, third)] == [None, None, "53400"]


def test_pinned_clients_leave_sessions_to_the_others(make_cluster):
    cluster = make_cluster(1, env=FEW)
    make_table(cluster)
    node = cluster.nodes[0]
    with contextlib.ExitStack() as at_end:
        clients = [at_end.enter_context(log_in(node)) for _ in range(30)]
        for client, statement in zip(clients, PINNING):
            client.sql(statement)
        assert [outcome(clients[6].sql, statement) for statement in (*PINNING, "SET seed = 0")] == ["53400"] * 7
        clients[6].sql("CREATE TEMP TABLE brief () ON COMMIT DROP; SELECT pg_advisory_xact_lock(9)")
        assert [client.sql("SELECT 1") for client in clients] == ["1"] * 30
        wait_for_condition(node, "pool-pinned", "6 of its clients")
        wait_until("the metrics say so", lambda: 'fluxpg_pool_pinned_clients{by="%s"} 6' % node.name in node.ctl("metrics").stdout)
        clients[1].sql("UNLISTEN *")
        clients[6].sql("LISTEN news")

        for client in clients[:7]:
            client.close()
        holder, waiters = clients[7], clients[8:13]
        wait_until("the pinned sessions have ended", lambda: node.sql("SELECT count(*) = 0 FROM pg_locks WHERE locktype = 'advisory'"))
        time.sleep(0.5)
        holder.sql("SELECT pg_advisory_lock(7)")
        for client in waiters:
            client.begin("SELECT pg_advisory_lock(7), pg_advisory_unlock(7)")
        wait_until("all wait", lambda: node.sql("SELECT count(*) = 5 FROM pg_locks WHERE NOT granted"))
        assert outcome(clients[13].sql, "SELECT pg_advisory_lock(7)") == "53400" and clients[14].sql("SELECT 1") == "1"
        holder.close()
        assert [client.result() for client in waiters] == [[["", "t"]]] * 5

    # No client can hand a session over, and guessed names leave nothing behind.
    for forgery in (b"h", b"d"):
        with log_in(node) as forger, pytest.raises(Refused):
            forger.begin("-- fluxpg: next client")
            forger.send(forgery, b"m" + struct.pack("!III", 1, 1, 1000))
            forger.result()
    before = console(node, "SHOW USERS").count("\n"), console(node, "SHOW POOLS").count("\n")
    assert {outcome(log_in, node, user=f"guess{number}") for number in range(200)} == {"28P01"}
    assert (console(node, "SHOW USERS").count("\n"), console(node, "SHOW POOLS").count("\n")) == before
    check_smaller_share(node)


@pytest.mark.claim("sessions that outlast a failover")
def test_state_outlasts_its_server_unless_it_is_pinned(make_cluster):
    def kill():
        old = cluster.primary()
        old.kill()
        cluster.primary()

    def crash():
        primary = cluster.primary()
        primary.exec("kill", "-KILL", primary.sql("SELECT pid FROM pg_stat_activity WHERE backend_type = 'checkpointer'"))
        time.sleep(1)

    def stop():
        cluster.primary().exec("pg_ctl", "stop", "-D", PGDATA, user="postgres")

    def switch_over():
        assert cluster.primary().ctl("switchover", third.name).returncode == 0
        assert "the pools have no transaction left" in first.log()

    cluster = make_cluster(env=APP_VARIABLES)
    make_table(cluster)
    first, (node, third) = cluster.primary(), cluster.standbys()
    first.sql("CREATE SEQUENCE s", **APP)
    moving, expected = with_state(node)
    with moving:
        for fault in (switch_over, crash, stop, kill):
            cluster.wait_healthy()
            with log_in(node) as locking, log_in(node) as waiting, log_in(node) as terminated:
                locking.sql("SELECT pg_advisory_lock(1)")
                waiting.begin("SELECT pg_advisory_lock(1)")
                wait_until("a client waits", lambda: cluster.primary().sql("SELECT count(*) FROM pg_locks WHERE NOT granted"))
                cluster.primary().sql("SELECT pg_terminate_backend(%s, 10000)", [int(terminated.sql("SELECT pg_backend_pid()"))])
                assert outcome(terminated.sql, "SELECT 1") == "57P01"
                fault()
                assert moving.execute("all") == expected
                with pytest.raises(Refused, match="57P01 .* cannot move"):
                    locking.receive()
                with pytest.raises(Refused):
                    waiting.result()


@pytest.mark.xdist_group("three nodes")
def test_five_thousand_clients_keep_their_state(shared_cluster):
    def check(pair):
        number, session = pair
        session.sql(f"SET app.number = {number}")
        drawn = session.sql("SELECT nextval('s')")
        return session.sql("SELECT current_setting('app.number') || ' ' || lastval()") == f"{number} {drawn}"

    resource.setrlimit(resource.RLIMIT_NOFILE, (8192, 8192))
    cluster = shared_cluster
    node = cluster.standbys()[0]
    cluster.primary().sql("CREATE SEQUENCE s", **APP)
    with contextlib.ExitStack() as at_end, concurrent.futures.ThreadPoolExecutor(200) as threads:
        admin = at_end.enter_context(cluster.primary().connect())  # first, because it uses select()
        sessions = [at_end.enter_context(log_in(node)) for _ in range(4990)]  # the node's own checks need a few
        assert all(threads.map(check, enumerate(sessions)))
        assert admin.sql("SELECT count(*) FROM pg_stat_activity WHERE usename = 'app'") <= 80

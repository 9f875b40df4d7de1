"""What an application sees of limits, reads, planned changes and failures. The tests share one cluster, and each leaves it running."""
import concurrent.futures
import contextlib
import time

import psycopg2
import pytest

import examples
from applications import ALIAS, APP, APP_VARIABLES, Steady, make_table, pgbench, start_gateway, steady
from waiting import run, wait_until

pytestmark = pytest.mark.xdist_group("applications")
STARTED = "SELECT pg_postmaster_start_time()"  # tells the servers apart


def add_gateway(cluster):
    cluster.front = start_gateway(cluster)


@pytest.fixture
def cluster(share_cluster, request, logs):
    shared = share_cluster(set_up=add_gateway, env={**APP_VARIABLES, "POSTGRES_SETTINGS": "max_connections=130"}, args=[ALIAS])
    shared.start()
    make_table(shared)
    wait_until("the gateway leads to the primary", lambda: shared.nodes[0].sql("SELECT true", host=shared.front, port=5433, **APP))
    yield shared
    if not getattr(request.node, "passed", False):
        output = run("docker", "logs", f"{shared.name}-3")
        logs.mkdir(parents=True, exist_ok=True)
        (logs / "gateway.log").write_text(output.stdout + output.stderr)


def reads_from(node, server):
    wait_until(f"port 5434 of {node} leads to {server}", lambda: node.sql(STARTED, port=5434) == server.sql(STARTED))


@contextlib.contextmanager
def stalled(node, process):
    pid = node.sql("SELECT pid FROM pg_stat_activity WHERE backend_type = %s", [process])
    node.exec("sh", "-c", f"kill -STOP {pid}")
    try:
        yield
    finally:
        node.exec("sh", "-c", f"kill -CONT {pid}", check=False)


@contextlib.contextmanager
def undisturbed(cluster, nodes, plain_errors=1):
    """Clients of the pools get no error, and those of port 5433 one."""
    pooled = [Steady(node, 6432) for node in nodes]
    plain = [Steady(nodes[0], 5433), Steady(nodes[0], 5433, cluster.front)]
    with pgbench(nodes, 6432, 12, "-R20") as errors, steady(*pooled, *plain):
        yield
    assert errors + [error for client in pooled for error in client.errors] == []
    assert all(len(client.errors) <= plain_errors for client in plain), plain


def test_application_may_use_all_sessions_but_the_reserve(cluster):
    node = cluster.standbys()[0]
    for host in (cluster.front, node.address):
        with contextlib.ExitStack() as at_end:
            sessions = []
            with pytest.raises(psycopg2.OperationalError, match="remaining connection slots are reserved"):
                for _ in range(130):
                    sessions.append(at_end.enter_context(node.connect(host=host, port=5433, **APP)))
            assert len(sessions) >= 100
            time.sleep(5)  # several health checks
            assert node.sql("SELECT true", host=host, port=5433)
            assert all(session.sql("SELECT true") for session in sessions)


def test_read_port_skips_old_data_and_cancels(cluster):
    def sleeper(**where):
        connection = at_end.enter_context(contextlib.closing(psycopg2.connect(**where, **APP)))
        return connection, threads.submit(connection.cursor().execute, "SELECT pg_sleep(200)")

    primary, (one, other) = cluster.primary(), cluster.standbys()
    reads_from(one, one)
    reads_from(other, other)
    with concurrent.futures.ThreadPoolExecutor(6) as threads, contextlib.ExitStack() as at_end:
        sleepers = [sleeper(host=host, port=port) for host in (cluster.front, primary.address, one.address) for port in (5434, 6432)]
        idle = at_end.enter_context(one.connect(port=5434, application_name="idle"))
        with stalled(one, "walreceiver"):
            primary.sql("CREATE TABLE news AS SELECT 1 AS n")
            reads_from(one, other)
            at_end.enter_context(stalled(other, "startup"))  # Patroni would resume a paused replay
            primary.sql("UPDATE news SET n = 2")
            for host in (cluster.front, *(node.address for node in cluster.nodes)):
                wait_until(f"{host} serves new data", lambda: all(one.sql("TABLE news", host=host, port=5434) == 2 for _ in range(5)))
            for connection, query in sleepers:
                connection.cancel()
                assert isinstance(query.exception(60), psycopg2.extensions.QueryCanceledError)
        with pytest.raises(psycopg2.OperationalError):
            idle.sql("TABLE news")
    reads_from(one, one)


def test_long_read_outlives_vacuum(cluster):
    primary, standby = cluster.primary(), cluster.standbys()[0]
    primary.sql("CREATE TABLE stock AS SELECT 1 AS n FROM generate_series(1, 10000)")
    reads_from(standby, standby)
    wait_until("the standby has the table", lambda: standby.sql("TABLE stock"))
    with standby.connect(port=5434) as reader:
        reader.sql("BEGIN ISOLATION LEVEL REPEATABLE READ; TABLE stock")
        primary.sql("UPDATE stock SET n = 2")
        primary.sql("VACUUM stock")
        url = f"host=127.0.0.1 port=5434 user=postgres password={standby.env['POSTGRES_SUPERUSER_PASSWORD']}"
        assert "COPY public.stock" in standby.exec("pg_dump", url).stdout
        time.sleep(35)  # by default PostgreSQL cancels the reader after 30 s
        assert reader.sql("SELECT sum(n) FROM stock") == 10000


def test_switchover_costs_no_error(cluster):
    one, other = cluster.standbys()
    assert one.ctl("switchover", "nobody").returncode == 4
    with undisturbed(cluster, cluster.nodes), steady(Steady(one, 6432, cluster.front)) as (client,):
        other.exec("fluxpgctl", "--connect", one.address, "--yes", "switchover", other.address)
        assert other.is_primary()
    assert client.errors == []
    cluster.wait_healthy()
    with undisturbed(cluster, cluster.nodes):
        cluster.switch_over(one)


def test_long_transaction_does_not_block_a_switchover(cluster):
    old, node = cluster.primary(), cluster.standbys()[0]
    with undisturbed(cluster, [node]), node.connect(port=6432, **APP) as endless:
        endless.sql("BEGIN; INSERT INTO t VALUES (-1)")
        assert node.ctl_json("switchover")["state"] == "done"
    assert cluster.primary() is not old
    assert node.sql("SELECT count(*) FROM t WHERE n = -1", port=6432, **APP) == 0


@pytest.mark.parametrize("how", ["switchover", "kill"])
def test_blocked_replay_does_not_block_a_promotion(cluster, how):
    old, standbys = cluster.primary(), cluster.standbys()
    with contextlib.ExitStack() as readers:
        for node in standbys:
            readers.enter_context(node.connect(**APP)).sql("BEGIN; TABLE t LIMIT 1")
        old.sql(f"ALTER TABLE t ADD {how} int", **APP)
        with steady(Steady(standbys[0], 6432)) as (client,):
            old.kill() if how == "kill" else old.exec("fluxpgctl", "switchover")
    assert len(client.errors) <= (how == "kill")


def test_restart_costs_no_error(cluster):
    before = [node.sql(STARTED) for node in cluster.nodes]
    with undisturbed(cluster, cluster.nodes):
        assert "No node needs" in cluster.nodes[0].exec("fluxpgctl", "restart", "--pending").stdout
        cluster.standbys()[0].exec("fluxpgctl", "restart")
    assert all(node.sql(STARTED) > started for node, started in zip(cluster.nodes, before))


def test_stop_of_the_primary_costs_no_error(cluster):
    old, standbys = cluster.primary(), cluster.standbys()
    wait_until("the gateway uses a standby", lambda: old.sql("SELECT pg_is_in_recovery()", host=cluster.front, port=5434))
    with undisturbed(cluster, standbys), steady(Steady(old, 6432, cluster.front)) as (client,):
        old.stop(seconds=10)
    assert client.errors == []


def test_killed_primary_costs_one_error(cluster):
    old, node = cluster.primary(), cluster.standbys()[0]
    with steady(*(Steady(node, port, host) for port in (5433, 6432) for host in (node.address, cluster.front))) as clients:
        old.kill()
    assert all(len(client.errors) <= 1 for client in clients), clients


def test_hold_ends_without_its_daemon(cluster):
    """The primary asks for a hold and does not stop. Its own pool has no daemon to release it."""
    primary = cluster.primary()
    with steady(*(Steady(node, 6432) for node in cluster.nodes)) as clients:
        primary.exec("python3", "-c", "from fluxpg_patroni.planned_stop import hold_clients; hold_clients()", user="postgres")
        assert "all nodes hold" in primary.log()[-2000:]
        primary.exec("supervisorctl", "stop", "updater")
    primary.exec("supervisorctl", "start", "updater")
    assert [client.errors for client in clients] == [[]] * 3


def test_examples_of_the_manual_outlive_a_switchover(cluster, tmp_path):
    """Through the pool they may not try a second time."""
    def all_write():
        for ids in (pooled, plain):
            before = ids()
            wait_until("all examples write", lambda: all(len(now) >= len(before[name]) + 10 for name, now in ids().items()))

    node = cluster.standbys()[0]
    node.sql("CREATE TABLE orders (id int PRIMARY KEY, item text); INSERT INTO orders VALUES (17, 'tea')", port=5433, **APP)
    with examples.running(tmp_path / "pooled", node.address, 6432, attempts=1) as pooled, \
            examples.running(tmp_path / "plain", node.address, 5433, attempts=60) as plain:
        all_write()
        node.exec("fluxpgctl", "switchover")
        all_write()
        written = {number for ids in (pooled, plain) for numbers in ids().values() for number in numbers}
    assert written <= {number for number, in node.rows("SELECT id FROM orders", port=5433, **APP)}


def test_leave_of_the_primary_costs_no_error(cluster):
    old = cluster.primary()
    with undisturbed(cluster, cluster.nodes):
        old.exec("fluxpgctl", "leave")
    old.exec("fluxpgctl", "leave", "--cancel")

"""Port 6432 needs no set-up, and admits no client that PostgreSQL would refuse."""
import concurrent.futures
import contextlib
import itertools
import socket
import ssl
import time

import pytest

from applications import APP, APP_VARIABLES, Steady, make_table, pgbench, steady, visiting
from cluster import VARIABLES
from waiting import PATIENCE, run, wait_until
from wire import Refused, Wire

PORTS = (5432, 5433, 5434, 6432)


def test_empty_password_opens_nothing(make_cluster):
    cluster = make_cluster(1, env=APP_VARIABLES)
    make_table(cluster)
    node = cluster.nodes[0]

    def log_in(user, database, password=""):
        with Wire(node.address, 6432, password, user=user, database=database) as session:
            return session.sql("SELECT user")

    node.sql("CREATE DATABASE x", **APP)
    for database in ("appdb", "x"):
        assert wait_until("the pool answers", lambda: log_in("app", database, APP["password"])) == "app"
    node.sql("ALTER DATABASE x ALLOW_CONNECTIONS false", **APP)
    node.sql("ALTER ROLE app NOLOGIN")
    for user, database in (("app", "appdb"), ("postgres", "x"), ("nobody", "appdb")):
        with pytest.raises(Refused):
            log_in(user, database)


def test_superuser_has_one_rule_on_all_ports(make_cluster):
    """The test's own address is a stranger's."""
    def admitted(client, node, user="postgres", password=VARIABLES["POSTGRES_SUPERUSER_PASSWORD"]):
        login = ("psql", "-w", "-h", node.address, "-U", user, "-d", "postgres", "-c", "SELECT")
        return {run(*client, "env", f"PGPASSWORD={password}", *login, "-p", port, check=False).returncode == 0 for port in PORTS}

    cluster = make_cluster(start=False, env=APP_VARIABLES)
    for node in cluster.nodes:
        node.env["TRUSTED_NETWORKS"] = f"{cluster.subnet}.3"
    cluster.start()
    trusted = ("docker", "exec", cluster.run_beside(3, "sleep", "900"))
    first = cluster.nodes[0]
    wait_until("the role is made", lambda: admitted((), first, "app", APP["password"]) == {True})
    for node in cluster.nodes:
        wait_until("the application gets in", lambda: admitted((), node, "app", APP["password"]) == {True})
        assert admitted((), node) == {False}
        assert admitted(trusted, node) == {True}
        assert admitted(trusted, node, password="") == {False}
    wait_until("a node gets in", lambda: admitted(("docker", "exec", first.container), cluster.nodes[1]) == {True})


def test_neither_pool_nor_haproxy_can_be_the_superuser(make_cluster):
    def sql(statement, user, login):
        return node.exec("psql", "-wAt", login, "-c", statement, user=user, check=False).stdout.strip()

    def pool_admits():
        return node.sql("SELECT true", port=6432)

    node = make_cluster(1).wait_healthy()
    wait_until("the pool answers", pool_admits)
    assert node.exec("sh", "-c", "stat -c %U /proc/$(supervisorctl pid pgbouncer)").stdout == "pgbouncer\n"
    socket_and_pool = ["host=/var/run/postgresql", "host=/run/fluxpg-pool port=1", "host=/run/fluxpg-pool port=2"]
    for user, way in itertools.product(("haproxy", "pgbouncer", "nobody"), socket_and_pool):
        assert sql("SELECT 1", user, f"{way} user=postgres") == ""
        assert sql("SELECT 1", user, f"{way} user=fluxpg_pool dbname=template1") == ""
        looks_up = (user, way) in (("haproxy", socket_and_pool[0]), ("pgbouncer", socket_and_pool[2]))
        assert sql("SELECT rolsuper FROM pg_authid WHERE rolname = user", user, f"{way} user=fluxpg_pool dbname=postgres") == "f" * looks_up
    tls = ssl._create_unverified_context()
    tls.set_alpn_protocols(["fluxpg", "fluxpg-pool"])
    with pytest.raises((ssl.SSLError, ConnectionError)), tls.wrap_socket(socket.create_connection((node.address, 8008), 60)) as connection:
        connection.recv(1)
    for harm in ("ALTER ROLE fluxpg_pool NOLOGIN", "REVOKE CONNECT ON DATABASE postgres FROM PUBLIC",
                 "DROP OWNED BY fluxpg_pool; DROP ROLE fluxpg_pool"):
        node.sql(f"{harm}; SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'fluxpg_pool'")
        wait_until(f"the pool outlives {harm}", pool_admits)


def test_clients_wait_while_postgresql_restarts(make_cluster):
    """Clients that are between two transactions get no error, and neither do new ones."""
    def visit(node):
        with log_in(node) as session:
            return session.sql("SELECT 1")

    def sessions_of(node):
        table = node.exec("psql", "host=/run/fluxpg-pool/console port=6432 user=fluxpgd dbname=pgbouncer", "-Atc", "SHOW SERVERS").stdout
        return {(node, row.split("|")[-1]) for row in table.splitlines() if "|new|" not in row}

    def log_in(node):
        return Wire(node.address, 6432, APP["password"], user="app", database="appdb", timeout=PATIENCE)

    cluster = make_cluster(env=APP_VARIABLES)
    make_table(cluster)
    on_a_busy_machine = "kill -STOP $server; pkill -KILL -P $server; sleep 1; kill -CONT $server"
    for crash in ("kill -KILL $server", "kill -KILL $checkpointer", on_a_busy_machine):
        primary = cluster.wait_healthy()
        for node in cluster.nodes:
            wait_until("the pool answers", lambda: visit(node))
        checkpointer = primary.sql("SELECT pid FROM pg_stat_activity WHERE backend_type = 'checkpointer'")
        victims = f"server=$(head -n 1 /var/lib/postgresql/data/postmaster.pid) checkpointer={checkpointer}"
        with contextlib.ExitStack() as at_end, concurrent.futures.ThreadPoolExecutor(60) as threads:
            idle = [[at_end.enter_context(log_in(node)) for node in cluster.nodes] for _ in range(10)]
            with steady(*(Steady(node, 6432) for node in cluster.nodes)) as busy:
                time.sleep(3)  # the pools have followed the definitions above
                before = set().union(*map(sessions_of, cluster.nodes))
                primary.exec("sh", "-c", f"kill -STOP $(supervisorctl pid patroni); {victims}; {crash}")
                wait_until("the pools have lost their sessions", step=0.1,
                           condition=lambda: all(before.isdisjoint(sessions_of(node)) for node in cluster.nodes))
                answers = []
                for sessions in idle:
                    answers += [threads.submit(session.sql, "SELECT 1") for session in sessions]
                    answers += [threads.submit(visit, node) for node in cluster.nodes]
                    time.sleep(0.1)
                primary.exec("sh", "-c", "kill -CONT $(supervisorctl pid patroni)")
            assert [answer.result() for answer in answers] == ["1"] * 60
        assert [error for client in busy for error in client.errors if "login" in error] == []


@pytest.mark.xdist_group("one node")
def test_client_waits_when_its_session_is_ended_during_the_login(shared_node):
    """A server that stops does that, too, but a test seldom meets that moment. Here a lock on the database holds the login."""
    node = shared_node
    wait_until("the pool answers", lambda: node.sql("SELECT true", port=6432, **APP))
    node.sql("CREATE DATABASE held")
    held_login = """SELECT pid FROM pg_locks JOIN pg_database d ON (d.tableoid, d.oid) = (classid, objid)
                    WHERE datname = 'held' AND NOT granted"""
    with concurrent.futures.ThreadPoolExecutor() as threads, node.connect() as holder:
        holder.sql("BEGIN; ALTER DATABASE held RENAME TO renamed")
        answer = threads.submit(node.sql, "SELECT true", port=6432, **{**APP, "dbname": "held"})
        session = wait_until("the pool's login waits", lambda: node.sql(held_login), step=0.1)
        assert node.sql("SELECT pg_terminate_backend(%s, 60000)", [session])
        holder.sql("ROLLBACK")
        assert answer.result()


@pytest.mark.xdist_group("one node")
def test_migrations_cost_no_error(shared_node):
    node = shared_node
    wait_until("the pool answers", lambda: node.sql("SELECT true", port=6432, **APP))
    with pgbench([node], 6432, 20, "-R200") as errors, visiting(node) as visitors:
        for number in range(30):
            node.sql(f"ALTER TABLE t ADD c{number} int; SELECT pg_sleep(0.2)", **APP)
            time.sleep(0.3)
    assert errors + visitors == []


@pytest.mark.xdist_group("one node")
def test_client_stays_after_a_slow_login(shared_node):
    node = shared_node
    wait_until("the pool answers", lambda: node.sql("SELECT true", port=6432, **APP))
    node.sql('CREATE DATABASE "seldom ""used"";"')
    with node.connect() as holder, concurrent.futures.ThreadPoolExecutor() as threads:
        holder.sql("BEGIN; LOCK pg_authid")
        login = threads.submit(node.connect, port=6432, **{**APP, "dbname": 'seldom "used";'})
        time.sleep(2)
        assert not login.done()
        holder.sql("COMMIT")
        with login.result() as client:
            time.sleep(125)  # PgBouncer forgets an unused database after two minutes
            assert client.sql("SELECT true")


def test_many_roles_share_few_sessions(make_cluster):
    cluster = make_cluster(1, env={**APP_VARIABLES, "POSTGRES_SETTINGS": "max_connections=25"})
    make_table(cluster)
    node = cluster.nodes[0]
    with contextlib.ExitStack() as sessions:
        for number in range(25):
            node.sql(f"CREATE ROLE r{number} LOGIN PASSWORD 'p'")
            assert sessions.enter_context(node.connect(port=6432, user=f"r{number}", password="p")).sql("SELECT true")
            assert node.sql("SELECT count(*) FROM pg_stat_activity WHERE usename ~ '^r[0-9]'") <= 13
    assert "no standby" in node.ctl("switchover").stderr
    with steady(Steady(node, 6432)) as (client,):
        node.exec("fluxpgctl", "restart")
    assert client.errors == []


def test_cluster_that_uses_the_port_still_starts(make_cluster):
    node = make_cluster(1, env={**APP_VARIABLES, "PRIMARY_PORT": 6432}).wait_healthy()
    assert wait_until("the port leads to the primary", lambda: node.sql("SELECT inet_client_addr()", port=6432, **APP)) == "127.0.0.1"
    assert "Set POOL_PORT" in node.log()

"""Port 6432 needs no set-up, and admits no client that PostgreSQL would refuse."""
import contextlib
import socket
import ssl

import psycopg2
import pytest

from applications import APP, APP_VARIABLES, Steady, make_table, steady
from waiting import wait_until
from wire import Refused, Wire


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


def test_pool_follows_roles_and_rights(make_cluster):
    """The test's own address is a stranger's."""
    def admin(statement):
        return node.exec("psql", "-U", "postgres", "-Atc", statement).stdout

    def log_in(**other):
        return node.sql("SELECT user", **{"port": 6432, "user": "zoë's \"x\"", "password": "a \\$$ü", "dbname": "new db", **other})

    def is_refused(**other):
        with pytest.raises(psycopg2.OperationalError, match="SASL authentication failed|no such user|login rejected|not allowed"):
            log_in(**other)

    node = make_cluster(1, env={"TRUSTED_NETWORKS": "10.0.0.0/8"}).nodes[0]
    role = '"zoë\'s ""x"""'
    wait_until("the node is healthy", lambda: node.exec("fluxpgctl", "status"))
    wait_until("the role is made", lambda: admin(f"CREATE ROLE {role} LOGIN PASSWORD 'a \\$$ü'"))
    admin('CREATE DATABASE "new db"')
    assert wait_until("the pool answers", lambda: log_in(sslmode="require")) == "zoë's \"x\""
    for forbid, allow in ((f"ALTER ROLE {role} NOLOGIN", f"ALTER ROLE {role} LOGIN"),
                          (f"ALTER ROLE {role} VALID UNTIL '2001-01-01'", f"ALTER ROLE {role} VALID UNTIL 'infinity'"),
                          ('REVOKE CONNECT ON DATABASE "new db" FROM PUBLIC', f'GRANT CONNECT ON DATABASE "new db" TO {role}'),
                          (f"ALTER ROLE {role} PASSWORD NULL", f"ALTER ROLE {role} PASSWORD 'a \\$$ü'")):
        admin(forbid)
        is_refused()
        is_refused(password="md5")  # PgBouncer's stand-in for a missing password
        admin(allow)
        assert log_in()
    admin(f"ALTER ROLE {role} PASSWORD 'another'")
    is_refused()
    assert log_in(password="another")
    password = node.env["POSTGRES_SUPERUSER_PASSWORD"]
    is_refused(user="postgres", password=password)
    is_refused(user="fluxpgd", dbname="pgbouncer")
    is_refused(password="another", dbname="fluxpg_logins")
    for typed, code in ((password, 0), ("wrong", 2)):
        assert node.exec("psql", f"host=127.0.0.1 port=6432 user=postgres password={typed}", "-c", "SELECT", check=False).returncode == code
    only_pools_reach_the_socket(node)


def only_pools_reach_the_socket(node):
    """There `postgres` needs no password."""
    tls = ssl._create_unverified_context()
    tls.set_alpn_protocols(["fluxpg", "fluxpg-pool"])
    with pytest.raises((ssl.SSLError, ConnectionError)), tls.wrap_socket(socket.create_connection((node.address, 8008), 60)) as connection:
        connection.recv(1)
    modes = node.exec("sh", "-c", "cd /run/fluxpg-pool; stat -c '%a %U' .s.PGSQL.1 wait hold ../postgresql/.s.PGSQL.6432").stdout
    assert modes.splitlines() == ["600 postgres", "600 haproxy", "600 postgres", "700 postgres"]
    for port in (5432, 5433, 5434, 6432):
        assert "no password supplied" in node.exec("psql", "-w", f"host=127.0.0.1 port={port} user=postgres", check=False).stderr


@pytest.mark.slow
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


@pytest.mark.slow
def test_cluster_that_uses_the_port_still_starts(make_cluster):
    node = make_cluster(1, env={**APP_VARIABLES, "PRIMARY_PORT": 6432}).wait_healthy()
    assert wait_until("the port leads to the primary", lambda: node.sql("SELECT inet_client_addr()", port=6432, **APP)) == "127.0.0.1"
    assert "Set POOL_PORT" in node.log()

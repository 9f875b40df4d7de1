"""An untrusted client needs TLS at each port, and cannot be a superuser."""
import socket
import ssl
import struct
import time

import pytest

from applications import APP, APP_VARIABLES
from waiting import wait_until
from wire import Refused, Wire

PORTS = (5432, 5433, 5434, 6432)
ASKS_FOR_TLS, ASKS_FOR_GSS = (struct.pack("!II", 8, code) for code in (80877103, 80877104))
LOGIN = struct.pack("!IHH", 33, 3, 0) + b"user\0app\0database\0appdb\0\0"
REFUSAL = "an untrusted client must use TLS: connect with sslmode=require, or add the client's network to TRUSTED_NETWORKS"

together = pytest.mark.xdist_group("untrusted")


def distrust_the_test(cluster):
    """Only afterwards, because the fixtures log in as the superuser."""
    cluster.primary().sql("CREATE ROLE imported SUPERUSER LOGIN PASSWORD 'weak'")
    for node in cluster.nodes:
        node.stop()
    for node in cluster.nodes:
        node.replace(env={"TRUSTED_NETWORKS": f"{cluster.subnet}.3"})
    for node in cluster.nodes:
        wait_until(f"{node} is healthy", lambda: node.ctl("status").returncode == 0)


@pytest.fixture
def nodes(share_cluster):
    return share_cluster(2, distrust_the_test, env=APP_VARIABLES).nodes


def log_in(node, port, **options):
    return Wire(node.address, port, APP["password"], user="app", database="appdb", **options)


def answers(node, port, *packets):
    """The first answer to each packet. The pause makes the node wait for it."""
    with socket.create_connection((node.address, port), 30) as connection:
        return [time.sleep(0.2) or connection.sendall(packet) or connection.recv(1000) for packet in packets]


@together
@pytest.mark.parametrize("port", PORTS)
def test_plain_login_is_refused_with_the_reason(nodes, port):
    for node in nodes:
        for parameters in ({}, {"replication": "true"}, {"replication": "database"}, {"version": (3, 2)}):
            with pytest.raises(Refused, match=f"28000.*{REFUSAL}"):
                log_in(node, port, **parameters)
        refusal, = answers(node, port, LOGIN)
        assert refusal.startswith(b"E"), "the server has asked for a password"
        for mode in ("allow", "prefer", "require"):
            assert node.sql("SELECT true", port=port, **{**APP, "sslmode": mode})


@together
@pytest.mark.parametrize("port", PORTS)
def test_no_request_leads_to_a_plain_login(nodes, port):
    for node in nodes:
        declined, refusal = answers(node, port, ASKS_FOR_GSS, LOGIN)
        assert declined == b"N" and REFUSAL.encode() in refusal
        for packets in ([ASKS_FOR_TLS, LOGIN], [ASKS_FOR_TLS + LOGIN], [ASKS_FOR_GSS + LOGIN], [ASKS_FOR_GSS * 2 + LOGIN]):
            with socket.create_connection((node.address, port), 30) as connection:
                said = b""
                try:
                    for packet in packets:
                        connection.sendall(packet)
                        said += connection.recv(1000)
                    while more := connection.recv(1000):
                        said += more
                except ConnectionError:
                    pass
                assert b"SCRAM" not in said


@together
@pytest.mark.parametrize("port", PORTS)
def test_tls_works_after_a_request_for_gss_and_in_pieces(nodes, port):
    for node in nodes:
        with socket.create_connection((node.address, port), 30) as connection:
            connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            for request, answer in ((ASKS_FOR_GSS, b"N"), (ASKS_FOR_TLS, b"S")):
                for byte in request:
                    time.sleep(0.02)
                    connection.sendall(bytes([byte]))
                assert connection.recv(1) == answer
            with ssl._create_unverified_context().wrap_socket(connection) as encrypted:
                encrypted.sendall(LOGIN)
                assert b"SCRAM" in encrypted.recv(1000)


@together
@pytest.mark.parametrize("port", PORTS)
def test_plain_request_to_cancel_works(nodes, port):
    for node in nodes:
        with log_in(node, port, tls=True) as session:
            session.begin("SELECT pg_sleep(50)")
            sleeps = "SELECT true FROM pg_stat_activity WHERE wait_event = 'PgSleep'"
            wait_until("it sleeps", lambda: any(each.sql(sleeps, **APP) for each in nodes), step=0.1)
            session.cancel()
            with pytest.raises(Refused, match="57014"):
                session.result()


@together
def test_no_superuser_gets_in(nodes):
    for node in nodes:
        for port in (5432, 5433, 5434):
            for password in ("weak", "wrong"):
                with pytest.raises(Refused, match="28000.*cannot log in as a superuser"):
                    Wire(node.address, port, password, user="imported", database="appdb", tls=True)
        node.exec("psql", "postgresql://imported:weak@127.0.0.1:5433/appdb", "-c", "SELECT")


@together
def test_nodes_need_no_tls(nodes):
    for host in ("127.0.0.1", nodes[1].address):
        for port in PORTS:
            address = f"postgresql://app@{host}:{port}/appdb?sslmode=disable"
            wait_until("it gets in", lambda: nodes[0].exec("env", f"PGPASSWORD={APP['password']}", "psql", address, "-c", "SELECT"))


def test_trusted_networks_need_no_tls_but_a_public_gateway_does_at_the_published_port(make_cluster):
    """No test has a public address, so HAProxy is told that the test's own one is Docker's gateway on such a host."""
    node = make_cluster(1, env=APP_VARIABLES).wait_healthy()
    for port in PORTS:
        log_in(node, port).close()
    node.exec("sed", "-i", f"s/${{ANYBODY}}/{node.cluster.gateway}/", "/etc/haproxy/node.cfg")
    node.exec("supervisorctl", "restart", "haproxy")
    for port in (5433, 5434):
        wait_until("a plain login works", lambda: log_in(node, port)).close()
    with pytest.raises(Refused, match=REFUSAL):
        log_in(node, 5432)

"""A pool connects to the primary's node by itself. Both show the cluster's certificate, and HAProxy can still end the session."""
import time

import pytest

from doors import SUPERUSER, outcome
from random_messages import SYNC, bind, execute, parse
from waiting import run, wait_until
from wire import Wire

together = pytest.mark.xdist_group("direct_sessions")
LOG_IN_AS_POOL = """import socket, ssl, struct, sys
context = ssl._create_unverified_context()
context.set_alpn_protocols(["fluxpg", "fluxpg-pooled", "postgresql"])
if sys.argv[2]:
    context.load_cert_chain(*(f"/etc/fluxpg/tls/{sys.argv[2]}.{part}" for part in ("crt", "key")))
with context.wrap_socket(socket.create_connection((sys.argv[1], 8008), 30)) as server:
    print(server.selected_alpn_protocol(), flush=True)
    server.send(struct.pack("!II", 23, 3 << 16) + b"user\\0postgres\\0\\0")
    print(server.recv(1).decode())"""
AUTHORITY = "/run/fluxpg-pool/ca.crt"


def client_of(node, **login):
    return Wire(node.address, 6432, SUPERUSER, user="postgres", **login)


@together
def test_primary_admits_only_a_pool_of_its_cluster(share_cluster):
    def answer_to(certificate):
        return node.exec("python3", "-c", LOG_IN_AS_POOL, primary.address, certificate, check=False).stdout.split()

    cluster = share_cluster()
    primary, node = cluster.primary(), cluster.standbys()[0]
    assert answer_to("postgres") == ["postgresql", "R"]
    assert answer_to("") == answer_to("client") == ["postgresql"]  # the second is from etcd's authority


@together
def test_pool_trusts_only_a_primary_of_its_cluster(share_cluster):
    node = share_cluster().standbys()[0]
    node.exec("cp", "/etc/fluxpg/tls/ca.crt", AUTHORITY)
    with pytest.raises(TimeoutError):
        client_of(node, database="template1", timeout=5)
    wait_until("the pool says why", lambda: "no new session: certificate verify failed" in node.log("pgbouncer"))
    node.exec("cp", "/etc/fluxpg/tls/postgres-ca.crt", AUTHORITY)
    client_of(node, database="template1").close()


@together
def test_messages_of_any_size_pass(share_cluster):
    with client_of(share_cluster().standbys()[0]) as client:
        assert client.sql("SELECT ssl FROM pg_stat_ssl WHERE pid = pg_backend_pid()") == "t"
        for size in [*(edge - less for edge in (4096, 8192, 16384) for less in range(80)), 5_000_000]:
            assert client.sql(f"SELECT '{'x' * size}'") == "x" * size


@together
def test_packet_that_the_pool_reads_may_cross_the_end_of_its_buffer(share_cluster):
    """The pool needs all of a report, and all of a client's Parse."""
    with client_of(share_cluster().standbys()[0], tls=True, timeout=20) as client:
        for size in range(3000, 4200, 50):
            assert len(client.sql(f"SELECT repeat('x', {size}), set_config('app.x', '{size}', false)")) == size
            client.socket.sendall(b"".join(parse("", "SELECT 1".ljust(each)) + bind("", "") + execute("") for each in (size, 900)) + SYNC)
            assert client.result() == [["1"], ["1"]]


@together
def test_control_connection_lasts_as_long_as_its_session(share_cluster):
    def parked():
        return node.exec("cat", "/proc/net/unix").stdout.count("/parked")

    node = share_cluster().standbys()[0]
    with client_of(node) as pinned:
        pinned.sql("LISTEN news")
        before = parked()
        for _ in range(20):
            with client_of(node) as client:
                client.sql("LISTEN news")
        time.sleep(65)  # for a sign of life
        assert 1 < parked() <= before + 1  # the listener, and perhaps a probe of the daemon
        assert pinned.sql("SELECT pg_listening_channels()") == "news"


def test_session_on_a_frozen_primary_ends_when_that_is_replaced(cluster):
    primary = cluster.primary()
    with client_of(cluster.standbys()[0]) as client:
        client.sql("BEGIN")
        run("docker", "pause", primary.container)
        try:
            assert outcome(client.sql, "SELECT 1") == "08006"
        finally:
            run("docker", "unpause", primary.container)

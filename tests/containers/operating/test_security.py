"""A client without a password neither learns a secret nor blocks other clients."""
import base64
import contextlib
import json
import re
import socket
import ssl
import subprocess
import time

import psycopg2
import pytest

from cluster import ROOT
from waiting import run, wait_until
from witnesses import wait_for_write

PUBLIC, WEAK, STRONG = "203.0.113.7", "your-replication-password", "b7720e9d14c83fa6519c"
MARKER = "marker-that-no-stranger-may-read"


def stranger(cluster, function, nodes):
    """Starts a function of stranger.py, and returns the name of its container."""
    return cluster.run_beside(3, "python3", "/stranger.py", function, *(node.address for node in nodes),
                              args=["--ulimit=nofile=20000", f"--volume={ROOT}/tests/containers/stranger.py:/stranger.py:ro"])


def is_running(container):
    return run("docker", "inspect", "-f", "{{.State.Running}}", container).stdout == "true\n"


def result_of(container):
    code, output = run("docker", "wait", container).stdout, run("docker", "logs", container)
    assert code == "0\n", output.stderr
    return output.stdout


def test_weak_secrets_are_refused_on_public_addresses(image, tmp_path):
    def check(address, password, *options):
        return run("docker", "run", "--rm", "--network=none", f"--env=ADVERTISE_ADDRESS={address}", *options,
                   f"--env=POSTGRES_REPLICATION_PASSWORD={password}", "--env=POSTGRES_SUPERUSER_PASSWORD=3fd1c0a8e64b97d25f0e",
                   image, "fluxpgd", "--config", "/etc/fluxpg/fluxpg.yml", "--check-config", check=False)
    for weak in ("a", WEAK, "abcabcabcabcabcabcabcabc"):
        refused = check(PUBLIC, weak)
        assert refused.returncode == 78 and "openssl rand" in refused.stderr and refused.stderr.count("\n") == 1
    assert check(PUBLIC, STRONG).returncode == 0
    assert check("192.168.1.7", WEAK).returncode == 0
    (tmp_path / "PG_VERSION").write_text("17\n")
    assert check(PUBLIC, WEAK, f"--volume={tmp_path}:/var/lib/postgresql/data").returncode == 0, "a node with data must start"


@pytest.mark.xdist_group("one node")
def test_etcd_needs_a_client_certificate(shared_node, tmp_path):
    node = shared_node
    request = b"GET /version HTTP/1.0\r\n\r\n"

    def connect():
        return socket.create_connection((node.address, 2379), 60)

    tls = ssl._create_unverified_context()
    with pytest.raises(ssl.SSLError, match="ALERT_BAD_CERTIFICATE|ALERT_CERTIFICATE_REQUIRED"), tls.wrap_socket(connect()) as connection:
        connection.recv(100)
    with connect() as connection, contextlib.suppress(ConnectionResetError):
        connection.sendall(request)
        assert connection.recv(100) == b""

    settings = node.exec("cat", "/etc/etcd/etcd.yml").stdout
    files = [re.search(rf'{name}: "(.*)"', settings)[1] for name in ("cert-file", "key-file")]
    (tmp_path / "client.pem").write_text(node.exec("cat", *files).stdout)
    tls.load_cert_chain(tmp_path / "client.pem")
    with tls.wrap_socket(connect()) as connection:
        connection.sendall(request)
        assert b"etcdserver" in connection.makefile("rb").read()


@pytest.mark.xdist_group("one node")
def test_strangers_learn_only_whether_a_node_works(shared_node):
    cluster = shared_node.cluster
    wait_until("Patroni answers its own node", lambda: cluster.nodes[0].patroni("/")["role"] == "primary")
    answers = json.loads(result_of(stranger(cluster, "read_patroni", cluster.nodes)))
    assert [status for path, status, _ in answers if path == "/"] == [200, 200]
    assert [body for _, _, body in answers] == [""] * 12


@contextlib.contextmanager
def capture(cluster, file):
    """Records the packets between the containers of this cluster."""
    bridge = "br-" + run("docker", "network", "inspect", "-f", "{{.Id}}", cluster.name).stdout[:12]
    with subprocess.Popen(["tcpdump", "-i", bridge, "-U", "-B", "65536", "-Z", "root", "-w", file, f"not host {cluster.gateway}"]) as dump:
        try:
            wait_until("tcpdump listens", file.exists)
            yield
            assert dump.poll() is None
        finally:
            dump.terminate()


def forms(secret):
    """In base64 a secret has three forms, depending on the length of the text before it."""
    return [secret.encode(), *(base64.b64encode(b"x" * before + secret.encode())[4:-4] for before in range(3))]


def test_nothing_secret_crosses_the_network(make_cluster):
    """Covers the first start, an application without TLS beside each node, a failover and a switchover."""
    cluster = make_cluster(start=False)
    password, file = cluster.env["POSTGRES_SUPERUSER_PASSWORD"], cluster.folder / "packets.pcap"
    with capture(cluster, file):
        cluster.start()
        old = cluster.wait_healthy()
        query = ("psql", f"host=127.0.0.1 port=5433 user=postgres password={password} sslmode=disable", "-Atc", f"SELECT '{MARKER}'")
        for node in cluster.nodes:
            wait_until(f"SQL through {node}", lambda: MARKER in node.exec(*query).stdout)
        old.kill()
        wait_for_write(cluster.primary())
        old.start()
        cluster.wait_streaming()
        cluster.switch_over()
        cluster.wait_streaming()
    packets = file.read_bytes()
    size = len(packets)
    assert size > 1 << 20
    secrets = (password, cluster.env["POSTGRES_REPLICATION_PASSWORD"], MARKER)
    assert [form for secret in secrets for form in forms(secret) if form in packets] == []


def log_in(node, port):
    try:
        return node.sql("SELECT true", port=port, timeout=5)
    except (psycopg2.OperationalError, TimeoutError):  # HAProxy may just have missed an answer of Patroni
        time.sleep(1)
        return node.sql("SELECT true", port=port, timeout=5)


def test_silent_connections_lock_no_client_out(make_cluster):
    cluster = make_cluster(start=False)
    for node in cluster.nodes:
        node.env["TRUSTED_NETWORKS"] = f"{cluster.gateway}/32"
    cluster.start()
    cluster.wait_healthy()
    silent = stranger(cluster, "stay_silent", cluster.nodes)
    wait_until("the connections are open", lambda: run("docker", "logs", silent).stdout.count("all are open") >= 3)
    end = time.monotonic() + 45
    while time.monotonic() < end:
        assert all(log_in(node, port) for node in cluster.nodes for port in (5432, 5433))
        time.sleep(0.5)
    cluster.wait_streaming().kill()
    wait_for_write(cluster.running()[0])
    assert is_running(silent)


def megabytes(node):
    """Returns {(name, process id): memory}."""
    processes = node.exec("sh", "-c", "grep -hE '^(Name|Pid|RssAnon):' /proc/[0-9]*/status", check=False).stdout
    return {(name, pid): int(size) / 1024 for name, pid, size in re.findall(r"Name:\s*(.+)\nPid:\s*(\d+)\nRssAnon:\s*(\d+)", processes)}


@pytest.mark.xdist_group("three nodes")
def test_large_bodies_fill_no_memory(shared_cluster):
    cluster = shared_cluster
    node = cluster.standbys()[0]
    before, samples = megabytes(node), []
    assert {"haproxy", "etcd", "patroni", "fluxpgd"} <= {name for name, _ in before}
    sender = stranger(cluster, "send_large_bodies", [node])
    while not samples or is_running(sender):
        samples.append(megabytes(node))
    result_of(sender)
    assert {process for sample in samples for process in before if sample.get(process, 0) - before[process] >= 10} == set()

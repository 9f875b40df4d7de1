"""A primary that was replaced gives no old value at any of its ports, and one that was not goes on answering."""
import contextlib
import threading
import time

import pytest

from applications import APP, APP_VARIABLES
from cluster import PGDATA
from test_commits import replication_into, send
from waiting import NOT_YET, run, wait_until
from wire import Refused, Wire

PORTS = (5432, 5433, 6432)
ASK_HAPROXY = """
import socket, sys
from fluxpg.contract import HAPROXY_SOCKET
with socket.socket(socket.AF_UNIX) as haproxy:
    haproxy.connect(HAPROXY_SOCKET)
    haproxy.sendall(sys.argv[1].encode() + b"\\n")
    print(haproxy.makefile().read())"""

pytestmark = pytest.mark.xdist_group("replaced primary")


def make_counter(cluster):
    primary = cluster.primary()
    wait_until("the counter is made", lambda: primary.sql("CREATE TABLE counter AS SELECT 0 AS n; SELECT true", **APP))


@pytest.fixture
def cluster(share_cluster):
    made = share_cluster(3, make_counter, env={**APP_VARIABLES, "PRIMARY_ON": "off"})
    made.wait_healthy()
    return made


def log_in(node, port, timeout=60):
    return Wire(node.address, port, APP["password"], user="app", database="appdb", tls=True, timeout=timeout)


def raise_counter(node):
    return node.sql("UPDATE counter SET n = n + 1 RETURNING n", **APP)


@contextlib.contextmanager
def cut_off(node, others):
    """Clients still reach the node."""
    def change(action):
        for chain, side in (("INPUT", "-s"), ("OUTPUT", "-d")):
            run("nsenter", "-t", process, "-n", "iptables", "-w", action, chain, side, addresses, "-j", "DROP")

    process = run("docker", "inspect", "-f", "{{.State.Pid}}", node.container).stdout.strip()
    addresses = ",".join(other.address for other in others)
    change("-A")
    try:
        yield
    finally:
        change("-D")


class Readers:
    """Two clients at each port of a node. One keeps its session for as long as it can, and the other opens one for each read."""

    def __init__(self, node):
        self.acknowledged = 0
        self.answered, self.old = set(), set()
        self._ended = threading.Event()
        self._threads = [threading.Thread(target=self._read, args=(node, port, keeps)) for port in PORTS for keeps in (True, False)]

    def __enter__(self):
        for thread in self._threads:
            thread.start()
        wait_until("all clients read", lambda: len(self.answered) == len(self._threads), step=0.1)
        return self

    def __exit__(self, *_):
        self._ended.set()
        for thread in self._threads:
            thread.join()

    def _read(self, node, port, keeps):
        client = (port, "open" if keeps else "new")
        while not self._ended.wait(0.1):
            # Wire asserts that a server agrees to TLS, which one that stops does not.
            with contextlib.suppress(*NOT_YET, AssertionError), log_in(node, port, timeout=20 if keeps else 2) as session:
                session.prepare("read", "TABLE counter")
                while not self._ended.wait(0.05):
                    least = self.acknowledged
                    for value, in session.execute("read"):
                        (self.old if int(value) < least else self.answered).add(client)
                    if not keeps:
                        break


def read_as_node(node):
    """From an address that has shown a node's certificate, as an application on that node's host does."""
    node.exec("python3", "-c", ASK_HAPROXY, f"set table nodes key {node.address}")
    client = f"PGPASSWORD=$POSTGRES_PASSWORD psql -h {node.address} -U app appdb -c 'TABLE counter'"
    return node.exec("sh", "-c", client, check=False).stderr


@pytest.mark.claim("a replaced primary gives no old value")
def test_primary_that_is_cut_off_gives_no_old_value(cluster):
    old, others = cluster.primary(), cluster.standbys()
    with contextlib.ExitStack() as partition, Readers(old) as readers:
        partition.enter_context(cut_off(old, others))
        readers.acknowledged = raise_counter(cluster.primary(others))
        wait_until("it has become a standby", lambda: old.sql("SELECT pg_is_in_recovery()"))
        with pytest.raises(NOT_YET):
            old.sql("SELECT 1", port=5433, timeout=5, **APP)
        with pytest.raises(Refused, match="57P03.*may have been replaced"), log_in(old, 5432) as session:
            session.sql("TABLE counter")
        old.exec("sh", "-c", f"runuser -u postgres -- /usr/lib/postgresql/$PG_MAJOR/bin/pg_ctl restart -D {PGDATA} -l /dev/null")
        assert "may have been replaced" in read_as_node(old)
    assert readers.old == set()
    wait_until("it answers as a standby", lambda: old.sql("TABLE counter", **APP) == readers.acknowledged)


def test_primary_that_wakes_up_gives_no_old_value(cluster):
    """The statements lie in its sockets when it wakes up."""
    old, others = cluster.primary(), cluster.standbys()
    with contextlib.ExitStack() as at_end:
        sessions = [at_end.enter_context(log_in(old, port)) for port in PORTS]
        assert all(session.sql("TABLE counter") for session in sessions)
        run("docker", "pause", old.container)
        try:
            latest = raise_counter(cluster.primary(others))
            for session in sessions:
                session.begin("TABLE counter")
        finally:
            run("docker", "unpause", old.container)
        for session in sessions:
            with contextlib.suppress(OSError):
                assert session.result() == [[str(latest)]]


def reads_at_all_ports(node):
    return all(node.sql("SELECT count(*) FROM counter", port=port, **APP) == 1 for port in PORTS)


def test_primary_answers_while_its_standbys_confirm_nothing(cluster):
    primary, standbys = cluster.primary(), cluster.standbys()
    receivers = {node: node.sql("SELECT pid FROM pg_stat_wal_receiver") for node in standbys}
    with contextlib.ExitStack() as at_end:
        for node, receiver in receivers.items():
            send(node, "STOP", receiver)
            at_end.callback(send, node, "CONT", receiver)
        primary.sql("SELECT pg_sleep(1)")  # its lease ends
        assert reads_at_all_ports(primary)
    with contextlib.ExitStack() as at_end:
        for node in standbys:
            replication_into(node, works=False)
            at_end.callback(replication_into, node, works=True)
        primary.sql("SELECT pg_sleep(1)")
        assert reads_at_all_ports(primary)
        assert primary.sql("SHOW synchronous_standby_names") != ""


def test_primary_answers_while_it_cannot_write_its_lease(cluster):
    """As with a disk that is slow. Its standbys have nothing to confirm."""
    primary = cluster.primary()
    worker = primary.exec("sh", "-c", "grep -l 'fluxpg [l]ease' /proc/[0-9]*/cmdline | cut -d / -f 3").stdout.strip()
    send(primary, "STOP", worker)
    try:
        primary.sql("SELECT pg_sleep(1)")
        assert reads_at_all_ports(primary)
    finally:
        send(primary, "CONT", worker)


def test_reads_need_neither_patroni_nor_the_daemon_while_standbys_stream(cluster):
    primary = cluster.primary()
    programs = primary.exec("sh", "-c", "supervisorctl pid patroni; supervisorctl pid updater").stdout.replace("\n", " ")
    # A single command keeps the time short in which the leader key is not renewed.
    client = "psql -h 127.0.0.1 -U app appdb -Atc 'SELECT pg_sleep(1)' -c 'SELECT count(*) FROM counter'"
    script = f"kill -STOP {programs}; PGPASSWORD=$POSTGRES_PASSWORD {client}; kill -CONT {programs}"
    assert primary.exec("sh", "-c", script).stdout.split() == ["1"]


def test_outdated_check_leads_no_client_to_a_standby(cluster):
    """Without its daemon, as without etcd, HAProxy goes by its checks. Here these say that a standby is the primary."""
    def haproxy(*commands):
        return standby.exec("python3", "-c", ASK_HAPROXY, ";".join(commands)).stdout

    def checks(result):
        return [line.split(",")[1] for line in haproxy("show stat").splitlines() if line.startswith("is_primary,") and result in line]

    primary, standby = cluster.primary(), cluster.standbys()[0]
    standby.exec("supervisorctl", "stop", "updater")
    try:
        wait_until("HAProxy goes by its checks", lambda: "own" in checks("L7STS") and checks("L7OK"))
        assert reads_at_all_ports(standby)
        haproxy(*(f"disable health is_primary/{name}" for name in checks("L7OK")),
                f"set server is_primary/own check-addr {primary.address} port 8008")
        wait_until("its own server passes", lambda: "own" in checks("L7OK"))
        time.sleep(3)  # HAProxy ends the sessions at the real primary
        for port in (5433, 6432):
            with pytest.raises(NOT_YET):
                standby.sql("TABLE counter", port=port, timeout=5, **APP)
    finally:
        standby.kill()
        standby.start()

"""A router drops the connections to the database, and passes new ones. These sessions end. Those of a slow server stay."""
import concurrent.futures
import contextlib
import threading
import time

import psycopg2
import pytest

from applications import APP, APP_VARIABLES, LOCAL_READS, make_table
from waiting import run, wait_until
from wire import Refused, Wire

OUTSIDE = 5
HOLDERS = "SELECT count(*) FROM pg_locks WHERE locktype = 'advisory' AND objid = %s"
DROPPED, SPARED, SLOW = 1, 2, 3  # advisory locks
# The nodes take 15 s. The kernel alone takes 15 minutes.
PATIENCE = 40


def start_proxy(cluster):
    """Returns the container of `fluxpgctl proxy`."""
    authority = cluster.folder / "ca.crt"
    authority.write_text(cluster.primary().ctl("ca").stdout)
    hosts = ",".join(node.address for node in cluster.nodes)
    container = cluster.run_beside(OUTSIDE, "fluxpgctl", "proxy", "--connect", hosts, "--ca", "/ca.crt", "--listen", "0.0.0.0:15432",
                                   args=[f"--volume={authority}:/ca.crt:ro"])
    wait_until("it listens", lambda: "connect to postgresql://" in run("docker", "logs", container).stdout, timeout=60)
    return container


def ways_to_primary(cluster):
    standby = cluster.standbys()[0]
    return [(standby.address, 5433), (standby.address, 6432), (f"{cluster.subnet}.{OUTSIDE}", 15432)]


def in_network_of(container, *command):
    process = run("docker", "inspect", "-f", "{{.State.Pid}}", container).stdout.strip()
    return run("nsenter", "-t", process, "-n", *command).stdout


def connections_from(container, port, program=""):
    """Returns both ends of each connection to that port of another container, as ADDRESS:PORT. Some may be closing."""
    lines = in_network_of(container, "ss", "-Htnp", f"dport = :{port} and not dst 127.0.0.0/8").splitlines()
    return {tuple(line.split()[3:5]) for line in lines if program in line}


def drop(containers, connections):
    """Only the receiver drops a packet, so that its sender's kernel learns nothing."""
    rules = []
    for ends in connections:
        for sender, receiver in (ends, ends[::-1]):
            address, port = sender.split(":")
            rules.append(f"iptables -w -A INPUT -p tcp -s {address} --sport {port} --dport {receiver.split(':')[1]} -j DROP")
    for container in containers:
        in_network_of(container, "sh", "-ec", "\n".join(rules))


def error_of(session):
    with pytest.raises(Refused) as error:
        session.result()
    return error.value


@pytest.mark.parametrize("reads", [{}, LOCAL_READS], ids=["direct", "routed"])
def test_dropped_connection_ends(make_cluster, reads):
    cluster = make_cluster(env={**APP_VARIABLES, **reads})
    make_table(cluster)
    primary, standby = cluster.primary(), cluster.standbys()[0]
    proxy, ways = start_proxy(cluster), ways_to_primary(cluster)

    def connect(way):
        return at_end.enter_context(Wire(*way, APP["password"], timeout=PATIENCE, user="app", database="appdb"))

    def hold(way, lock):
        session = connect(way)
        session.sql(f"BEGIN; SELECT pg_advisory_xact_lock_shared({lock})")
        return session

    def connections():
        return connections_from(proxy, 5432).union(*(connections_from(node.container, 8008) for node in cluster.nodes))

    with contextlib.ExitStack() as at_end:
        writers = [connect(way) for way in ways]
        for session in writers:
            session.sql("INSERT INTO t VALUES (1)")
        reader = connect((primary.address, 5434))
        assert reader.sql("SELECT pg_is_in_recovery()") == "t"
        # They stand among the others, so that a search that is not exact finds one of them.
        earlier = connections()
        spared = [hold(way, SPARED) for way in ways]
        of_spared = connections() - earlier
        idle = [hold(way, DROPPED) for way in ways]
        answered = [hold(way, DROPPED) for way in ways]
        dropped = connections() - of_spared
        of_pool = connections_from(standby.container, 8008, "pgbouncer") - of_spared

        # The primary sends these answers after the drop.
        with primary.connect(dbname="appdb") as gate:
            gate.sql("SELECT pg_advisory_lock(%s)", [SLOW])
            for session in answered:
                session.begin(f"SELECT pg_advisory_xact_lock_shared({SLOW})")
            wait_until("they wait", lambda: primary.sql(HOLDERS, [SLOW]) == 1 + len(ways), step=0.1)
            drop([proxy, *(node.container for node in cluster.nodes)], dropped)
        began = time.monotonic()
        for session in writers:
            session.begin("INSERT INTO t VALUES (2)")
        reader.begin("SELECT 1")

        errors = [error_of(session) for session in [*writers, reader, *idle, *answered]]
        print(f"all clients have their error after {time.monotonic() - began:.0f} s")
        assert errors[1].state == "08006" and "outcome of the running statement is unknown" in str(errors[1])
        # A connection that is only closed would go on repeating its statement.
        wait_until("the proxy has reset all", lambda: not dropped & connections_from(proxy, 5432), timeout=PATIENCE)
        wait_until("the pool has reset all", lambda: not of_pool & connections_from(standby.container, 8008), timeout=PATIENCE)
        wait_until("the lock is free", lambda: primary.sql(HOLDERS, [DROPPED]) == 0, timeout=PATIENCE, step=0.2)
        for session in spared:
            assert session.sql("SELECT 'spared'") == "spared"
        for way in ways:
            wait_until("a new session writes", lambda: connect(way).sql("INSERT INTO t VALUES (3) RETURNING n"), timeout=PATIENCE)
    assert cluster.wait_healthy() is primary
    cluster.assert_nothing_has_crashed()


class Rows:
    """A file for COPY that goes on until `enough` is set."""

    def __init__(self, enough):
        self.enough, self.count, self.read_at = enough, 0, time.monotonic()

    def read(self, _):
        if self.enough.is_set():
            return ""
        self.count += 1
        self.read_at = time.monotonic()
        return "x" * 8000 + "\n"


def test_slow_server_keeps_its_client(make_cluster):
    """A COPY waits for a lock, so all buffers on its way are full."""
    cluster = make_cluster(env=APP_VARIABLES)
    make_table(cluster)
    start_proxy(cluster)
    primary, ways, enough = cluster.primary(), ways_to_primary(cluster), threading.Event()
    primary.sql(f"CREATE TABLE copied (line text, waited text DEFAULT pg_advisory_xact_lock_shared({SLOW}))", **APP)
    files = [Rows(enough) for _ in ways]

    def copy(way, rows):
        with contextlib.closing(psycopg2.connect(host=way[0], port=way[1], **{**APP, "sslmode": "prefer"})) as session:
            session.cursor().copy_expert("COPY copied (line) FROM STDIN", rows)
            session.commit()

    def have_stalled():
        # The kernel then asks for room less often than every 20 s.
        return all(time.monotonic() - rows.read_at > 60 for rows in files)

    with concurrent.futures.ThreadPoolExecutor() as threads, primary.connect(dbname="appdb") as gate:
        gate.sql("SELECT pg_advisory_lock(%s)", [SLOW])
        copies = [threads.submit(copy, way, rows) for way, rows in zip(ways, files)]
        try:
            wait_until("all have stalled for a minute", have_stalled)
        finally:
            enough.set()
    for each in copies:
        each.result()
    assert primary.sql("SELECT count(*) FROM copied", **APP) == sum(rows.count for rows in files)

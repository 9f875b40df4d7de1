"""The transactions of a vanished host end, whatever they were doing. Those of a slow reader stay."""
import contextlib
import subprocess
import time

from applications import APP, APP_VARIABLES, make_table
from waiting import run, wait_until
from wire import Wire

ENDLESS = "SELECT repeat('x', 1000), generate_series(1, 100000000)"
HABITS = ("SELECT", "SELECT pg_sleep(10)", "SELECT pg_sleep(3600)", ENDLESS)
HOLDERS = "SELECT count(*) FROM pg_locks WHERE locktype = 'advisory' AND objid = %s"


def vanish(container):
    process = run("docker", "inspect", "-f", "{{.State.Pid}}", container).stdout.strip()
    for chain in ("INPUT", "OUTPUT"):
        run("nsenter", "-t", process, "-n", "iptables", "-A", chain, "-j", "DROP")


def test_vanished_host_holds_no_lock(make_cluster):
    """A node vanishes, and so does an application that is connected to the primary's own ports."""
    cluster = make_cluster(env=APP_VARIABLES)
    make_table(cluster)
    primary, (lost, other) = cluster.primary(), cluster.standbys()
    application = cluster.run_beside(3, "sleep", "900", args=[f"--env=PGPASSWORD={APP['password']}"])

    def hold(node, port, lock, statement):
        session = Wire(node.address, port, APP["password"], user="app", database="appdb")
        at_end.callback(session.socket.close)
        session.sql(f"BEGIN; SELECT pg_advisory_xact_lock_shared({lock})")
        session.begin(statement)

    with contextlib.ExitStack() as at_end:
        slow = [(other, 5433), (other, 6432), (primary, 5432), (primary, 6432)]
        for node, port in slow:
            hold(node, port, 1, ENDLESS)
        hold(lost, 5433, 2, ENDLESS)
        time.sleep(30)  # the kernel now asks these readers less often than every 20 s
        for port in (5432, 5433, 6432):
            client = subprocess.Popen(["docker", "exec", application, "psql", f"host={primary.address} port={port} user=app dbname=appdb",
                                       "-c", "BEGIN; SELECT pg_advisory_xact_lock_shared(2)", "-c", HABITS[1], "-c", HABITS[2]])
            at_end.callback(client.wait)
            at_end.callback(client.kill)
        for port in (5433, 6432):
            for statement in HABITS:
                hold(lost, port, 2, statement)
        wait_until("all hold the lock", lambda: primary.sql(HOLDERS, [2]) == 4 + 2 * len(HABITS), step=0.1)
        vanish(lost.container)
        vanish(application)
        wait_until("the lock is free", lambda: primary.sql(HOLDERS, [2]) == 0, timeout=60, step=0.2)  # the kernel takes 15 minutes
        assert primary.sql(HOLDERS, [1]) == len(slow)

"""What the tests of a cluster's health share."""
import contextlib
import time

from waiting import run, wait_until


def wait_for_problem(node, words):
    """Returns the first status that has a problem with these words."""
    def status_with_problem():
        status = node.status()
        return any(words in problem for problem in status["problems"]) and status
    status = wait_until(f"{node} says '{words}'", status_with_problem)
    assert status["health"] != "healthy"
    return status


def passes_health_check(node):
    return node.exec("healthy", check=False).returncode == 0


def timeline(primary):
    return primary.sql("SELECT left(pg_walfile_name(pg_current_wal_lsn()), 8)")


def wal_rests(primary, seconds):
    before = primary.sql("SELECT pg_current_wal_insert_lsn()")
    time.sleep(seconds)
    return primary.sql("SELECT pg_current_wal_insert_lsn()") == before


@contextlib.contextmanager
def narrow_link(node, rate):
    """What the node sends beyond this rate queues for up to 150 ms, and is then dropped."""
    tc = ["nsenter", "-t", run("docker", "inspect", "-f", "{{.State.Pid}}", node.container).stdout.strip(), "-n", "tc", "qdisc"]
    run(*tc, "add", "dev", "eth0", "root", "tbf", "rate", rate, "burst", "32kb", "latency", "150ms")
    yield
    run(*tc, "del", "dev", "eth0", "root")

"""A busy primary stays the primary."""
import contextlib
import time

import psycopg2
import pytest

from symptoms import narrow_link, timeline, wait_for_problem

SESSIONS = 40


def copy(primary, megabytes):
    primary.sql("TRUNCATE bulk")
    primary.sql(f"COPY bulk FROM PROGRAM 'yes {'x' * 999} | head -n {megabytes}000'", timeout=600)


def exhausted_connections(primary, observer, end):
    """As the superuser, so that only the sessions of the cluster's own programs are left."""
    with contextlib.ExitStack() as sessions:
        def take_all():
            with pytest.raises(psycopg2.OperationalError, match="reserved for the cluster"):
                for _ in range(SESSIONS + 1):
                    sessions.enter_context(primary.connect())
        take_all()
        wait_for_problem(observer, "max_connections")
        while time.monotonic() < end:
            take_all()
            time.sleep(1)


def lock_waits(primary, observer, end):
    """The writer waits for its table, and every login for the catalog of roles."""
    with primary.connect() as session:
        session.sql("BEGIN; LOCK written_0, pg_authid")
        wait_for_problem(observer, "behind a lock")
        time.sleep(max(0, end - time.monotonic()))


def checkpoints(primary, _, end):
    copy(primary, 50)
    while time.monotonic() < end:
        for statement in ("UPDATE bulk SET line = line", "CHECKPOINT", "VACUUM bulk"):
            primary.sql(statement, timeout=600)


def large_copies(primary, _, end):
    megabytes = min(1000, 10 * round(end - time.monotonic()))
    while time.monotonic() < end:
        copy(primary, megabytes)


def slow_links(primary, _, end):
    with narrow_link(primary, "4mbit"):
        while time.monotonic() < end:
            copy(primary, 3)


@pytest.mark.parametrize("seconds", [150, pytest.param(600, marks=[pytest.mark.weekly, pytest.mark.alone])])
def test_load_causes_no_failover(make_cluster, seconds):
    cluster = make_cluster(env={"POSTGRES_SETTINGS": f"max_connections={SESSIONS}"}, disk="8G")
    primary, observer = cluster.wait_healthy(), cluster.standbys()[0]
    first, writer = timeline(primary), cluster.writer()
    primary.sql("CREATE TABLE bulk (line text)")
    loads = (exhausted_connections, lock_waits, slow_links, checkpoints, large_copies)
    for load in loads:
        load(primary, observer, time.monotonic() + seconds / len(loads))
        writer.wait_for_more()
        assert cluster.primary() is primary and timeline(primary) == first, load.__name__
        assert not any("is sick" in node.log() for node in cluster.nodes), load.__name__
    assert writer.missing(cluster.wait_healthy()) == []

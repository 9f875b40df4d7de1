"""The programs that keep a cluster together get the processor before the sessions of clients."""
import os
import time

import pytest

from applications import APP, APP_VARIABLES, Steady, make_table, steady
from cluster import PGDATA
from computing import all_still_compute, computing, limit_cores
from symptoms import conditions, timeline, wait_for_condition
from waiting import wait_until
from wire import Refused, Wire

LOWEST = 19
NICE_OF = "split_part(split_part(pg_read_file('/proc/' || pid || '/stat', 0, 999, true), ') ', 2), ' ', 17)::int"


def priorities(node, condition):
    return {nice for nice, in node.rows(f"SELECT {NICE_OF} FROM pg_stat_activity WHERE {condition}")} - {None}


@pytest.mark.xdist_group("precedence")
@pytest.mark.parametrize("port", [5432, 5433, 6432])
@pytest.mark.parametrize("name", ["shop", "Patroni", "fluxpgd"])
def test_client_yields_whatever_its_name(shared_node, port, name):
    with shared_node.connect(port=port, application_name=name, **APP) as session:
        assert priorities(shared_node, f"pid = {session.sql('SELECT pg_backend_pid()')}") == {LOWEST}


@pytest.mark.xdist_group("precedence")
def test_parallel_worker_yields(shared_node):
    with shared_node.connect(**APP) as session:
        session.sql("SET debug_parallel_query = on")
        cursor = session.connection.cursor()
        cursor.execute("SELECT pg_sleep(15)")
        of_worker = "leader_pid IS NOT NULL AND wait_event = 'PgSleep'"
        assert wait_until("it runs", lambda: priorities(shared_node, of_worker), step=0.1) == {LOWEST}


@pytest.mark.xdist_group("precedence")
def test_clone_yields(shared_node):
    shared_node.exec("sh", "-c", "timeout 20 pg_basebackup -U postgres -D /tmp/clone -r 32k -c fast -X none > /dev/null 2>&1 &")
    assert wait_until("it runs", lambda: priorities(shared_node, "query ~ '^BASE_BACKUP'"), step=0.1) == {LOWEST}


def test_refused_login_ends_without_yielding(make_cluster):
    node = make_cluster(1, env=APP_VARIABLES).wait_healthy()
    postmaster = node.exec("head", "-1", f"{PGDATA}/postmaster.pid").stdout.strip()

    def signal(name):
        node.exec("sh", "-c", f"kill -{name} {postmaster}")

    def of_ended_children():
        lines = node.exec("sh", "-c", "cat /proc/[0-9]*/stat", check=False).stdout.splitlines()
        return [int(fields[16]) for fields in (line.rsplit(") ", 1)[1].split() for line in lines) if fields[:2] == ["Z", postmaster]]

    # A stopped postmaster leaves its child to be looked at.
    with pytest.raises(Refused, match="28P01"):
        Wire(node.address, 5432, "wrong", tls=True, user="app", database="appdb", before_proof=lambda _: signal("STOP"))
    ended = wait_until("the session has ended", of_ended_children, step=0.1)
    signal("CONT")
    assert max(ended) < LOWEST


def cores(node, process):
    return node.exec("taskset", "--pid", process).stdout.split()[-1]


def test_quota_separates_the_cores_until_it_is_gone(make_cluster):
    node = make_cluster(1).wait_healthy()
    with node.connect() as earlier:
        session = earlier.sql("SELECT pg_backend_pid()")
        programs = [node.exec("supervisorctl", "pid", name).stdout.strip() for name in ("updater", "etcd", "patroni", "haproxy")]
        programs.append(node.sql("SELECT pid FROM pg_stat_activity WHERE backend_type = 'walwriter'"))
        all_cores = cores(node, session)
        limit_cores(node.container, 1)
        wait_until("they are apart", lambda: all(int(cores(node, each), 16) & int(cores(node, session), 16) == 0 for each in programs))
        with node.connect() as later:
            assert cores(node, later.sql("SELECT pg_backend_pid()")) == cores(node, session)
        limit_cores(node.container, len(os.sched_getaffinity(0)))
        wait_until("each has all again", lambda: {cores(node, each) for each in (session, *programs)} == {all_cores})


def test_standby_separates_the_cores_only_for_many_sessions(make_cluster):
    cluster = make_cluster(2, env=APP_VARIABLES)
    primary = cluster.wait_healthy()
    standby, = cluster.standbys()

    def cores_of_etcd(node):
        return cores(node, node.exec("supervisorctl", "pid", "etcd").stdout.strip())

    all_cores = cores_of_etcd(standby)
    for node in (standby, primary):
        limit_cores(node.container, 0.5)
    wait_until("the primary has divided them", lambda: cores_of_etcd(primary) != all_cores)
    time.sleep(3)  # each daemon looks once a second
    assert cores_of_etcd(standby) == all_cores

    with computing(200, host=standby.address, port=5432, **APP) as sessions:
        wait_until("the standby has divided them", lambda: cores_of_etcd(standby) != all_cores)
        cluster.wait_healthy()
        assert all_still_compute(sessions)


def test_busy_primary_stays_until_it_hangs(make_cluster):
    cluster = make_cluster(env={**APP_VARIABLES, "PRIMARY_ON": "off"})
    make_table(cluster)
    primary, others = cluster.primary(), cluster.standbys()
    first = timeline(primary)
    of_cluster = "backend_type ~ 'walsender|checkpointer|walwriter' OR application_name ~ '^(Patroni|fluxpgd)' AND client_addr IS NULL"
    assert max(priorities(primary, of_cluster)) < LOWEST

    limit_cores(primary.container, 0.5)
    with computing(200, host=primary.address, port=5433, **APP) as sessions:
        with steady(Steady(others[0], 5433), Steady(others[0], 6432)) as clients:
            wait_for_condition(others[0], "primary-busy", primary.name)
            time.sleep(20)  # longer than SICK_AFTER, and than a port may take
            assert conditions(others[0], "port-fails") == []
        assert all_still_compute(sessions) and timeline(primary) == first
        assert [error for client in clients for error in client.errors] == []

        primary.exec("sh", "-c", f"kill -STOP $(head -n 1 {PGDATA}/postmaster.pid)")
        cluster.primary(others).sql("CREATE TABLE later (n bigint)")

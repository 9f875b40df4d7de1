"""No acknowledged commit is lost, and none is acknowledged by one disk while standbys are on their way."""
import pytest

from cluster import QUICK
from manual.reader import Reader, blocks
from waiting import run, wait_until
from witnesses import says, voters, wait_for_write

ALONE = "on one disk only"


def receiver_of(node):
    return node.sql("SELECT pid FROM pg_stat_wal_receiver")


def send(node, signal, process):
    node.exec("sh", "-c", f"kill -{signal} {process}")


def replication_into(node, works):
    """Changes the packet filter in the node's own network namespace. Only PostgreSQL is hit, so no node counts as unreachable."""
    postgres = node.exec("id", "-u", "postgres").stdout.strip()
    process = run("docker", "inspect", "-f", "{{.State.Pid}}", node.container).stdout.strip()
    run("nsenter", "-t", process, "-n", "iptables", "-D" if works else "-A", "OUTPUT", "!", "-o", "lo", "-p", "tcp", "--dport", "5432",
        "-m", "owner", "--uid-owner", postgres, "-j", "REJECT", "--reject-with", "tcp-reset")


def first_lines(node):
    return "\n".join(node.ctl("status").stdout.splitlines()[:3])


def test_restarted_standby_keeps_commits_that_it_had_not_replayed(cluster):
    primary, (complete, behind) = cluster.primary(), cluster.standbys()
    primary.sql("CREATE TABLE t (n bigint)")
    primary.exec("patronictl", "edit-config", "--force", "-s", "postgresql.recovery_conf.recovery_min_apply_delay=10min")
    wait_until("replay is delayed", lambda: complete.sql("SHOW recovery_min_apply_delay") == "10min")
    primary.sql("INSERT INTO t VALUES (0)")
    receiver = receiver_of(behind)
    send(behind, "STOP", receiver)
    primary.sql("INSERT INTO t SELECT generate_series(1, 700000)")
    cluster.kill(primary, complete)
    send(behind, "CONT", receiver)
    complete.start()
    new = cluster.primary()
    # A standby follows a new timeline only after its replay, and the new primary waits for that standby.
    new.exec("patronictl", "edit-config", "--force", "-s", "postgresql.recovery_conf.recovery_min_apply_delay=0")
    assert new.sql("SELECT count(*) FROM t") == 700001


@pytest.mark.claim("a primary without standbys")
def test_new_primary_waits_for_standbys_then_says_that_it_is_alone(make_cluster):
    cluster = make_cluster(settings=QUICK, env={"STANDBY_WAIT": "30s"})
    old, standbys = cluster.wait_healthy(), cluster.standbys()
    old.sql("CREATE TABLE t (n bigint)")
    send(old, "STOP", "$(supervisorctl pid patroni)")  # it must not see its standbys go
    for node in standbys:
        replication_into(node, works=False)
    old.kill()
    new = cluster.primary()
    promoted_at = new.sql("SELECT modification FROM pg_ls_waldir() WHERE name LIKE '%.history' ORDER BY name DESC")

    new.sql("INSERT INTO t VALUES (1)")
    assert (new.sql("SELECT now()") - promoted_at).total_seconds() >= 30, "a commit was acknowledged by one disk too early"
    for node in standbys:
        wait_until(f"{node} warns", lambda: ALONE in first_lines(node))
    for node in standbys:
        replication_into(node, works=True)
    cluster.wait_streaming()
    wait_until("the warning ends", lambda: ALONE not in first_lines(new))


def test_restarted_primary_waits_for_standbys(cluster):
    primary, standbys = cluster.primary(), cluster.standbys()
    primary.sql("CREATE TABLE t (n bigint)")
    started = primary.sql("SELECT pg_postmaster_start_time()")
    for node in standbys:
        replication_into(node, works=False)
    send(primary, "KILL", "$(head -n 1 /var/lib/postgresql/data/postmaster.pid)")
    wait_until("PostgreSQL has restarted", lambda: primary.sql("SELECT pg_postmaster_start_time()") > started and primary.is_primary())
    with pytest.raises(TimeoutError):
        primary.sql("INSERT INTO t VALUES (1)", timeout=45)
    replication_into(standbys[0], works=True)
    primary.sql("INSERT INTO t VALUES (2)")


def test_commits_wait_until_the_last_standby_is_given_up(make_cluster):
    cluster = make_cluster(settings=QUICK)
    primary, (dead, last) = cluster.wait_healthy(), cluster.standbys()
    primary.sql("CREATE TABLE t (n bigint)")
    dead.kill()
    cluster.list([primary, last], instances=3)
    wait_until("the dead voter is evicted", lambda: len(voters(primary)) == 2, step=3)
    replication_into(last, works=False)
    with pytest.raises(TimeoutError):
        primary.sql("INSERT INTO t VALUES (1)", timeout=75)
    assert says(primary, f"It commits alone when {last.name} is gone for good or resigns, or at")
    last.kill()
    give_up, = blocks("tasks/recover", "A silent node will not return", {"198.18.0.13": last.address})
    Reader().in_node(primary, give_up)
    wait_for_write(primary)
    assert primary.sql("SELECT count(*) FROM t") == 1


def test_strict_primary_never_commits_alone(make_cluster):
    cluster = make_cluster(env={"SYNCHRONOUS": "strict", "POSTGRES_USER": "app", "POSTGRES_PASSWORD": "of-the-application"})
    primary, standbys = cluster.wait_healthy(), cluster.standbys()
    primary.sql("CREATE TABLE t (n bigint)")
    for node in standbys:
        replication_into(node, works=False)
    with pytest.raises(TimeoutError):
        primary.sql("INSERT INTO t VALUES (1)", timeout=60)
    assert "wait" in first_lines(primary) and ALONE not in first_lines(primary)
    replication_into(standbys[0], works=True)
    primary.sql("INSERT INTO t VALUES (2)")


@pytest.mark.parametrize("synchronous", ["quorum", "strict"])
def test_single_node_waits_for_no_standby(make_cluster, synchronous):
    cluster = make_cluster(1, env={"SYNCHRONOUS": synchronous, "EXPECTED_NODES": "1"})
    node = cluster.wait_healthy()
    node.sql("CREATE TABLE t (n bigint)")
    node.stop()
    node.start()
    assert cluster.primary().sql("SHOW synchronous_standby_names") == ""
    node.sql("INSERT INTO t VALUES (1)")


def test_primary_with_a_hung_patroni_loses_no_commit(cluster):
    old, standbys = cluster.primary(), cluster.standbys()
    writer = cluster.writer([old], port=5432, pause=0.005)
    send(old, "STOP", "$(supervisorctl pid patroni)")
    new = cluster.wait_streaming(standbys)
    writer.stop()
    assert writer.missing(new) == []

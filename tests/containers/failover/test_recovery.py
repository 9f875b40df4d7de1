"""The database outlives etcd's majority and etcd's data."""
import time

import pytest

from cluster import QUICK
from manual.reader import Reader, blocks
from waiting import run, wait_until
from witnesses import members, names, pid, says, voters, wait_for_all_rows, wait_for_write

SYSTEM_ID = "SELECT system_identifier FROM pg_control_system()"
ROWS = "SELECT count(*) FROM witness"


def recover(survivor, lost):
    wait_until("status names the lost majority", lambda: survivor.ctl("status").returncode == 2)
    wait_until("status names the lost voters",
               lambda: {voter["address"] for voter in survivor.status()["majority_loss"]["lost"]} == {node.address for node in lost})
    assert "coming back" in survivor.status()["majority_loss"]["cure"]
    wait_until("the evidence names PostgreSQL's timeline",
               lambda: any((each["postgres"] or {}).get("timeline") for each in survivor.ctl_json("recover")["majority_loss"]["survivors"]))
    app = survivor.env["APP_NAME"]
    consent = [word for node in lost for word in ("--although-they-may-live", node.address)]
    assert survivor.ctl("recover", "--app", app).returncode == 1
    assert survivor.ctl("recover", "--app", "another", *consent).returncode == 1
    done = survivor.ctl("recover", "--app", app, *consent)
    assert done.returncode == 0, done


def commit_alone_and_die(primary, standby):
    process = run("docker", "inspect", "--format={{.State.Pid}}", standby.container).stdout.strip()
    rule = ("INPUT", "-s", primary.address, "-p", "tcp", "--sport", 5432, "-j", "DROP")
    wait_for_write(primary)
    run("nsenter", "-t", process, "-n", "iptables", "-A", *rule)
    primary.rows("SET synchronous_commit = local; CREATE TABLE only_here AS SELECT 'kept' AS word; SELECT 1")
    primary.kill()
    run("nsenter", "-t", process, "-n", "iptables", "-D", *rule)


def read_kept_database(node, query):
    """As the manual says."""
    folder, = node.folder.glob("postgres/pgsql_tmp.set-aside/own-commits/*")
    start, end = blocks("tasks/recover", "A database with commits of its own", {"TIME": folder.name})
    reader = Reader()
    reader.in_node(node, start)
    answer = node.exec("psql", "-U", "postgres", "-p", "5555", "-Atc", query).stdout.strip()
    reader.in_node(node, end)
    reader.finish()
    return answer


@pytest.mark.claim("a lost majority")
def test_lost_majority_is_recovered_and_rejoins(cluster):
    """The survivor is a standby of a second primary, so the nodes that return have different timelines."""
    earlier = cluster.writer()
    wait_for_all_rows(earlier, cluster.nodes)
    lost = [cluster.primary()]
    old_id = lost[0].status()["cluster_id"]
    lost[0].kill()
    lost.append(cluster.primary())
    survivor, = cluster.standbys()
    commit_alone_and_die(lost[1], survivor)
    recover(survivor, lost)
    wait_for_write(survivor)
    assert earlier.missing(survivor) == []
    later = cluster.writer([survivor])
    new_id = survivor.status()["cluster_id"]
    assert new_id != old_id
    assert list(members(survivor).values()) == [survivor.name]

    # Together they are the old majority, and wait for an operator. A node that returns ten seconds earlier joins.
    cluster.start(*lost)
    for node in lost:
        wait_until(f"{node} waits for an operator, or joins",
                   lambda: says(node, "recover --rejoin") or any(node.folder.glob("etcd/data.set-aside-*")))
    for node in lost:
        wait_until(f"{node} gives up the old cluster",
                   lambda: any(node.folder.glob("etcd/data.set-aside-*")) or node.exec("fluxpgctl", "recover", "--rejoin"))
    wait_until("three voters", lambda: voters(survivor) == names(cluster.nodes), step=3)
    wait_until("status names the database with commits of its own",
               lambda: {one["node"] for one in survivor.status()["conditions"] if one["code"] == "own-commits-kept"} == {lost[1].name})
    cluster.wait_healthy()
    for node in lost:
        assert node.status()["cluster_id"] == new_id
        assert any(node.folder.glob("etcd/data.set-aside-*cluster-given-up*"))
    wait_for_all_rows(earlier, lost)
    wait_for_all_rows(later, lost)
    assert read_kept_database(lost[1], "SELECT word FROM only_here") == "kept"


def test_newest_copy_leads_after_all_lose_etcd(cluster):
    primary, standbys = cluster.primary(), cluster.standbys()
    system_id = primary.sql(SYSTEM_ID)
    primary.sql("CREATE TABLE witness (word text)")
    standbys[0].kill()
    primary.sql("INSERT INTO witness VALUES ('two nodes have this')")
    primary.exec("supervisorctl", "signal", "STOP", "patroni")  # it would soon make the primary read-only
    standbys[1].kill()
    primary.sql("SET synchronous_commit = local; INSERT INTO witness VALUES ('the primary alone has this')")
    for node in cluster.nodes:
        node.wipe("etcd")

    cluster.start(*standbys)
    wait_until("the two wait for the silent node", lambda: says(standbys[0], "is listed and silent"))
    time.sleep(20)
    assert [pid(node, "patroni") for node in standbys] == [0, 0]
    primary.start()
    assert cluster.wait_healthy() is primary
    primary.sql("INSERT INTO witness VALUES ('written afterwards')")
    for node in cluster.nodes:
        wait_until(f"{node} has all rows", lambda: node.sql(ROWS) == 3)
        assert node.sql(SYSTEM_ID) == system_id
    wait_until("three voters", lambda: voters(primary) == names(cluster.nodes))


def test_node_of_a_lost_etcd_cluster_joins_its_successor(make_cluster):
    cluster = make_cluster(settings=QUICK)
    cluster.wait_healthy()
    writer = cluster.writer()
    absent = cluster.standbys()[0]
    absent.kill()
    others = cluster.running()
    cluster.list(others, instances=3)
    wait_until("the dead voter is evicted", lambda: voters(others[0]) == names(others), step=3)
    cluster.kill()
    for node in others:
        node.wipe("etcd")
    others.append(cluster.add())
    cluster.list(others)
    cluster.start(*others)
    cluster.wait_healthy()
    absent.start()
    wait_until("the node reports its old data", lambda: says(absent, "of another etcd cluster"))
    cluster.list(cluster.nodes)
    cluster.wait_streaming()
    wait_for_all_rows(writer, cluster.nodes)

"""Most nodes lose their disks. The cluster and its backups go on."""
import time

import pytest

from cluster import QUICK
from stores import archive, folder_store, moment, numbers, restored, start_with_backup, wait_for_status
from waiting import wait_until
from witnesses import says, wait_for_all_rows


def wipe(cluster, nodes):
    cluster.kill(*nodes)
    for node in nodes:
        node.wipe()
    cluster.start(*nodes)


def wait_for_recovery(survivor):
    wait_until("the survivor recovers", lambda: any(survivor.folder.glob("etcd/data.set-aside-*recovered-automatically*")))


def small_app(make_cluster, instances, **env):
    """Only the specification tells the number of nodes."""
    cluster = make_cluster(instances, start=False, settings=QUICK, env={"EXPECTED_NODES": None, **env})
    cluster.list(cluster.nodes, instances=instances)
    return cluster


@pytest.mark.claim("a majority that returns empty")
def test_primary_replaces_wiped_standbys(make_cluster):
    cluster = make_cluster(start=False, settings=QUICK)
    folder_store(cluster)
    start_with_backup(cluster)
    primary = cluster.wait_healthy()
    writer = cluster.writer()
    wipe(cluster, cluster.standbys())
    wait_for_recovery(primary)
    writer.wait_for_more()
    cluster.wait_healthy()
    wait_for_all_rows(writer, cluster.nodes)
    assert "pages are right" in primary.exec("fluxpgctl", "backup", "check", "--restore").stdout


def voter_and_learner(cluster):
    cluster.wait_healthy()
    learner = wait_until("there is a learner", lambda: next(
        (node for node in cluster.nodes if '"complete": true' in (node.folder / "etcd/fluxpg/state.json").read_text()), None))
    return next(node for node in cluster.nodes if node is not learner), learner


def test_learner_replaces_wiped_voter_of_two_instances(make_cluster):
    cluster = small_app(make_cluster, 2)
    cluster.start()
    voter, learner = voter_and_learner(cluster)
    writer = cluster.writer()
    wipe(cluster, [voter])
    wait_for_recovery(learner)
    writer.wait_for_more()
    cluster.wait_healthy()
    wait_for_all_rows(writer, cluster.nodes)


def test_backups_go_on_beside_a_lost_timeline(make_cluster):
    """The survivor misses a promotion, whose timeline is in the store."""
    cluster = small_app(make_cluster, 2, RECOVERY="manual")
    folder_store(cluster)
    start_with_backup(cluster).sql("INSERT INTO t VALUES (1)")
    lost, survivor = voter_and_learner(cluster)
    survivor.kill()
    lost.exec("supervisorctl", "restart", "patroni")
    cluster.primary().sql("SET synchronous_commit = local; INSERT INTO t VALUES (2)")
    time.sleep(1)
    before_the_loss = moment(lost)
    used = archive(lost)[:8]
    wipe(cluster, [lost])
    survivor.start()
    wait_until("the survivor waits for an operator", lambda: says(survivor, "RECOVERY=manual"))
    wait_until("it is recovered", lambda: survivor.exec("fluxpgctl", "recover", "--app", "shop"), step=3)
    cluster.wait_healthy().sql("INSERT INTO t VALUES (3)")
    assert archive(survivor)[:8] > used
    wait_for_status(survivor, "would lose the last")
    assert numbers(restored(cluster)) == [1, 3]
    assert numbers(restored(cluster, before_the_loss)) == [1, 2]

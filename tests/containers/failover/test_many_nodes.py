"""A cluster with more nodes than voters. FLUXPG_MANY_NODES sets their number, which is at least 4."""
import os

import pytest

from cluster import QUICK
from symptoms import conditions
from waiting import wait_until

pytestmark = pytest.mark.alone
NODES = int(os.environ.get("FLUXPG_MANY_NODES", 12))
SMALL = {"POSTGRES_SETTINGS": "shared_buffers=32MB"}


def voters(node):
    return {member["name"] for member in node.status()["members"] if member["etcd"]["role"] == "voter"}


def wait_until_all_stream(cluster):
    """Unlike Cluster.wait_streaming(), this accepts standbys outside the synchronous set. Returns the primary."""
    primary = cluster.primary()
    standbys = {node.name for node in cluster.running() if node is not primary}
    query = "SELECT application_name FROM pg_stat_replication WHERE state = 'streaming'"
    wait_until(f"{len(standbys)} standbys stream", lambda: {name for name, in primary.rows(query)} >= standbys, step=2)
    return primary


def wait_until_all_are_healthy(cluster):
    primary = wait_until_all_stream(cluster)
    for node in cluster.running():
        wait_until(f"{node} says healthy", lambda: node.ctl("status").returncode == 0, step=2)
    return primary


def add_node(cluster, instances=NODES):
    node = cluster.add()
    cluster.list([*cluster.running(), node], instances)
    node.start()
    wait_until_all_stream(cluster)


def test_many_nodes_replace_a_member_and_fail_over(make_cluster):
    cluster = make_cluster(env=SMALL, settings=QUICK)
    assert cluster.wait_healthy().sql("SHOW max_replication_slots") == "300", "so growing needs no restart"
    writer = cluster.writer(pause=0.5)
    while len(cluster.running()) < NODES:
        add_node(cluster)
    primary = wait_until_all_are_healthy(cluster)
    assert conditions(primary, "setting-too-low") == []

    seats = voters(primary)
    gone = next(node for node in cluster.standbys() if node.name in seats)
    gone.wipe()
    add_node(cluster)
    wait_until(f"another node has the seat of {gone}", lambda: gone.name not in (now := voters(primary)) and len(now) >= len(seats))
    old = wait_until_all_are_healthy(cluster)

    old.kill()
    primary = wait_until_all_stream(cluster)
    writer.wait_for_more()
    for node in cluster.running():
        for port in (5433, 6432):
            wait_until(f"port {port} of {node} leads to the primary", lambda: node.sql("SELECT NOT pg_is_in_recovery()", port=port))
    assert writer.missing(primary) == []
    old.start()
    wait_until_all_are_healthy(cluster)


def test_cluster_with_the_slots_of_an_older_release_gets_more(make_cluster):
    cluster = make_cluster(settings=QUICK)
    primary = cluster.wait_healthy()

    def all_have(slots):
        return all(node.sql("SHOW max_replication_slots") == slots for node in cluster.nodes)

    primary.exec("patronictl", "edit-config", "--force", "-q", "-p", "max_replication_slots=null")
    wait_until("all know of the change", lambda: all(node.patroni().get("pending_restart") for node in cluster.nodes))
    assert primary.ctl("restart", "--pending").returncode == 0
    assert all_have("10")
    cluster.list(cluster.nodes, instances=6)
    wait_until("status warns", lambda: "need at least 12" in "".join(conditions(primary, "setting-too-low")))
    add_node(cluster, instances=6)  # commits now need two standbys, so none could restart without a third
    wait_until("all have restarted with more slots", lambda: all_have("300"))
    wait_until("the warning has ended", lambda: not conditions(primary, "setting-too-low"))

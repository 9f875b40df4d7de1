"""PostgreSQL follows when etcd's members change."""
from cluster import QUICK
from waiting import wait_until
from witnesses import members, names, pid, removals, voters, wait_for_all_rows


def test_dead_node_is_replaced_with_default_settings(cluster):
    *living, dead = cluster.nodes
    writer = cluster.writer()
    dead.kill()
    cluster.list(living, instances=3)
    wait_until("the dead voter is evicted", lambda: voters(living[0]) == names(living), step=3)
    cluster.add().start()
    cluster.list(cluster.running())
    wait_until("the new node is a voter", lambda: voters(living[0]) == names(cluster.running()), step=3)
    cluster.wait_healthy()
    writer.wait_for_more()
    wait_for_all_rows(writer, cluster.running())
    assert len(removals(living[0])) == 1


def test_waiting_node_replaces_dead_voter_of_five(make_cluster):
    def five_voters():
        found = voters(witness)
        return len(found) == len(members(witness)) == 5 and found <= names(cluster.running()) and found
    cluster = make_cluster(settings=QUICK)
    dead, witness = cluster.wait_healthy(), cluster.standbys()[0]
    writer = cluster.writer()
    cluster.start(*(cluster.add() for _ in range(4)))
    cluster.list(cluster.nodes)
    before = wait_until("five voters and no learner", five_voters, step=3)
    cluster.wait_healthy()
    waiting = [node for node in cluster.nodes if node.name not in before]
    for node in waiting:
        assert pid(node, "etcd") == 0
        wait_until(f"{node} names the reason", lambda: "one of the 5 voter slots to become free" in node.ctl("status").stdout)
    dead.kill()
    cluster.list(cluster.running(), instances=7)
    after = wait_until("five live voters and no learner", five_voters, step=3)
    assert before - after == {dead.name}
    assert after - before < names(waiting)
    cluster.wait_streaming()
    writer.wait_for_more()
    wait_for_all_rows(writer, cluster.running())

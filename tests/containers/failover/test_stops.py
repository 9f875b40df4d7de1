"""Planned stops, killed processes, and a primary that leaves."""
from waiting import run, wait_until
from witnesses import members, names, pid, removals, rule_out_expiry, voters, wait_for_all_rows


def test_nodes_can_be_stopped_one_by_one(cluster):
    """The primary must hand over its key, because the key does not expire."""
    witness = cluster.nodes[0]
    before = members(witness)
    rule_out_expiry(cluster)
    writer = cluster.writer()
    for node in [*cluster.standbys(), cluster.primary()]:
        node.stop()
        writer.wait_for_more()
        node.start()
        cluster.wait_healthy()
    wait_for_all_rows(writer, cluster.nodes)
    assert members(witness) == before
    assert removals(witness) == []


def test_all_nodes_can_be_stopped_at_once(cluster):
    before = members(cluster.nodes[0])
    writer = cluster.writer()
    run("docker", "stop", "-t", 100, *(node.container for node in cluster.nodes))
    cluster.start()
    writer.wait_for_more()
    cluster.wait_healthy()
    wait_for_all_rows(writer, cluster.nodes)
    assert members(cluster.nodes[0]) == before


def test_switchover_does_not_wait_for_a_session_that_ignores_signals(cluster):
    old = cluster.primary()
    writer = cluster.writer()
    with old.connect() as session:
        old.exec("sh", "-c", f"kill -STOP {session.sql('SELECT pg_backend_pid()')}")
        assert cluster.switch_over() is not old
        writer.wait_for_more()
        cluster.wait_healthy()
    wait_for_all_rows(writer, cluster.nodes)


def test_programs_restart_and_the_daemon_spares_the_others(cluster):
    def kill(program):
        old = pid(node, program)
        node.exec("supervisorctl", "signal", "KILL", program)
        wait_until(f"{program} runs again", lambda: pid(node, program) not in (0, old))
        cluster.wait_healthy()
    node = cluster.nodes[0]
    before = pid(node, "etcd"), pid(node, "patroni")
    node.exec("supervisorctl", "restart", "updater")
    cluster.wait_healthy()
    kill("updater")
    assert (pid(node, "etcd"), pid(node, "patroni")) == before
    kill("patroni")
    kill("etcd")


def test_primary_leaves_and_returns(cluster):
    old, witness = cluster.primary(), cluster.standbys()[0]
    writer = cluster.writer()
    old.exec("fluxpgctl", "leave")
    assert old.name not in members(witness).values()
    wait_until("its programs are stopped", lambda: pid(old, "patroni") == pid(old, "etcd") == 0)
    writer.wait_for_more()
    old.stop()
    old.start()
    wait_until("it has left, also after a restart", lambda: (old.status().get("leave") or {}).get("state") == "left")
    assert pid(old, "patroni") == pid(old, "etcd") == 0
    old.exec("fluxpgctl", "leave", "--cancel")
    wait_until("it is a voter again", lambda: voters(witness) == names(cluster.nodes))
    cluster.wait_healthy()
    wait_for_all_rows(writer, cluster.nodes)

"""The ports of new nodes and of those of 0.3.0 work while the primary moves between them."""
import time

from applications import APP, APP_VARIABLES, LOCAL_READS, Steady, make_table, pgbench, steady, visiting
from releases import RELEASE_0_3, needs, released_image
from waiting import PATIENCE, wait_until
from wire import Wire
from witnesses import wait_for_write


def client_with_state(node):
    client = Wire(node.address, 6432, APP["password"], user="app", database="appdb", timeout=PATIENCE)
    client.sql("""SET search_path = "Ab", public; SET statement_timeout = '7s'""")
    client.prepare("state", "SELECT current_setting('search_path'), current_setting('statement_timeout')")
    return client


@needs(RELEASE_0_3)
def test_switchovers_cost_no_error_while_nodes_are_replaced(make_cluster, image):
    """Twenty switchovers: with one new node, with two, and with three. The first new pool's clients then have their own sessions."""
    def switch_over(times):
        for _ in range(times):
            successor = cluster.nodes[(cluster.nodes.index(cluster.wait_healthy()) + 1) % 3]
            successor.exec("fluxpgctl", "switchover", successor.name)
            assert cluster.wait_streaming() is successor

    cluster = make_cluster(image=released_image(RELEASE_0_3), env=APP_VARIABLES)
    make_table(cluster)
    early = None
    for replaced, times in zip(cluster.nodes, (6, 6, 8)):
        others = [node for node in cluster.nodes if node is not replaced]
        with pgbench(others, 6432, 8, "-R20") as errors, steady(*(Steady(node, 6432) for node in others)) as clients, \
                visiting(others[0]) as first, visiting(others[1]) as second:
            replaced.stop()
            replaced.replace(image=image)
            cluster.wait_healthy()
            wait_until("the new pool answers", lambda: replaced.sql("SELECT true", port=6432, **APP))
            early = early or client_with_state(replaced)
            with steady(Steady(replaced, 6432)) as (client,), visiting(replaced) as third:
                switch_over(times)
        assert errors + first + second + third + [error for each in (*clients, client) for error in each.errors] == []
        for node in cluster.nodes:
            wait_for_write(node)
            assert node.sql("SELECT true", port=5434)
    with early, client_with_state(cluster.nodes[0]) as late:
        early.sql("SET app.tenant = early")
        late.sql("SET app.tenant = late")
        switch_over(1)
        for client, tenant in ((early, "early"), (late, "late")):
            assert client.execute("state") == [['"Ab", public', "7s"]] and client.sql("SHOW app.tenant") == tenant


@needs(RELEASE_0_3)
def test_reads_are_local_only_when_no_older_node_is_left(make_cluster, image):
    def servers_of(node):
        """An older server has no such setting."""
        wait_until("the new pool answers", lambda: node.sql("SELECT true", port=6432, **APP))
        with Wire(node.address, 6432, APP["password"], user="app", database="appdb", timeout=PATIENCE) as client:
            return {time.sleep(0.1) or client.sql("SELECT current_setting('fluxpg.server', true)") for _ in range(40)}

    def update(node):
        node.stop()
        node.replace(image=image, env={**node.env, **LOCAL_READS})
        cluster.wait_healthy()

    cluster = make_cluster(image=released_image(RELEASE_0_3), env=APP_VARIABLES)
    last, (first, second) = cluster.wait_healthy(), cluster.standbys()
    update(first)
    assert servers_of(first) == {None}
    update(second)
    second.exec("fluxpgctl", "switchover", second.name)
    cluster.wait_healthy()
    assert servers_of(first) == {"primary"}
    update(last)
    wait_until("reads are local", lambda: "standby" in servers_of(first))

"""The ports of old and new nodes work while the primary moves between them."""
import pytest

from applications import APP, APP_VARIABLES, Steady, make_table, pgbench, steady, visiting
from releases import LAST_RELEASE, released_image
from waiting import wait_until
from witnesses import wait_for_write


def haproxy_is_superuser(node):
    return node.exec("psql", "-wU", "postgres", "-c", "SELECT", user="haproxy", check=False).returncode == 0


@pytest.mark.slow
def test_switchovers_cost_no_error_while_nodes_are_replaced(make_cluster, image):
    """Twenty switchovers: with one new node, with two, while the pools leave the old way to log in, and after that."""
    def switch_over(times):
        for _ in range(times):
            successor = cluster.nodes[(cluster.nodes.index(cluster.wait_healthy()) + 1) % 3]
            successor.exec("fluxpgctl", "switchover", successor.name)
            assert cluster.wait_streaming() is successor

    cluster = make_cluster(image=released_image(LAST_RELEASE), env=APP_VARIABLES)
    make_table(cluster)
    for replaced, times in zip(cluster.nodes, (6, 6, 8)):
        others = [node for node in cluster.nodes if node is not replaced]
        with pgbench(others, 6432, 8, "-R20") as errors, steady(*(Steady(node, 6432) for node in others)) as clients, \
                visiting(others[0]) as first, visiting(others[1]) as second:
            replaced.stop()
            replaced.replace(image=image)
            cluster.wait_healthy()
            wait_until("the new pool answers", lambda: replaced.sql("SELECT true", port=6432, **APP))
            with steady(Steady(replaced, 6432)) as (client,), visiting(replaced) as third:
                switch_over(times)
        assert errors + first + second + third + [error for each in (*clients, client) for error in each.errors] == []
        for node in cluster.nodes:
            wait_for_write(node)
            assert node.sql("SELECT true", port=5434)
    wait_until("the old way is closed", lambda: not any(map(haproxy_is_superuser, cluster.nodes)))

"""The ports of old and new nodes work while the primary moves between them."""
from applications import APP_VARIABLES, Steady, make_table, steady
from releases import LAST_RELEASE, released_image
from witnesses import wait_for_write


def test_pool_works_with_a_primary_of_the_release(make_cluster, image):
    cluster = make_cluster([released_image(LAST_RELEASE), image, image], env=APP_VARIABLES)
    old, new, other = cluster.nodes
    make_table(cluster)
    for primary in (old, other, old):
        new.exec("fluxpgctl", "switchover", primary.name)
        assert cluster.wait_streaming() is primary
        for node in cluster.nodes:
            wait_for_write(node)
            assert node.sql("SELECT true", port=5434)
        with steady(Steady(new, 6432), Steady(other, 6432)) as clients:
            pass
        assert [client.errors for client in clients] == [[], []]

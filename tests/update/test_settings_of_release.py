"""What ALTER SYSTEM has set on the primary of the last release stays in force, and reaches all nodes."""
import psycopg2
import pytest

from releases import LAST_RELEASE, released_image
from test_update import update, update_all_at_once
from waiting import wait_until

OF_PRIMARY = {"timezone": "Asia/Tokyo", "shared_preload_libraries": "auto_explain"}


def shown(node):
    return {name: node.sql(f"SHOW {name}") for name in OF_PRIMARY}


@pytest.mark.parametrize("order", ["standbys first", "primary first", "all at once"])
def test_values_of_the_primary_outlast_the_update(make_cluster, image, order):
    cluster = make_cluster(image=released_image(LAST_RELEASE))
    primary, standbys = cluster.wait_healthy(), cluster.standbys()
    for name, value in OF_PRIMARY.items():
        primary.sql(f"ALTER SYSTEM SET {name} = '{value}'")
    primary.sql("SELECT pg_reload_conf()")
    if order == "standbys first":
        for node in standbys:
            node.sql("ALTER SYSTEM SET work_mem = '77MB'")
            update(node, image)
            cluster.wait_healthy()
            assert shown(node) == OF_PRIMARY and node.sql("SHOW work_mem") != "77MB"
        update(primary, image)
    elif order == "primary first":
        for node in (primary, *standbys):
            update(node, image)
            cluster.wait_healthy()
    else:
        update_all_at_once(cluster, image)
    wait_until("all nodes have the values", lambda: all(shown(node) == OF_PRIMARY for node in cluster.nodes))
    cluster.wait_healthy()
    for node in cluster.nodes:
        assert "=" not in (node.folder / "postgres/postgresql.auto.conf").read_text()
        with pytest.raises(psycopg2.errors.FeatureNotSupported):
            node.sql("ALTER SYSTEM RESET timezone")

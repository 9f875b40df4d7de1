"""A cluster that the last release has upgraded to PostgreSQL 18 is updated node by node."""
import pytest

from releases import LAST_RELEASE, released_image
from test_update import CHECKSUM, assert_whole, fail_over, fill, identities, update
from upgrade.upgrading import major_of, upgrade
from waiting import wait_until

WITH_18 = f"{LAST_RELEASE}-18"


@pytest.mark.weekly  # docker/release runs it, too
@pytest.mark.alone  # it compiles that release
def test_update_on_18_keeps_rows_and_both_ways_back(make_cluster, both_majors):
    cluster = make_cluster(image=released_image(WITH_18))
    checksum = fill(cluster.wait_healthy())
    upgraded = upgrade(cluster)
    wait_until("it has a dump of 18", lambda: upgraded.ctl("backup", "now").returncode == 0)
    members = identities(upgraded)
    writer = cluster.writer(port=6432)

    for node in [*cluster.standbys(), upgraded]:
        update(node, both_majors)
        assert_whole(cluster, writer)
    fail_over(cluster, writer)
    writer.stop()

    assert identities(upgraded) == members
    for node in cluster.nodes:
        wait_until(f"{node} has all rows", lambda: not writer.missing(node))
        assert (major_of(node), node.sql(CHECKSUM)) == (18, checksum)
    last_row = "\n50000\t" + upgraded.sql("SELECT text FROM filled WHERE n = 50000")
    assert last_row in upgraded.exec("fluxpgctl", "backup", "extract", "--at=latest", "--table=filled").stdout
    # A node loses its old data when it is rewound.
    assert any(last_row in node.ctl("upgrade", "extract", "--database=postgres").stdout for node in cluster.nodes)

"""Updates clusters of the last release to this checkout's image, as docs/tasks/update.md describes it."""
import concurrent.futures
import re

import pytest

from releases import LAST_RELEASE, released_image
from stores import archive, backups, folder_store, lose_all_nodes
from waiting import wait_until

FILL = "CREATE TABLE filled AS SELECT n, md5(random()::text) AS text FROM generate_series(1, %s) n"
CHECKSUM = "SELECT md5(string_agg(text, '' ORDER BY n)) FROM filled"
REMOVED = r"(discovery|gossip)\.|fluxpg_(discovery|gossip)_total"  # as the changelog says


def fill(primary, rows=50000):
    primary.sql(FILL, [rows])
    return primary.sql(CHECKSUM)


def identities(node):
    status = node.status()
    return {"cluster": status["cluster_id"], "members": {member["node_id"]: member["etcd"]["member_id"] for member in status["members"]}}


def published_names(node):
    """The JSON fields, counters and metrics of a running daemon, without those that appear only after an event."""
    status = node.status()
    counters = [key for key in status["counters"] if not re.match(r"(verdict|evictions|gossip_malformed|discovery.bad\w*)\.", key)]
    names = {*status, *counters, *re.findall(r"^# TYPE (.*)", node.ctl("metrics").stdout, re.M)} - {"warnings"}
    return {name for name in names if not re.match(REMOVED, name)}


def wait_for_names(node, names):
    """Some metrics appear only after the first measurement."""
    def has_all():
        lost = names - published_names(node)
        print("not published:", lost)
        return not lost
    wait_until(f"{node} publishes all names of the release", has_all, step=2)


def assert_whole(cluster, writer):
    """Both standbys stream, writes go on, and the primary has every acknowledged row."""
    assert len(cluster.running()) == 3
    cluster.wait_healthy()
    writer.wait_for_more()
    assert writer.missing(cluster.primary()) == []


def update(node, image):
    node.stop()
    node.replace(image=image)


def fail_over(cluster, writer):
    dead = cluster.primary()
    dead.kill()
    cluster.primary()
    writer.wait_for_more()
    dead.start()
    assert_whole(cluster, writer)


def update_all_at_once(cluster, image):
    with concurrent.futures.ThreadPoolExecutor() as pool:
        list(pool.map(lambda node: node.stop(), cluster.nodes))
    for node in cluster.nodes:
        node.replace(image=image)
    return cluster.wait_healthy()


@pytest.mark.claim("a rolling update, backup and restore")
def test_update_keeps_rows_and_backups(make_cluster, image):
    cluster = make_cluster(image=released_image(LAST_RELEASE), start=False)
    folder_store(cluster)
    cluster.start()
    primary = cluster.wait_healthy()
    checksum = fill(primary)
    primary.exec("fluxpgctl", "backup", "now", "full")
    old_backups = backups(primary)
    members, names = identities(primary), published_names(primary)
    writer = cluster.writer()
    writer.wait_for_more(20)
    rows_before = set(writer.acknowledged)
    moment = primary.sql("SELECT to_char(now() AT TIME ZONE 'UTC' + '1 s', 'YYYY-MM-DD HH24:MI:SS')")
    writer.wait_for_more(20)

    for node in [*cluster.standbys(), primary]:
        update(node, image)
        assert_whole(cluster, writer)
    assert identities(primary) == members
    wait_for_names(primary, names)
    writer.stop()
    for node in cluster.nodes:
        wait_until(f"{node} has all rows", lambda: not writer.missing(node))
        assert node.sql(CHECKSUM) == checksum

    archive(cluster.primary())
    assert backups(primary) == old_backups, "the restore must start from a backup of the release"
    lose_all_nodes(cluster, [primary], RESTORE="latest", EXPECTED_NODES=1)
    assert cluster.wait_healthy().sql(CHECKSUM) == checksum
    assert writer.missing(primary) == []

    lose_all_nodes(cluster, [primary], RESTORE=moment)
    assert cluster.wait_healthy().sql(CHECKSUM) == checksum
    missing = writer.missing(primary)
    assert rows_before.isdisjoint(missing) and writer.acknowledged[-1] in missing


def test_mixed_versions_fail_over_and_go_back(make_cluster, image):
    old = released_image(LAST_RELEASE)
    cluster = make_cluster(image=old)
    first = cluster.wait_healthy()
    second, third = cluster.standbys()
    writer = cluster.writer()

    def kill_as_primary(node):
        if cluster.primary() is not node:
            assert cluster.switch_over(node) is node
            assert_whole(cluster, writer)
        fail_over(cluster, writer)

    update(first, image)
    assert_whole(cluster, writer)
    kill_as_primary(first)  # two old nodes elect
    kill_as_primary(second)  # an old and a new node elect
    update(second, image)
    assert_whole(cluster, writer)
    kill_as_primary(third)  # two new nodes elect
    for node in (first, second):
        update(node, old)
        assert_whole(cluster, writer)

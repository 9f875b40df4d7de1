"""Backups go on across a major upgrade, and reach the moments on both sides of it."""
import re

from stores import (archive, backups, copy_beside, folder_store, in_lone_container, lose_all_nodes, moment, numbers, restored,
                    start_with_backup, wait_for_status)
from upgrading import RAISED, Gates, major_of, replace_all, upgrade
from waiting import wait_until

TESTED = "Backups were restored in a test"
KEY = {"BACKUP_CIPHER_PASS": "key-of-the-test"}


def commit(node, n):
    """Returns a moment with the new row, which the store has."""
    node.sql("INSERT INTO t VALUES (%s)", [n])
    time = moment(node)
    node.sql("SELECT pg_current_xact_id()")
    archive(node)
    return time


def backup(node, *arguments):
    return node.exec("fluxpgctl", "backup", *arguments).stdout


def extracted(node, at):
    """The major that has written the dump, and the rows."""
    dump = backup(node, "extract", "--at", at, "--table", "t")
    return int(re.search(r"Dumped by pg_dump version (\d+)", dump)[1]), list(map(int, re.findall(r"^\d+$", dump, re.M)))


def loaded(node, at):
    backup(node, "extract", "--at", at, "--table", "t", "--into", "earlier")
    return [n for n, in node.rows("SELECT n FROM t ORDER BY n", dbname="earlier")]


def listed_majors(node):
    return re.findall(r"^PostgreSQL (\d+),", backup(node, "list"), re.M)


def test_backups_go_on_and_the_old_ones_expire(make_cluster, both_majors):
    cluster = make_cluster(start=False, image=both_majors, env={**KEY, "BACKUP_RETENTION_FULL": 2})
    store = folder_store(cluster)
    node = start_with_backup(cluster)
    node.sql("CREATE TABLE of_17 ()")
    before = commit(node, 1)
    node.sql("DROP TABLE of_17")
    commit(node, 2)
    node = upgrade(cluster)
    wait_for_status(node, TESTED)
    assert not [each for each in cluster.nodes if re.search("another database|another cluster|missing file .*pg18-", each.log())]
    node.sql("CREATE TABLE of_18 ()")
    after = commit(node, 3)
    node.sql("DROP TABLE of_18")
    assert listed_majors(node) == ["17", "18"]
    assert re.findall(r"of_1\d", backup(node, "list", "--drops")) == ["of_17", "of_18"]
    assert [extracted(node, at) for at in (before, after)] == [(17, [1]), (18, [1, 2, 3])]
    assert loaded(node, before) == [1]
    lacking = in_lone_container(cluster, "extract", "--at", "latest", args=["--tmpfs=/usr/lib/postgresql/18"])
    assert "needs PostgreSQL 18, which this image lacks" in lacking.stderr

    backup(node, "now", "full")
    assert listed_majors(node) == ["18"]
    assert backups(node) == [] and not list(store.glob("archive/main/17-1/*"))
    repository = {name: value for name, value in node.env.items() if name.startswith("BACKUP_")}
    lose_all_nodes(cluster, cluster.nodes[:1], EXPECTED_NODES=1, **dict.fromkeys(repository))
    cluster.primary().replace(env=repository)
    wait_for_status(cluster.primary(), "holds the backups of another database")
    lose_all_nodes(cluster, cluster.nodes[:1], RESTORE="latest", POSTGRES_VERSION=None)
    node = cluster.primary()
    assert (major_of(node), numbers(node)) == (18, [1, 2, 3])


def test_way_back_and_a_second_upgrade_mix_nothing(make_cluster, both_majors):
    cluster = make_cluster(1, start=False, image=both_majors)
    folder_store(cluster)
    node = start_with_backup(cluster)
    before = commit(node, 1)
    commit(node, 2)
    wait_for_status(upgrade(cluster), TESTED)
    left = commit(node, 3)

    lose_all_nodes(cluster, RESTORE=before, UPGRADE_AFTER="1h")
    assert (major_of(cluster.primary()), numbers(node)) == (17, [1])
    wait_for_status(node, "would lose the last")
    back = commit(node, 4)
    assert extracted(node, "latest") == (17, [1, 4])
    assert loaded(node, left) == [1, 2, 3]
    node.sql("DROP DATABASE earlier")

    wait_for_status(upgrade(cluster), TESTED)
    commit(node, 5)
    assert listed_majors(node) == ["17", "18", "18"]
    assert extracted(node, back) == (17, [1, 4])
    lose_all_nodes(cluster)  # RESTORE still has the time of the way back
    assert (major_of(cluster.primary()), numbers(node)) == (18, [1, 4, 5])
    assert (major_of(restored(cluster, left)), numbers(node)) == (18, [1, 2, 3])


def test_latest_is_refused_if_the_new_major_has_no_backup(make_cluster, both_majors):
    cluster = make_cluster(1, start=False, image=both_majors)
    store = folder_store(cluster)
    node = start_with_backup(cluster)
    node.sql("INSERT INTO t VALUES (1)")
    (store / "backup").chmod(0o550)  # no further stanza can be made
    node.stop()
    node.replace(env=RAISED)
    wait_until("it runs PostgreSQL 18", lambda: major_of(node) == 18, timeout=900)
    cluster.primary().sql("INSERT INTO t VALUES (2)")
    lose_all_nodes(cluster, RESTORE="latest", POSTGRES_VERSION=None)
    said = wait_for_status(node, "had begun to change its major version")
    restored(cluster, re.search("Choose (.*? UTC)", said)[1])
    assert (major_of(node), numbers(node)) == (17, [1])


def test_upgraded_copy_stays_held_back(make_cluster, both_majors):
    cluster = make_cluster(1, start=False, image=both_majors)
    store = folder_store(cluster)
    real = start_with_backup(cluster)
    real.sql("CREATE SUBSCRIPTION feed CONNECTION 'host=/nowhere' PUBLICATION everything WITH (connect = off)")
    real.sql("ALTER SUBSCRIPTION feed ENABLE")
    archive(real)
    copy = copy_beside(cluster)
    wait_for_status(copy, "this is a restored cluster")
    copy.stop()
    copy.replace(env=RAISED)
    wait_until("the copy runs PostgreSQL 18", lambda: major_of(copy) == 18, timeout=900)
    commit(cluster.primary([copy]), 100)
    wait_until("it makes no backup", lambda: "changes nothing in the repository" in copy.ctl("backup", "now").stderr)
    assert "may still use them" in wait_for_status(copy, "this is a restored cluster")
    assert [folder.name for folder in store.glob("archive/*")] == ["main"]
    assert not copy.sql("SELECT subenabled FROM pg_subscription")
    backup(copy, "activate")
    assert copy.sql("SELECT subenabled FROM pg_subscription")


def test_status_promises_no_latest_writes_until_the_next_backup(make_cluster, both_majors):
    cluster = make_cluster(1, start=False, image=both_majors)
    folder_store(cluster)
    gates = Gates(cluster)
    node = start_with_backup(cluster)
    gates.close("build")
    replace_all(cluster, env=RAISED)
    gates.reached("build")
    assert "would lose the last" not in str(node.status())
    gates.open("build")
    wait_until("it promises them again", lambda: "would lose the last" in str(node.status()), step=0.1)
    assert extracted(node, "latest")[0] == 18

"""A restore that follows another one."""
import os

from cluster import PGDATA
from stores import (POSTGRES, archive, backups, configure, folder_store, lose_all_nodes, moment, numbers, restored, start_with_backup,
                    wait_for_status)

# Of the WAL that the restore has replayed. A file that is queued again is renamed, which changes this time.
MARKS = f"stat -c '%n %z' {PGDATA}/pg_wal/archive_status/00000001*"


def test_second_app_that_is_lost_before_its_first_backup_restores_again(make_cluster):
    cluster = make_cluster(1, start=False)
    folder_store(cluster)
    own = cluster.folder / "own"
    own.mkdir()
    os.chown(own, POSTGRES, POSTGRES)
    configure(cluster, {}, [f"--volume={own}:/shop-before"])
    node = start_with_backup(cluster)
    node.sql("INSERT INTO t VALUES (1)")
    wanted = moment(node)
    node.sql("INSERT INTO t VALUES (2)")
    archive(node)
    node.env["APP_NAME"] = "shop-before"
    # With this value each backup fails, while the WAL is archived.
    lose_all_nodes(cluster, RESTORE=wanted, RESTORE_FROM="/shop", BACKUP_BUNDLE_SIZE="1")
    wait_for_status(cluster.primary(), "BACKUP_BUNDLE_SIZE is not allowed")
    node.sql("INSERT INTO t VALUES (3)")
    archive(node)
    assert backups(node) == []

    lose_all_nodes(cluster, BACKUP_BUNDLE_SIZE=None)
    assert numbers(cluster.primary()) == [1]
    wait_for_status(node, "has made no backup, so its writes are lost")
    node.sql("INSERT INTO t VALUES (4)")
    node.exec("fluxpgctl", "backup", "take-over", timeout=200)
    wait_for_status(node, "would lose the last")
    node.sql("INSERT INTO t VALUES (5)")
    archive(node)
    lose_all_nodes(cluster)
    assert numbers(cluster.primary()) == [1, 4, 5]

    node.stop()
    node.replace(env={"RESTORE": "2026-12-24 18.30"})
    wait_for_status(cluster.primary(), "RESTORE=2026-12-24 18.30 is not allowed")
    assert node.sql("SHOW archive_mode") == "on"


def test_second_restore_to_a_later_time_archives_nothing_twice(make_cluster):
    cluster = make_cluster(1, start=False)
    folder_store(cluster)
    node = start_with_backup(cluster)
    times = []
    for n in (1, 2, 3, 4):
        node.sql("INSERT INTO t VALUES (%s)", [n])
        times.append(moment(node))
        archive(node)
    restored(cluster, times[0]).exec("fluxpgctl", "backup", "take-over", timeout=200)
    node.exec("fluxpgctl", "backup", "now", "full")
    restored(cluster, times[2]).exec("fluxpgctl", "backup", "take-over", timeout=200)
    wait_for_status(node, "would lose the last")
    marks = node.exec("sh", "-c", MARKS).stdout
    assert ".done" in marks and ".ready" not in marks
    node.exec("fluxpgctl", "backup", "check")  # compares the store with pg_wal, as the service does
    assert node.exec("sh", "-c", MARKS).stdout == marks
    assert numbers(node) == [1, 2, 3]

"""A cluster keeps its store fit for a restore, whatever happens to the primary or to the store."""
import contextlib
import json
import subprocess
import time

from stores import (archive, backups, close_segment, folder_store, lose_all_nodes, moment, numbers, restored, s3_store, start_with_backup,
                    status_text, stored_file, wait_for_status)
from symptoms import leave_free
from waiting import run, wait_until


def waiting_segments(node):
    return node.sql("SELECT count(*) FROM pg_ls_archive_statusdir() WHERE name ~ '^[0-9A-F]{24}.ready'")


def overflow(node):
    """Writes WAL that the store does not take, until a write needs its room."""
    junk = leave_free(node, 300)
    close_segment(node)
    wait_until("the archive fails", lambda: node.sql("SELECT last_failed_time > now() - interval '10 s' FROM pg_stat_archiver"))

    def is_given_up():
        close_segment(node)
        return "backup repository is discarded" in node.log()
    wait_until("WAL is given up", is_given_up, step=0.2)
    wait_until("it is gone", lambda: waiting_segments(node) < 5)
    junk.unlink()
    wait_until("writes are allowed", lambda: node.sql("SHOW transaction_read_only") == "off")


def test_a_backup_after_an_overflow_is_restored(make_cluster):
    cluster = make_cluster(start=False, disk="1500M")
    store = folder_store(cluster)
    archive(start_with_backup(cluster))
    store.chmod(0)
    cluster.switch_over()
    primary = cluster.wait_streaming()
    primary.exec("fluxpgctl", "evictions", "pause")  # on a busy machine the disk gets full, and the primary would hand over
    overflow(primary)
    store.chmod(0o755)
    archive(primary)
    primary.exec("fluxpgctl", "backup", "now", "full")
    primary.sql("INSERT INTO t SELECT generate_series(1, 1000)")
    archive(primary)
    histories = list(store.glob("archive/main/*/*.history"))
    for file in histories:  # as in a store that the release ec1d2b7 has written
        file.unlink()
    assert len(numbers(restored(cluster))) == 1000
    assert histories, "the history file was given up"


def test_the_store_heals_after_an_overflow(make_cluster):
    cluster = make_cluster(1, start=False, disk="1500M")
    store = folder_store(cluster)
    node = start_with_backup(cluster)
    store.chmod(0)
    node.sql("INSERT INTO t VALUES (1)")
    overflow(node)
    assert "would lose the last" not in wait_for_status(node, "cannot be restored until the next one")
    store.chmod(0o755)
    archive(node)
    wait_for_status(node, "would lose the last")
    assert "Except: changes are missing" in node.ctl("backup", "list").stdout
    assert numbers(restored(cluster)) == [1]


def test_a_refused_segment_does_not_fill_the_disk(make_cluster):
    cluster = make_cluster(1, start=False, disk="1500M")
    store = folder_store(cluster)
    node = start_with_backup(cluster)
    last = stored_file(store, archive(node))
    last.with_name(f"{int(last.name[:24], 16) + 2:024X}{last.name[24:]}").hardlink_to(last)
    for _ in range(6):
        close_segment(node)
    wait_until("no WAL waits", lambda: waiting_segments(node) == 0)
    node.sql("INSERT INTO t VALUES (1)")
    wait_until("a new backup is made", lambda: len(backups(node)) > 1)
    archive(node)
    assert list(store.glob("archive/main/*/*/*.refused"))
    assert numbers(restored(cluster)) == [1]


@contextlib.contextmanager
def held_backup(node, store):
    """Yields a backup's process and name. The backup stands still, with its first files in the store."""
    node.sql("CREATE TABLE large AS SELECT md5(i::text) FROM generate_series(1, 600000) i")
    before = set(backups(node))
    process = subprocess.Popen(["docker", "exec", node.container, "backup", "now", "full"])
    begun, = wait_until("the backup has begun", lambda: {path.name for path in store.glob("backup/main/2*")} - before, step=0.02)
    pid = json.loads(node.exec("sh", "-c", "cat /tmp/pgbackrest/main-backup*.lock").stdout)["pid"]
    node.exec("sh", "-c", f"kill -STOP {pid}")
    try:
        yield process, begun
    finally:
        node.exec("sh", "-c", f"kill -CONT {pid}", check=False)


def test_the_primary_dies_during_a_backup(make_cluster):
    cluster = make_cluster(start=False)
    store = folder_store(cluster)
    old = start_with_backup(cluster)
    for node in cluster.nodes:
        wait_for_status(node, "the newest backup is")
    cluster.wait_healthy()
    writer = cluster.writer()
    with held_backup(old, store) as (_, half):
        old.kill()
    new = cluster.wait_streaming()
    assert half not in backups(new)
    assert new.exec("fluxpgctl", "backup", "now", "full").stdout.splitlines()[-1].split(":")[0] in backups(new)
    writer.stop()
    archive(new)
    standby, = cluster.standbys()
    assert "pages are right" in standby.exec("fluxpgctl", "backup", "check", "--restore").stdout
    assert "The primary makes the backups" in standby.ctl("backup", "now").stderr
    assert writer.missing(restored(cluster)) == []


def test_backups_wait_for_each_other(make_cluster):
    cluster = make_cluster(1, start=False)
    store = folder_store(cluster)
    node = start_with_backup(cluster)
    with held_backup(node, store) as (first, _):
        second = subprocess.Popen(["docker", "exec", node.container, "fluxpgctl", "backup", "now"], stdout=subprocess.PIPE, text=True)
        assert second.stdout.readline().startswith("Another backup is being made.")
    assert first.wait(300) == second.wait(300) == 0
    assert len(backups(node)) == 3 and "backups:" not in status_text(node)


def test_a_failover_leaves_no_gap_in_the_archive(make_cluster):
    """The store does not answer while the primary dies, so only the standbys still have the last WAL."""
    cluster = make_cluster(start=False)
    server = s3_store(cluster)
    old = start_with_backup(cluster)
    cluster.wait_healthy()
    run("docker", "pause", server)
    for n in range(3):
        close_segment(old)
        old.sql("INSERT INTO t VALUES (%s)", [n])
    before = moment(old)
    old.kill()
    new = cluster.wait_streaming()
    new.sql("INSERT INTO t VALUES (3)")
    run("docker", "unpause", server)
    archive(new)
    wait_until("the archive has no gap", lambda: "Except" not in new.exec("fluxpgctl", "backup", "list").stdout, step=5)
    assert numbers(restored(cluster, before)) == [0, 1, 2]


def test_all_nodes_are_lost_under_writes(make_cluster):
    cluster = make_cluster(start=False)
    s3_store(cluster)
    start_with_backup(cluster)
    writer = cluster.writer()
    writer.wait_for_more(800)  # more than a minute, in which only archive_timeout ends segments
    writer.stop()
    lost = time.monotonic()
    lose_all_nodes(cluster, RESTORE="latest")
    primary = cluster.wait_streaming()
    primary.sql("INSERT INTO t VALUES (1)")
    missing = writer.missing(primary)
    assert [n for n, at in zip(writer.acknowledged, writer.times) if n in missing and lost - at >= 60] == []
    for node in cluster.nodes:
        wait_until(f"{node} has the same rows", lambda: numbers(node) == [1] and writer.missing(node) == missing)


def test_the_store_of_another_database_is_refused(make_cluster):
    """A new database that was made without a repository gets that of a lost one."""
    cluster = make_cluster(1, start=False)
    folder_store(cluster)
    node = start_with_backup(cluster)
    before = backups(node)
    lose_all_nodes(cluster, BACKUP_TYPE=None)
    cluster.wait_healthy().replace(env={"BACKUP_TYPE": "posix"})
    wait_for_status(node, "the backups of another database")
    assert "another database" in node.ctl("backup", "now").stderr
    assert backups(node) == before

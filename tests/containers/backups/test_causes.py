"""A restore or a restore test that cannot work says why, and an interrupted first step heals."""
import shutil

import pytest

from cluster import PGDATA
from stores import (archive, backups, folder_store, lose_all_nodes, moment, numbers, restored, s3_store, start_with_backup,
                    status_text, wait_for_status)
from waiting import run, wait_until

SECRET = "0123456789abcdef" * 3


def above_all_problems(node, words):
    said = wait_for_status(node, words)
    assert words in node.log() + node.log("patroni")
    assert "Could not rename" not in status_text(node) + node.log() + node.log("patroni")
    return said[:said.index(" Problems - ")]


@pytest.mark.parametrize("store", [folder_store, s3_store])
def test_restore_that_cannot_work_says_the_cause_first(make_cluster, store):
    cluster = make_cluster(1, start=False, env={"CLUSTER_SECRET": SECRET})
    store(cluster)
    node = start_with_backup(cluster)
    node.sql("INSERT INTO t VALUES (1)")
    archive(node)
    right = {"RESTORE": "latest", "CLUSTER_SECRET": SECRET, "BACKUP_CIPHER_PASS": None, "BACKUP_PATH": None, "RESTORE_FROM": None}
    for wrong, words in [({"CLUSTER_SECRET": SECRET[::-1]}, "another key than the one from CLUSTER_SECRET"),
                         ({"BACKUP_CIPHER_PASS": "wrong"}, "another key than the one from BACKUP_CIPHER_PASS"),
                         ({"RESTORE_FROM": "shpo"}, "in /shpo, but it has some in /shop. Correct the path, which is RESTORE_FROM"),
                         ({"BACKUP_PATH": "/shop/empty"}, "no backup in /shop/empty, and none was found beside it")]:
        lose_all_nodes(cluster, **{**right, **wrong})
        assert words in above_all_problems(node, words)
    lose_all_nodes(cluster, **right)
    assert numbers(cluster.primary()) == [1]


def test_backup_without_a_manifest_fails_its_verification(make_cluster):
    cluster = make_cluster(1, start=False)
    store = folder_store(cluster)
    node = start_with_backup(cluster)
    node.exec("supervisorctl", "stop", "backup")  # it would make a new backup
    node.exec("sed", "-i", "s/^FOR_WAL = .*/FOR_WAL = 1 << 50/", "/usr/lib/python3/dist-packages/fluxpg/backup/scratch.py")
    for kind in ("full", "diff"):
        node.exec("fluxpgctl", "backup", "now", kind)
        assert node.exec("backup", "prove").stdout == ""
    for manifest in (store / "backup/main" / backups(node)[-1]).glob("backup.manifest*"):
        manifest.unlink()
    assert "failed their restore test" in node.exec("backup", "prove").stdout


def test_restored_subscription_gets_a_warning(make_cluster):
    cluster = make_cluster(1, start=False)
    folder_store(cluster)
    node = start_with_backup(cluster)
    node.sql("CREATE SUBSCRIPTION feed CONNECTION 'host=127.0.0.1 port=9' PUBLICATION p WITH (connect = off)")
    archive(node)
    said = wait_for_status(restored(cluster), "feed in postgres")
    assert "lack all changes that the old cluster received after 20" in said
    cluster.wait_healthy()
    node.exec("rm", f"{PGDATA}/restored-subscriptions")
    wait_until("the warning ends", lambda: "feed in postgres" not in status_text(node), step=2)


@pytest.mark.parametrize("kind", ["folder", "s3"])
def test_interrupted_stanza_is_completed(make_cluster, kind):
    cluster = make_cluster(1, start=False)
    store = (s3_store if kind == "s3" else folder_store)(cluster)
    node = start_with_backup(cluster)

    def remove(*paths):
        for path in paths:
            node.exec("pgbackrest", "repo-rm", "--recurse", path, user="postgres")

    node.exec("supervisorctl", "stop", "backup")
    remove("backup/main/backup.info", "backup/main/backup.info.copy")
    assert node.ctl("backup", "now").returncode == 1, "a new backup.info would hide the backup that is there"
    remove("backup/main")
    node.exec("supervisorctl", "start", "backup")
    wait_until("there is a backup", lambda: backups(node), step=2)
    assert "pages are right" in node.exec("fluxpgctl", "backup", "check", "--restore").stdout
    if kind == "folder":
        node.exec("supervisorctl", "stop", "backup")
        shutil.rmtree(store / "backup")
        remove("archive/main/17-1", "archive/main/archive.info.copy")
        (store / "archive/main/archive.info").rename(store / "archive/main/archive.info.pgbackrest.tmp")
        node.exec("supervisorctl", "start", "backup")
        wait_until("there is a backup again", lambda: backups(node), step=2)


def test_backup_of_a_former_standby_restores_a_moment(make_cluster):
    """Backups begin only after the restart, because a restore would fall back to an earlier one."""
    cluster = make_cluster(1)
    cluster.primary().stop()
    cluster.nodes[0].remove()
    folder_store(cluster)
    node = start_with_backup(cluster)  # Patroni starts it as a standby, and promotes it
    assert "recovery_target = ''" in node.exec("cat", f"{PGDATA}/postgresql.conf").stdout
    node.sql("INSERT INTO t VALUES (4711); SELECT pg_sleep(1)")
    at = moment(node)
    node.sql("INSERT INTO t VALUES (4712)")
    archive(node)
    dump = node.exec("fluxpgctl", "backup", "extract", "--at", at, "--table", "t").stdout
    assert "\n4711\n" in dump and "\n4712\n" not in dump
    assert numbers(restored(cluster, at)) == [4711]


def test_untrusted_certificate_is_not_taken_for_a_wrong_key(make_cluster):
    cluster = make_cluster(1, start=False)
    server = s3_store(cluster)
    node, = cluster.nodes
    del node.env["BACKUP_STORAGE_VERIFY_TLS"]
    node.start()
    assert "another key" not in wait_for_status(node, "set BACKUP_STORAGE_CA_FILE")
    node.replace(env={"BACKUP_STORAGE_CA_FILE": run("docker", "exec", server, "cat", "/certificate").stdout})
    wait_until("the first backup is complete", lambda: backups(node), step=2)

"""Nightly dumps are on unless a variable turns them off, or the backups work."""
import time

from applications import APP, APP_VARIABLES
from cluster import PGDATA
from stores import folder_store, in_lone_container, wait_for_status
from test_dumps import backup, files, refusal, restart, started
from waiting import wait_until


def test_older_cluster_has_them_and_a_variable_decides(make_cluster):
    cluster, node = started(make_cluster, 1)
    node.exec("rm", "-f", f"{PGDATA}/keeps-dumps")  # release 0.6.0 needed this file, which a database of 0.4.0 lacks
    time.sleep(5)  # until fluxpgd has looked again
    backup(node, "now")
    restart(node, BACKUP_ENABLED='"False"')
    assert "set DUMPS=on" in refusal(node, "now")
    restart(node, BACKUP_ENABLED="true", DUMPS="false")
    assert "set DUMPS=on" in refusal(node, "now")
    assert "dumps" not in node.status() and " dump " in backup(node, "list")
    outside = in_lone_container(cluster, "list")
    assert outside.returncode == 1 and "is no node" in outside.stderr and "no backups" not in outside.stderr


def test_they_go_on_until_the_repository_has_a_backup(make_cluster):
    def require_dumps():
        wait_for_status(node, "[backups-fail]")
        wait_until("dumps are on", lambda: node.exec("fluxpgctl", "backup", "now", "--dumps"))
        for command in (["now"], ["list"], ["extract", "--at", "latest"]):
            assert "with --dumps" in node.ctl("backup", *command).stderr, command

    cluster = make_cluster(1, env=APP_VARIABLES)
    node, = cluster.nodes
    wait_until("the application has a table", lambda: node.sql("CREATE TABLE t (); SELECT true", **APP))
    node.stop()
    node.replace(env={"BACKUP_ULR": "s3://key:secret@127.0.0.1/bucket"})
    require_dumps()

    store = folder_store(cluster)
    store.chmod(0)
    node.stop()
    node.replace(env={"BACKUP_ULR": None})
    require_dumps()

    store.chmod(0o700)
    wait_until("a backup replaces them", lambda: (status := node.status()).get("backup_figures", {}).get("newest")
               and "dumps" not in status, timeout=300)
    assert len(files(node)) == 2 and "CREATE TABLE public.t" in backup(node, "extract", "--dumps", "--at", "latest")

    store.chmod(0)
    refusal(node, "check")  # the primary then looks at the repository
    require_dumps()

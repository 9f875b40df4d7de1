"""A restore keeps what it has while the store is away."""
import time

from stores import archive, folder_store, lose_all_nodes, numbers, start_with_backup
from waiting import wait_until


def test_restore_outlasts_outages_of_the_store(make_cluster):
    cluster = make_cluster(1, start=False)
    store = folder_store(cluster)
    node = start_with_backup(cluster)
    for n in range(12):
        node.sql("INSERT INTO t VALUES (%s)", [n])
        archive(node)
    lose_all_nodes(cluster, RESTORE="latest")
    new = node.folder / "postgres/.new"
    # First while the files are copied, then while WAL is replayed.
    for sign, seconds in (("backup.manifest", 60), ("postmaster.pid", 20)):
        wait_until(f"there is {sign}", (new / sign).exists, step=0.002)
        store.chmod(0)
        time.sleep(seconds)
        assert (new / sign).exists()
        store.chmod(0o755)
    assert numbers(cluster.primary()) == list(range(12))
    assert "waits for the repository" in node.log("patroni") and "RESTORE=latest failed" not in node.log("patroni")

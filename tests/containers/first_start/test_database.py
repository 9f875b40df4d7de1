"""The first database, PostgreSQL in a small container, and nodes that are killed while they get their data."""
import pytest

from cluster import PGDATA
from waiting import run, wait_until
from witnesses import wait_for_write


def test_first_start_creates_the_database_and_its_owner(make_cluster):
    node = make_cluster(1, env={"POSTGRES_DB": "appdb", "POSTGRES_USER": "app", "POSTGRES_PASSWORD": "password-of-app"}).primary()
    login = {"dbname": "appdb", "user": "app", "password": "password-of-app"}
    wait_until("the application creates a table", lambda: node.sql("CREATE TABLE IF NOT EXISTS mine (v vector(3)); SELECT true", **login))
    assert node.sql("SELECT rolsuper FROM pg_roles WHERE rolname = 'app'") is False
    assert node.sql("SELECT pg_get_userbyid(datdba) FROM pg_database WHERE datname = 'appdb'") == "app"


def test_no_client_reaches_a_database_that_a_restart_would_delete(make_cluster):
    node, = make_cluster(1).nodes
    unfinished = wait_until("a client is let in", lambda: node.rows("SELECT name = '.new' FROM pg_ls_dir('.') name"), step=0.01)
    assert not any(flag for flag, in unfinished)


def test_small_container_is_enough(make_cluster):
    node = make_cluster(1, args=["--memory=1g", "--shm-size=64m"]).primary()
    assert node.sql("SHOW shared_buffers") == "256MB"
    assert node.sql("SET debug_parallel_query = on; SET work_mem = '64MB'; "
                    "SELECT count(*) FROM pg_class a JOIN pg_attribute b ON attrelid = a.oid") > 0
    bench = node.exec("sh", "-c", "/usr/lib/postgresql/$PG_MAJOR/bin/pgbench -U postgres -n -c 95 -j 2 -t 1 -f - postgres",
                      input="SELECT pg_sleep(2)")
    assert "95/95" in bench.stdout


def test_postgres_killed_during_a_commit_starts_again(cluster):
    """The session that waits for a standby lives on for a moment, and must not block the next start."""
    primary = cluster.primary()
    started = primary.sql("SELECT pg_postmaster_start_time()")
    receivers = {node: node.sql("SELECT pid FROM pg_stat_wal_receiver") for node in cluster.standbys()}
    for node, receiver in receivers.items():
        node.exec("kill", "-STOP", receiver)
    run("docker", "exec", "-d", primary.container, "psql", "-U", "postgres", "-c", "CREATE TABLE waits ()")
    wait_until("a commit waits", lambda: primary.sql("SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'SyncRep'"), step=0.2)
    primary.exec("sh", "-c", f"kill -KILL $(head -n 1 {PGDATA}/postmaster.pid)")
    for node, receiver in receivers.items():
        node.exec("kill", "-CONT", receiver, check=False)
    wait_until("PostgreSQL runs again", lambda: primary.sql("SELECT pg_postmaster_start_time()") > started)
    cluster.wait_streaming()


@pytest.mark.parametrize("label", [".new/backup_label", "backup_label"], ids=["during", "just-after"])
def test_interrupted_clone_begins_again(cluster, label):
    """The old database is set aside. The clone is made in a folder of its own, and then moves up."""
    standby = cluster.standbys()[0]
    data = standby.folder / "postgres"
    cluster.primary().sql("CREATE TABLE large AS SELECT md5(i::text) FROM generate_series(1, 2000000) i", timeout=300)
    standby.exec("patronictl", "reinit", standby.env["APP_NAME"], standby.name, "--force")
    wait_until("the first file of the clone arrives", (data / label).exists, step=0.02)
    standby.kill()
    assert (data / label).exists(), "the node was killed too late"
    assert "is not empty" not in standby.log()
    standby.start()
    cluster.wait_streaming()
    wait_until("the clone has all rows", lambda: standby.sql("SELECT count(*) FROM large") == 2000000)


def test_interrupted_clone_into_an_empty_volume_begins_again(cluster):
    standby = cluster.standbys()[0]
    data = standby.folder / "postgres"
    cluster.primary().sql("CREATE TABLE large AS SELECT md5(i::text) FROM generate_series(1, 2000000) i", timeout=300)
    standby.wipe("postgres")
    standby.start()
    wait_until("the first file of the clone arrives", (data / ".new/backup_label").exists, step=0.02)
    standby.kill()
    assert not (data / ".new/global/pg_control").exists() and not (data / "global/pg_control").exists(), "the node was killed too late"
    standby.start()
    cluster.wait_streaming()
    wait_until("the clone has all rows", lambda: standby.sql("SELECT count(*) FROM large") == 2000000)


def test_interrupted_creation_begins_again(make_cluster):
    cluster = make_cluster()
    first, *_ = wait_until("a node makes the database",
                           lambda: [node for node in cluster.nodes if (node.folder / "postgres/PG_VERSION").exists()], step=0.05)
    first.kill()
    first.start()
    wait_for_write(cluster.wait_streaming())

"""The volumes, backups and dumps that earlier releases have stored open in this checkout's image."""
import os

import pytest

from applications import APP_VARIABLES
from cluster import PGDATA
from frozen import facts, releases_with, thaw, unpack
from releases import FIRST_RELEASE
from sources import APP, AS_APP, PASSWORD, Source, contents
from stores import POSTGRES, archive, backups, folder_store, numbers, restored, wait_for_status
from test_update import CHECKSUM, fail_over, identities
from upgrade.upgrading import RAISED, major_of
from waiting import wait_until

WITH_BACKUPS = [release for release in releases_with("cluster") if release != FIRST_RELEASE]
IN_BERLIN = {**APP_VARIABLES, "POSTGRES_SETTINGS": "timezone=Europe/Berlin"}
NO_BACKUP_IS_DUE = {"BACKUP_EVERY": "36500d", "BACKUP_FULL_EVERY": "36500d"}  # however old the frozen one is by now
SOURCE = 9  # its host
PLAIN_POSTGRES = f"""
PATH=/usr/lib/postgresql/17/bin:$PATH; export PGDATA={PGDATA}; echo "$0" > /tmp/password
[ -e $PGDATA/PG_VERSION ] || initdb --no-sync --locale=C --encoding=UTF8 --pwfile=/tmp/password
echo 'host all all samenet scram-sha-256' > $PGDATA/pg_hba.conf
exec postgres -F -h '*' -k /tmp -c wal_level=logical"""


@pytest.mark.parametrize("release", WITH_BACKUPS)
def test_cluster_and_its_backups_go_on(make_cluster, release):
    noted = facts(release, "cluster")
    cluster = thaw(make_cluster, release, "cluster", env=NO_BACKUP_IS_DUE)
    frozen_backups = sorted(file.parent.name for file in folder_store(cluster).glob("backup/main/2*/backup.manifest"))
    cluster.start()
    primary = cluster.wait_healthy()
    assert identities(primary) == noted["identities"]
    assert [node.sql(CHECKSUM) for node in cluster.nodes] == [noted["checksum"]] * 3
    primary.sql("INSERT INTO t VALUES (3)")
    archive(primary)
    assert backups(primary) == frozen_backups, "the restore must start from a backup of the release"
    node = restored(cluster)
    assert (node.sql(CHECKSUM), numbers(node)) == (noted["checksum"], [1, 2, 3])


def test_cluster_of_the_first_release_goes_on(make_cluster):
    noted = facts(FIRST_RELEASE, "cluster")
    cluster = thaw(make_cluster, FIRST_RELEASE, "cluster")
    cluster.start()
    primary = cluster.wait_healthy()
    assert identities(primary) == noted["identities"]
    fail_over(cluster, cluster.writer())
    rewind = {"user": "rewind", "password": primary.env["POSTGRES_REPLICATION_PASSWORD"]}
    for node in cluster.nodes:
        assert node.sql(CHECKSUM) == noted["checksum"]
        assert node.sql("SHOW max_connections") == "300"
        assert node.sql("SELECT length(pg_read_binary_file('PG_VERSION'))", **rewind) > 0


@pytest.mark.parametrize("release", WITH_BACKUPS)
def test_backup_restores_a_moment(make_cluster, release):
    noted = facts(release, "cluster")
    cluster = make_cluster(1, start=False, env={"RESTORE": noted["moment"]})
    unpack(release, "cluster", cluster.folder, "store")
    folder_store(cluster)
    cluster.start()
    node = cluster.primary()
    assert (node.sql(CHECKSUM), numbers(node)) == (noted["checksum"], [1])


@pytest.mark.parametrize("release", releases_with("dump"))
def test_dump_is_verified_and_extracted(make_cluster, release):
    """The node makes no dump of its own in its first 15 minutes."""
    cluster = thaw(make_cluster, release, "dump", env=IN_BERLIN)
    node, = cluster.nodes
    node.start()
    wait_until("it is verified", lambda: node.status().get("dumps", {}).get("copies") == 1)
    found = node.exec("fluxpgctl", "backup", "extract", "--at=latest", "--table=people", "--column=short").stdout
    assert found == "Zoe in Europe/Berlin\n"


@pytest.mark.parametrize("release", releases_with("upgraded"))
def test_upgraded_node_keeps_its_rows_and_both_ways_back(make_cluster, both_majors, release):
    noted = facts(release, "upgraded")
    cluster = thaw(make_cluster, release, "upgraded", image=both_majors, env=RAISED)
    os.utime(cluster.nodes[0].folder / "postgres/pgsql_tmp.set-aside/pgsql_tmp.before-upgrade")  # it is deleted when it is a week old
    cluster.start()
    node = cluster.wait_healthy()
    assert (major_of(node), node.sql(CHECKSUM), identities(node)) == (18, noted["checksum"], noted["identities"])
    first_row = "\n1\t" + node.sql("SELECT text FROM filled WHERE n = 1")
    assert first_row in node.exec("fluxpgctl", "backup", "extract", "--at=latest", "--table=filled").stdout
    assert first_row in node.exec("fluxpgctl", "upgrade", "extract", "--database=postgres").stdout


def start_source(cluster):
    """It runs the image's PostgreSQL, because that of this machine may have another major than its frozen files."""
    folder = cluster.folder / "source"
    folder.mkdir(mode=0o700, exist_ok=True)
    os.chown(folder, POSTGRES, POSTGRES)
    source = Source(f"{cluster.subnet}.{SOURCE}", 5432)
    source.container = cluster.run_beside(SOURCE, "sh", "-ec", PLAIN_POSTGRES, PASSWORD,
                                          args=["--user=postgres", "--stop-signal=SIGINT", f"--volume={folder}:{PGDATA}"])
    wait_until("the source answers", lambda: source.sql("SELECT true", database="postgres"))
    return source


@pytest.mark.parametrize("release", releases_with("following"))
def test_import_follows_on_and_finishes(make_cluster, release):
    cluster = thaw(make_cluster, release, "following", env={**APP, "IMPORT_FOLLOW": "on"})
    node, = cluster.nodes
    source = start_source(cluster)
    source.sql("INSERT INTO orders (customer) VALUES (1); CREATE INDEX late ON orders_0 (customer)")
    node.env["IMPORT_FROM"] = source.url()
    node.start()
    wait_for_status(node, "MB behind")
    assert "since the copy: index public.late. Add" in node.ctl("import", "finish").stderr
    source.sql("DROP INDEX late; REFRESH MATERIALIZED VIEW \"Books\".totals")
    node.exec("fluxpgctl", "import", "finish")
    assert "at the copy" in node.ctl("import", "report").stdout
    assert contents(node.connect(**AS_APP)) == contents(source.connect()) and source.ours() == []

"""A restore gives the database as it was, from a backup that works."""
import re
import shutil

import psycopg2
import pytest

from cluster import PGDATA
from stores import archive, backups, folder_store, moment, numbers, restored, start_with_backup, status_text, wait_for_status
from waiting import wait_until

APP = {"POSTGRES_USER": "app", "POSTGRES_PASSWORD": "first-password-of-app", "POSTGRES_DB": "appdb"}


def test_dropped_database_returns_with_passwords_and_settings(make_cluster):
    cluster = make_cluster(1, start=False, env={**APP, "POSTGRES_SETTINGS": "work_mem=8MB, temp_buffers=9MB"})
    folder_store(cluster)
    node = start_with_backup(cluster)
    node.sql("CREATE TABLE kept AS SELECT generate_series(1, 1000) n; DROP EXTENSION vector", dbname="appdb")
    node.sql("ALTER ROLE app PASSWORD 'second' NOCREATEDB")
    note = "SELECT shobj_description(to_regrole('fluxpg_backups'), 'pg_authid')"
    before = wait_until("the settings are noted", lambda: node.sql(note))
    node.exec("patronictl", "edit-config", "--force", "-p", "timezone=Asia/Tokyo", "-p", "work_mem=16MB", "-p", "temp_buffers=10MB",
              "-p", "max_prepared_transactions=7", "-s", "loop_wait=4")
    wait_until("the new ones are noted", lambda: node.sql(note) != before)
    node.sql("ALTER ROLE postgres PASSWORD 'second'")
    node.env["POSTGRES_SUPERUSER_PASSWORD"], variable = "second", node.env["POSTGRES_SUPERUSER_PASSWORD"]
    wanted = moment(node)
    node.sql("DROP DATABASE appdb WITH (FORCE)")
    archive(node)

    node.wipe()
    node.replace(env={"RESTORE": wanted, "POSTGRES_SUPERUSER_PASSWORD": variable, "POSTGRES_SETTINGS": "work_mem=8MB, temp_buffers=11MB"})
    node.env["POSTGRES_SUPERUSER_PASSWORD"] = "second"
    cluster.wait_healthy()
    app = {"user": "app", "password": "second", "dbname": "appdb"}
    assert node.sql("SELECT count(*) FROM kept", dbname="appdb") == 1000
    assert node.sql("SELECT count(*) FROM pg_extension, pg_roles WHERE rolname = user AND NOT rolcreatedb", **app) == 1
    with pytest.raises(psycopg2.OperationalError, match="password authentication failed"):
        node.sql("SELECT", **{**app, "password": APP["POSTGRES_PASSWORD"]})
    shown = [node.sql(f"SHOW {name}") for name in ("timezone", "work_mem", "temp_buffers", "max_prepared_transactions")]
    assert shown == ["Asia/Tokyo", "16MB", "11MB", "7"]
    assert "loop_wait: 4" in node.exec("patronictl", "show-config").stdout


@pytest.mark.parametrize("damage", ["page", "lost files", "wrong bytes"])
def test_restore_passes_over_a_damaged_backup(make_cluster, damage):
    cluster = make_cluster(1, start=False)
    store = folder_store(cluster)
    node = start_with_backup(cluster)
    node.sql("INSERT INTO t SELECT generate_series(1, 1000)")
    node.exec("fluxpgctl", "backup", "now", "full")
    if damage == "page":
        node.sql("CHECKPOINT")
        node.exec("dd", "if=/dev/urandom", f"of={PGDATA}/" + node.sql("SELECT pg_relation_filepath('t')"), "bs=100", "seek=50", "count=1",
                  "conv=notrunc")
    node.exec("fluxpgctl", "backup", "now", "full")
    bundles = store / "backup/main" / backups(node)[-1] / "bundle"
    if damage == "lost files":
        shutil.rmtree(bundles)
    elif damage == "wrong bytes":
        with open(bundles / "1", "r+b") as bundle:
            bundle.seek(200000)
            bundle.write(b"x" * 5000)
    else:
        assert "WITH DAMAGED PAGES" in node.ctl("backup", "list").stdout
    archive(node)
    assert len(numbers(restored(cluster))) == 1000
    assert ("an older backup was used" in wait_for_status(node, "was restored up to")) == (damage != "page")


def test_role_of_the_host_reaches_pgbackrest(make_cluster):
    """The token's file is missing, so no request is made."""
    cluster = make_cluster(1, env={
        "BACKUP_TYPE": "s3", "BACKUP_S3_KEY_TYPE": "web-id", "BACKUP_S3_BUCKET": "b", "BACKUP_S3_REGION": "any",
        "BACKUP_S3_ENDPOINT": "127.0.0.1", "AWS_ROLE_ARN": "role", "AWS_WEB_IDENTITY_TOKEN_FILE": "/no-token"})
    node, = cluster.nodes
    assert re.search(r"cannot be used: [^[]*/no-token", wait_for_status(node, "[no-database]"))
    node.exec("fluxpgctl", "found", "--new-database")
    cluster.primary()
    wait_until("the backups name the token", lambda: "/no-token" in (said := status_text(node)) and "[no-database]" not in said)


# pgBackRest asks PostgreSQL for the time.
WRONG_CLOCK = """ALTER FUNCTION clock_timestamp RENAME TO right_clock;
CREATE FUNCTION pg_catalog.clock_timestamp() RETURNS timestamptz RETURN right_clock() + '400 days'"""
RIGHT_CLOCK = "DROP FUNCTION clock_timestamp; ALTER FUNCTION right_clock RENAME TO clock_timestamp"


@pytest.mark.parametrize("kind", ["full", "diff"])
def test_backups_go_on_after_one_from_the_future(make_cluster, kind):
    cluster = make_cluster(1, start=False, env={"BACKUP_EVERY": "1min", "BACKUP_FULL_EVERY": "1min"})
    folder_store(cluster)
    node = start_with_backup(cluster)
    node.sql(WRONG_CLOCK)
    node.exec("pgbackrest", "--stanza=main", f"--type={kind}", "backup", user="postgres")
    node.sql(RIGHT_CLOCK)
    future = backups(node)[-1]
    first = backups(node)[0]
    assert future[-16:-12] > first[:4]
    wait_until("a full one with today's date follows", lambda: future not in (now := backups(node)) and now[-1][:16] != first, step=5)
    assert "backups:" not in status_text(node)


def test_replayed_wal_keeps_to_the_limit_of_flux(make_cluster):
    """The margin is the real one, because what a restore writes until it has ended does not shrink with the limit."""
    cluster = make_cluster(1, start=False)
    folder_store(cluster)
    node = start_with_backup(cluster)
    node.exec("sed", "-i", "s/^FOR_WAL = .*/FOR_WAL = 0/; s/^ON_FLUX = .*/ON_FLUX = 1_200_000_000/",
              "/usr/lib/python3/dist-packages/fluxpg/backup/scratch.py")
    node.sql("CREATE TABLE wide AS SELECT repeat('x', 1900) FROM generate_series(1, 600000)")
    archive(node)
    sizes = node.exec("sh", "-c", """backup prove >&2 & while kill -0 $! 2> /dev/null; do
                                       du -sbc /var/lib/postgresql/restore-* /tmp 2> /dev/null | tail -1 | cut -f1; sleep 0.05
                                     done""", user="postgres").stdout.split()
    print("largest size:", largest := max(map(int, sizes)))
    assert 600_000_000 < largest < 1_200_000_000
    assert "restore-" not in node.exec("ls", "/var/lib/postgresql").stdout
    wait_for_status(node, "verified without a restore")


@pytest.mark.parametrize("room", [True, False])
def test_standby_proves_the_backups(make_cluster, room):
    cluster = make_cluster(2, start=False, env={"BACKUP_VERIFY_EVERY": "1min"})
    store = folder_store(cluster)
    primary = start_with_backup(cluster)
    standby, = cluster.standbys()
    if not room:
        standby.exec("sed", "-i", "s/^FOR_WAL = .*/FOR_WAL = 1 << 50/", "/usr/lib/python3/dist-packages/fluxpg/backup/scratch.py")
    wait_for_status(standby, "restored in a test" if room else "verified without a restore")
    wait_until("the primary knows it", lambda: "fluxpg_backup_verified_timestamp_seconds" in primary.ctl("metrics").stdout, step=2)
    shutil.rmtree(store / "backup/main" / backups(primary)[-1] / "bundle")
    wait_for_status(primary, "failed their restore test")
    assert "failed their restore test" in standby.log("backup") and "failed their restore test" not in primary.log("backup")
    wait_until("a new backup passes", lambda: len(backups(primary)) == 2 and primary.ctl("status").returncode == 0, step=3)


def test_name_of_a_database_need_not_be_utf8(make_cluster):
    cluster = make_cluster(1, start=False)
    folder_store(cluster)
    node = start_with_backup(cluster)
    node.sql("CREATE DATABASE latin ENCODING 'LATIN1' LOCALE 'C' TEMPLATE template0")
    node.sql('CREATE DATABASE "süd"', dbname="latin")
    archive(node)
    assert restored(cluster).sql(r"SELECT count(*) FROM pg_database WHERE textsend(datname) = '\x73fc64'") == 1

"""`first-aid clear` on a plain PostgreSQL in one container, without Patroni and fluxpgd."""
import pytest

from waiting import run

pytestmark = pytest.mark.xdist_group("first_aid")
ASIDE = "pgsql_tmp.set-aside"
SCRATCH = "pg_dynshmem pg_notify pg_replslot pg_serial pg_snapshots pg_stat pg_stat_tmp pg_subtrans"
FOLDERS = [*SCRATCH.split(), "pg_commit_ts", "pg_logical/snapshots", "pg_logical/mappings", "pg_wal/archive_status", "pg_wal/summaries"]
FILES = ["postmaster.pid", "postmaster.opts", "current_logfiles", "current_logfiles.tmp", "postgresql.auto.conf.tmp", "base/5/PG_VERSION",
         "global/pg_internal.init", "base/5/pg_internal.init", "pg_logical/replorigin_checkpoint.tmp", "pg_stat/pgstat.stat",
         "pg_stat/pg_stat_statements.stat", "pg_subtrans/0000", "pg_notify/000000000000000", "pg_serial/0000", "pg_dynshmem/mmap.1",
         "pg_snapshots/00000003-00000002-1", "pg_logical/mappings/map-rubbish", "pg_replslot/kept/state.tmp", "pg_replslot/new"]
DAMAGES = {"missing folder": ("rm -r $f", FOLDERS), "file for a folder": ("rm -rf $f; noise $f", [*FOLDERS, "base/pgsql_tmp"]),
           "closed folder": ("chmod 0 $f", FOLDERS), "noise": ("noise $f", FILES), "folder for a file": ("rm -f $f; mkdir -p $f/x", FILES)}
TOOLS = """
PATH=/usr/lib/postgresql/$PG_MAJOR/bin:$PATH; export PGDATA=/tmp/data
noise() { yes 'no data' | head -c 3000 | tr ' ' '\\377' > $1; }
start() { pg_ctl -s -l /tmp/log -o '-c shared_preload_libraries=pg_stat_statements -c logging_collector=on -c fsync=off' start; }
stop() { pg_ctl -s stop -m ${1:-fast}; }
sql() { psql -qAtv ON_ERROR_STOP=1 "$@"; }
serves() {
  sql -c 'LISTEN c' -c 'NOTIFY c' -c 'SELECT pg_export_snapshot()' -c "ALTER SYSTEM SET work_mem = '64kB'" -c 'SET work_mem = 64' \\
      -c 'SELECT count(*) FROM (SELECT * FROM t ORDER BY -n) s' -c "SELECT pg_create_physical_replication_slot('new')" \\
      -c "SELECT pg_drop_replication_slot('new')" -c CHECKPOINT > /dev/null && [ $(sql -c 'SELECT count(*) FROM t') = 9000 ]
}
empty() { mkdir -p $PGDATA; chmod -R u+rwx $PGDATA; rm -r $PGDATA; mkdir $PGDATA; cd $PGDATA; }
fresh() { empty; cp -a /tmp/sound/. .; }
clear() { first-aid clear $PGDATA; }
"""


@pytest.fixture(scope="module")
def shell(image):
    container = run("docker", "run", "-d", "--rm", "--init", "--network=none", "--no-healthcheck", "--user=postgres", image,
                    "sleep", "1800").stdout.strip()

    def in_container(script):
        return run("docker", "exec", container, "bash", "-ec", f"{TOOLS}trap 'stop immediate 2> /dev/null || true' EXIT\n{script}").stdout
    try:
        in_container("""initdb --no-sync --wal-segsize=1; start; sql -c 'CREATE TABLE t AS SELECT generate_series(1, 9000) n'
                        sql -c "SELECT pg_create_physical_replication_slot('kept')"; stop; mv /tmp/data /tmp/sound""")
        yield in_container
    finally:
        run("docker", "rm", "-f", "-v", container)


@pytest.mark.parametrize("damage", DAMAGES)
def test_what_holds_no_data_is_mended(shell, damage):
    command, paths = DAMAGES[damage]
    shell(f"fresh; for f in {' '.join(paths)}; do {command}; done; clear; start; serves")


def test_what_may_have_held_data_is_not_faked(shell):
    lost = "pg_xact pg_multixact pg_twophase pg_tblspc pg_logical pg_wal pg_commit_ts global/pg_filenode.map base/5/pg_filenode.map"
    assert shell(f"""fresh; echo 'track_commit_timestamp = on' >> postgresql.conf; start; stop; rm -r {lost} base/5/PG_VERSION; clear
                     ls -d {lost} base/5/PG_VERSION 2> /dev/null || true""") == ""


def test_slots_their_files_and_the_reserve_stay(shell):
    files = "pg_logical/snapshots/0-1A2B.snap pg_logical/mappings/map-5-4ef-0_1A2B-2e5-2e6 pg_stat_tmp/fluxpg-reserve"
    shell(f"fresh; touch {files}; clear; ls {files} pg_replslot/kept/state")


def test_caches_of_the_catalogs_are_removed_while_postgresql_runs(shell):
    shell("""fresh; start; mkdir /tmp/space; sql -c "CREATE TABLESPACE s LOCATION '/tmp/space'" -c 'CREATE DATABASE d TABLESPACE s'
             sql -d d -c ''; pid=$(head -1 postmaster.pid)
             caches=$(ls global/pg_internal.init base/5/pg_internal.init pg_tblspc/*/*/*/pg_internal.init)
             for f in $caches; do printf '\\377\\377\\377\\377' | dd of=$f bs=1 seek=12 conv=notrunc status=none; done
             clear; for f in $caches; do [ ! -e $f ]; done; serves; sql -d d -c ''; [ $pid = $(head -1 postmaster.pid) ]""")


@pytest.mark.parametrize("content", [
    "", "mkdir -p lost+found pgsql_tmp.set-aside/old", "mkdir .new", "mkdir pg_wal base; touch backup_label PG_VERSION",
    f"mkdir -p global {ASIDE}/pgsql_tmp.upgrade/work; touch PG_VERSION global/pg_control {ASIDE}/pgsql_tmp.upgrade/work/switching",
    "mkdir global .new; touch PG_VERSION global/pg_control", "mkdir global; touch global/pg_control",
    "mkdir global; touch PG_VERSION global/pg_control backup_label backup_manifest.tmp", f"mkdir {SCRATCH}; touch pg_stat/unknown"])
def test_directory_without_a_complete_database_is_left_alone(shell, content):
    shell(f'empty\n{content}\nbefore=$(find); clear; [ "$before" = "$(find)" ]')


def test_nothing_is_mended_without_the_lock(shell):
    said = shell("""fresh; rm -r pg_notify; touch postmaster.pid
                    flock . first-aid clear $PGDATA 2>&1 || ls -d pg_notify postmaster.pid || true""")
    assert said == "first-aid: another program works in /tmp/data, so nothing is done there now\npostmaster.pid\n"


def test_scratch_folders_without_a_database_are_removed(shell):
    assert shell(f"""empty; mkdir {SCRATCH} pgsql_tmp.set-aside
                     touch pg_stat_tmp/fluxpg-reserve patroni.dynamic.json; migrate-volume $PGDATA; ls -A""") == "pgsql_tmp.set-aside\n"


@pytest.mark.parametrize("megabytes, into, kept", [(1, ASIDE, "1"), (30, ASIDE, "0"), (1, f"{ASIDE}/own-commits", "1")])
def test_tablespace_is_set_aside_if_it_fits(image, megabytes, into, kept):
    script = f"""cd /data; mkdir -p base global pg_tblspc /space/PG_17; touch PG_VERSION; ln -s /space pg_tblspc/16500
        head -c {megabytes}M /dev/zero > /space/PG_17/rows; set-database-aside /data /data/{into}
        cp -a /data/{into}/2* /tmp/copy; echo $(ls /space) $(ls /data) $(find -L /tmp/copy/pg_tblspc -path '*/16500/PG_17/rows' | wc -l)"""
    done = run("docker", "run", "--rm", "--no-healthcheck", "--network=none", "--user=postgres", "--tmpfs=/data:size=20m,mode=1777",
               "--tmpfs=/space:size=40m,mode=1777", image, "sh", "-ec", script)
    assert done.stdout.split() == [ASIDE, kept]

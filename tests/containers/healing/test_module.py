"""The module stays in its server, fits it, reads no freed memory, and works beside extensions."""
import contextlib
import json
import secrets
import shutil

import pytest

from applications import APP
from cluster import PGDATA, ROOT
from test_new_timeline import Container, compile_module, running
from waiting import CommandFailed, run, wait_until
from wire import Refused, Wire

HAS_MODULE = "SELECT current_setting('fluxpg.changes', true) IS NOT NULL"
SERVER_MESSAGES = "/var/run/postgresql/testimony.jsonl"


@pytest.fixture
def box(image):
    with running(image, kind=Container) as made:
        made.shell("initdb -N old")
        yield made


@contextlib.contextmanager
def derived(image, steps):
    name = f"fluxpg-test:{secrets.token_hex(4)}"
    run("docker", "build", "-q", "-t", name, "-f", "-", ROOT, input=f"FROM {image}\n{steps}", timeout=1200)
    try:
        yield name
    finally:
        run("docker", "rmi", name, check=False)


def test_pg_ctl_restart_keeps_the_module(box):
    box.start("old")
    for _ in range(2):
        box.shell("pg_ctl restart -D old -l old.log")
        assert box.sql("old", HAS_MODULE) == "t"
    box.sql("old", "CREATE EXTENSION vector")  # PostgreSQL finds its files by the name of its program


def test_pg_ctl_gives_the_module_only_to_the_server_of_the_node(make_cluster):
    node = make_cluster(1).wait_healthy()
    node.exec("patronictl", "pause", "--wait")
    for script in (f"pg_ctl -D {PGDATA} restart -o -cwork_mem=5MB", f"cd {PGDATA}; pg_ctl stop -D.; pg_ctl start --pgdata=.",
                   f"export PGDATA={PGDATA}/; pg_ctl stop; pg_ctl start"):
        node.exec("su", "-", "postgres", "-c", f"set -e; {script} -l /tmp/log")
        assert node.exec("psql", "-Upostgres", "-Atc", HAS_MODULE).stdout == "t\n"
    node.exec("sh", "-ec", "pg_ctl init -D /tmp/other -o -N; pg_ctl start -D /tmp/other -l /tmp/log -o '-p 5999'", user="postgres")
    assert node.exec("psql", "-Upostgres", "-p5999", "-Atc", HAS_MODULE).stdout == "f\n"


@pytest.mark.alone
def test_build_refuses_the_headers_of_another_package():
    copy = "COPY database database/"
    other = "RUN sed -i '/define PG_VERSION /s/(Debian/(Stale/' /headers/pg_config.h"
    stale = (ROOT / "docker/Dockerfile").read_text().replace(copy, f"{other}\n{copy}")
    with pytest.raises(CommandFailed, match=r"headers of PostgreSQL .*Stale.*--no-cache"):
        run("docker", "build", "--force-rm", "-f", "-", ".", input=stale, cwd=ROOT, timeout=3600)


def test_module_refuses_another_major_version(image, tmp_path):
    shutil.copytree(ROOT / "database/extension", tmp_path / "module")
    module = compile_module(image, tmp_path, r"sed -i -E '/define PG_MAJORVERSION(_NUM)? /s/[0-9]+/16/' /headers/pg_config.h")
    with running(image, module, kind=Container) as box:
        box.shell("initdb -N old")
        assert "built for PostgreSQL 16" in box.shell("timeout 60 postgres-with-module -D old 2>&1 || test $? = 1")


# PostgreSQL keeps up to 100 freed memory contexts for later use, where no tool sees a stale read. churn() makes it give them back.
# That works at the second call, because the first one puts the procedure's own plans into them.
ENDINGS = r"""
CREATE TABLE t (n int PRIMARY KEY);
CREATE TABLE parts (n int) PARTITION BY LIST (n); CREATE TABLE part PARTITION OF parts FOR VALUES IN (1);
CREATE PROCEDURE churn() LANGUAGE plpgsql AS $$ BEGIN
  FOR i IN 1..300 LOOP EXECUTE format('PREPARE s%s AS SELECT 1', i); END LOOP;
  FOR i IN 1..300 LOOP EXECUTE format('DEALLOCATE s%s', i); END LOOP; END $$;
CREATE PROCEDURE ends(commits bool) LANGUAGE plpgsql AS $$ BEGIN
  TRUNCATE t; ALTER ROLE pool PASSWORD 'x'; IF commits THEN COMMIT; ELSE ROLLBACK; END IF; CALL churn(); END $$;
CREATE PROCEDURE rolls_back(n int) LANGUAGE plpgsql AS $$ BEGIN ROLLBACK; CALL churn(); END $$;
CREATE ROLE pool;
CALL rolls_back($1) \bind 1 \g
CALL rolls_back($1) \bind 2 \g
CALL ends($1) \bind false \g
CALL ends($1) \bind true \g
DO $$ BEGIN CALL ends(false); CALL ends(true); END $$ \bind \g
DO $$ BEGIN ALTER ROLE pool NOLOGIN; DROP TABLE t; RAISE 'undo'; EXCEPTION WHEN raise_exception THEN CALL churn(); END $$ \bind \g
""" + "".join(f"{statement} \\bind \\g\n" for statement in (
    "VACUUM FULL t", "CLUSTER t USING t_pkey", "CLUSTER", "CREATE INDEX CONCURRENTLY i ON t (n)", "REINDEX TABLE CONCURRENTLY t",
    "REINDEX SCHEMA public", "DROP INDEX CONCURRENTLY i", "ALTER TABLE parts DETACH PARTITION part CONCURRENTLY",
    "BEGIN", "SAVEPOINT s", "DROP TABLE t", "ROLLBACK TO s", "ROLLBACK AND CHAIN", "ROLLBACK",
    "DEALLOCATE ALL", "DISCARD ALL"))
SANITIZED = r"""
COPY . /source/
RUN add-packages g++ cmake make libc6-dev libssl-dev libkrb5-dev && /source/base/cmake/fetch-postgres-headers $PG_MAJOR /headers \
  && CFLAGS=-fsanitize=address cmake -S /source/docker/image -B /files -DPG_MAJOR=$PG_MAJOR -DPOSTGRES_HEADERS=/headers \
  && cmake --build /files --target fluxpg && cd /usr/lib/postgresql/$PG_MAJOR && cp /files/database/fluxpg.so lib \
  && options=detect_leaks=0:detect_stack_use_after_return=0:abort_on_error=1 \
  && sed -i "s|^LD_PRELOAD=|ASAN_OPTIONS=$options LD_PRELOAD=$(gcc -print-file-name=libasan.so):|" bin/postgres-with-module"""


def test_no_statement_is_read_after_its_transaction_has_ended(image):
    with derived(image, SANITIZED) as sanitized, running(sanitized, kind=Container) as box:
        box.shell("initdb -N old")
        box.start("old")
        played = run("docker", "exec", "-i", box.container, "psql", "-Upostgres", "-p5501", "-vON_ERROR_STOP=1", input=ENDINGS, check=False)
        assert played.returncode == 0, played.stderr + box.shell("grep -A30 AddressSanitizer: old.log || true")


@pytest.mark.xdist_group("one node")
def test_explain_of_a_statement_that_executes_itself_fails(shared_node):
    """A plain PostgreSQL cannot be the measure here, because it crashes."""
    with Wire(shared_node.address, 5433, APP["password"], user="app", database="appdb") as session:
        session.prepare("own", "EXECUTE own")
        session.prepare("table", 'CREATE TEMP TABLE x AS EXECUTE "table"')
        for statement in ("EXECUTE own", "CREATE TEMP TABLE x AS EXECUTE own", "ANALYZE CREATE TEMP TABLE x AS EXECUTE own",
                          'EXECUTE "table"'):
            with pytest.raises(Refused, match="stack depth limit exceeded"):
                session.sql(f"EXPLAIN {statement}")


def test_temporary_objects_are_no_change(box):
    box.start("old")
    statements = "CREATE TEMP TABLE t (); ALTER TABLE t ADD n int; CREATE TABLE u ()"
    box.sql("old", statements)
    assert box.sql("old", "SHOW fluxpg.changes") == "0"
    box.sql("old", statements.replace("CREATE TABLE u ()", "ALTER TABLE u ADD n int"))
    assert box.sql("old", "SHOW fluxpg.changes") == "1"


@pytest.mark.parametrize("promote", ["pg_promote()", "pg_wal_replay_resume(), pg_promote()"], ids=["paused", "resumed"])
def test_promoted_standby_waits_for_the_old_lease(box, promote):
    """Its replay is paused, so it learns of the lease late. Only `resumed` is always promoted in less time than the lease lasts."""
    mark = box.shell("python3 -c 'import fluxpg.contract as c; print(c.LOCAL_READS_MARK)'")
    run("docker", "exec", box.container, "install", "-D", "-m644", "/dev/null", mark)
    box.shell("echo 'fsync = off' >> old/postgresql.conf")
    box.start("old")
    box.sql("old", "CREATE ROLE fluxpg_pool LOGIN")
    box.shell("pg_basebackup -N -c fast -R -p 5501 -D new")
    box.start("new")
    box.shell("echo \"synchronous_standby_names = '*'\" >> old/postgresql.conf; pg_ctl reload -D old")
    wait_until("it is synchronous", lambda: box.sql("old", "SELECT sync_state FROM pg_stat_replication") == "sync", step=0.1)
    box.sql("new", "SELECT pg_wal_replay_pause(), pg_sleep(1)")
    # psql ends at the answer, which it does not know.
    box.shell("psql -p 5501 -U fluxpg_pool postgres -c '-- fluxpg: lease walreceiver' || true")
    waited = box.shell(f"""psql -p 5502 -Atq -c "SELECT set_config('app.began', now()::text, false), {promote}" \
                          -c 'CREATE TABLE t ()' -c "SELECT now() - current_setting('app.began')::timestamptz >= '0.9 s'" | tail -n 1""")
    assert waited == "t"


def read_server_messages(box):
    return [json.loads(line) for line in box.shell(f"cat {SERVER_MESSAGES} || true").splitlines()]


def has_server_messages(box, process, severity, text):
    return any((line["process"], line["severity"]) == (process, severity) and text in line["message"] for line in read_server_messages(box))


def test_log_level_hides_nothing_from_the_server_messages(box):
    box.shell("echo 'log_min_messages = panic' >> old/postgresql.conf")
    box.start("old")
    assert box.sql("old", "SHOW log_min_messages") == "panic"
    assert has_server_messages(box, "postmaster", "LOG", "ready to accept connections")
    box.shell("psql -p 5501 -c nonsense || pg_ctl stop -D old")
    box.shell("postgres-with-module -D old -c shared_preload_libraries=nosuch 2>> old.log || true")
    assert has_server_messages(box, "postmaster", "FATAL", "nosuch")
    assert box.shell("cat old.log") == ""
    box.shell("rm old/pg_wal/0*; postgres-with-module -D old 2>> old.log || true")
    assert has_server_messages(box, "startup", "PANIC", "could not locate a valid checkpoint record")
    assert "PANIC" in box.shell("cat old.log")


def test_statements_leave_no_server_messages(box):
    forged = r"DO \$\$ BEGIN RAISE LOG 'forged'; RAISE 'forged'; END \$\$"
    box.start("old")
    box.shell(f'psql -p 5501 -c "SET exit_on_error = on" -c "{forged}" || psql -p 5501 -U forged || pg_ctl stop -m immediate -D old')
    assert "LOG:  forged" in box.shell(f'echo "{forged}" | postgres-with-module --single -D old postgres 2>&1')
    assert has_server_messages(box, "single-user", "LOG", "automatic recovery in progress")
    assert [line for line in read_server_messages(box) if "forged" in str(line)] == []


# An extension that keeps all messages to itself, and has a worker that fails.
RUDE = r"""
#include "postgres.h"
#include "fmgr.h"
#include "postmaster/bgworker.h"
PG_MODULE_MAGIC;
static void swallow(ErrorData* error) {}
void _PG_init(void) {
  BackgroundWorker worker = {.bgw_name = "forged", .bgw_flags = BGWORKER_SHMEM_ACCESS, .bgw_start_time = BgWorkerStart_RecoveryFinished,
                             .bgw_restart_time = BGW_NEVER_RESTART, .bgw_library_name = "nosuch", .bgw_function_name = "nosuch"};
  RegisterBackgroundWorker(&worker);
  emit_log_hook = swallow;
}"""


def test_extension_neither_hides_nor_forges_server_messages(image, tmp_path):
    shutil.copytree(ROOT / "database/extension", tmp_path / "module")
    (tmp_path / "rude.c").write_text(RUDE)
    compile_module(image, tmp_path, "gcc -shared -fPIC -D_GNU_SOURCE -isystem /headers rude.c -o rude.so")
    with running(image, f"--volume={tmp_path}/rude.so:/rude.so", kind=Container) as box:
        box.shell("initdb -N old; echo \"shared_preload_libraries = '/rude.so'\" >> old/postgresql.conf")
        box.start("old")
        wait_until("the worker has failed", lambda: box.shell("grep 'forged.* exited' old.log"), step=0.1)
        assert has_server_messages(box, "postmaster", "LOG", "ready to accept connections")
        assert [line for line in read_server_messages(box) if "forged" in str(line)] == []


EXTENSIONS = ("timescaledb", "pg_cron", "pgaudit", "pg_stat_statements")
PACKAGES = "RUN add-packages postgresql-$PG_MAJOR-timescaledb postgresql-$PG_MAJOR-cron postgresql-$PG_MAJOR-pgaudit"


@pytest.fixture
def with_extensions(image):
    with derived(image, PACKAGES) as name:
        yield name


def use_extensions(cluster, day):
    """Uses each extension and the module through port 5433 of a standby."""
    primary = cluster.wait_streaming()
    standby = cluster.standbys()[0]
    wait_until("port 5433 leads to the primary", lambda: standby.sql("SELECT NOT pg_is_in_recovery()", port=5433))
    with standby.connect(port=5433) as session:
        session.sql("INSERT INTO readings VALUES (timestamptz '2020-01-01' + %s * interval '1 day', 1)", [day])
        assert session.sql("SELECT count(*) FROM show_chunks('readings')") == day
        assert session.sql("SELECT count(DISTINCT time_bucket('1 day', at)) FROM readings") == day
        assert session.sql("SELECT sum(calls) FROM pg_stat_statements WHERE query LIKE 'INSERT INTO readings%%'") >= 1
        ticks = session.sql("SELECT count(*) FROM ticks")
        wait_until("pg_cron runs its job", lambda: session.sql("SELECT count(*) FROM ticks") > ticks + 1)
        changes = session.sql("SHOW fluxpg.changes")
        session.sql(f"ALTER TABLE readings ADD day_{day} int")
        assert session.sql("SHOW fluxpg.changes") != changes
        session.sql(f"CREATE TABLE audited_{day} ()")
    wait_until("pgaudit has logged it", lambda: primary.exec("grep", "-rq", f"AUDIT: .*audited_{day}", "/var/log"))


def test_extensions_work_together_after_a_failover(with_extensions, make_cluster):
    settings = f"shared_preload_libraries='{','.join(EXTENSIONS)}',pgaudit.log=ddl,cron.use_background_workers=on,max_worker_processes=16"
    cluster = make_cluster(image=with_extensions, env={"POSTGRES_SETTINGS": settings})
    primary = cluster.wait_healthy()
    with cluster.standbys()[0].connect(port=5433) as session:
        for extension in EXTENSIONS:
            session.sql(f"CREATE EXTENSION {extension}")
        session.sql("CREATE TABLE readings (at timestamptz NOT NULL, n int); CREATE TABLE ticks (n int)")
        session.sql("SELECT create_hypertable('readings', by_range('at', interval '1 day'))")
        session.sql("SELECT cron.schedule('1 seconds', 'INSERT INTO ticks VALUES (1)')")
    use_extensions(cluster, 1)
    primary.kill()
    use_extensions(cluster, 2)
    primary.start()
    cluster.wait_healthy()

"""IMPORT_FOLLOW=on."""
import contextlib
import os
import subprocess

import psycopg2
import pytest

from sources import APP, AS_APP, BIN, PASSWORD, contents, source_beside
from stores import status_text, wait_for_status
from waiting import run, wait_until

FOLLOW = {**APP, "IMPORT_FOLLOW": "on"}


def pgbench(source, *options):
    return [BIN / "pgbench", "-h", source.host, "-p", str(source.port), "-U", "postgres", *options, "shop"]


def prepare(cluster, source, scale):
    source.sql("BEGIN READ WRITE; ALTER DATABASE shop RESET default_transaction_read_only; COMMIT")
    run(*pgbench(source, "-iq", "-s", str(scale)), env={"PGPASSWORD": PASSWORD}, timeout=900)
    source.sql("ALTER TABLE pgbench_history REPLICA IDENTITY FULL; CREATE UNLOGGED TABLE cache AS SELECT 1 n")
    for node in cluster.nodes:
        node.env["IMPORT_FROM"] = source.url()


@contextlib.contextmanager
def followable(cluster, scale=1):
    with source_beside(cluster, 1, "-c wal_level=logical") as source:
        prepare(cluster, source, scale)
        yield source


@contextlib.contextmanager
def under_load(source, *options):
    with subprocess.Popen(pgbench(source, "-n", "-c2", "-T3600", *options), env={**os.environ, "PGPASSWORD": PASSWORD}) as load:
        try:
            yield
        finally:
            load.kill()
    sessions = "SELECT count(*) FROM pg_stat_activity WHERE application_name = 'pgbench'"
    wait_until("its sessions have ended", lambda: not source.sql(sessions), step=0.02)


@pytest.mark.claim("import")
def test_following_survives_a_failover_and_finishes(make_cluster):
    cluster = make_cluster(start=False, env=FOLLOW)
    with followable(cluster) as source:
        with under_load(source, "-R100"):
            cluster.start()
            old = cluster.wait_healthy()
            standbys = cluster.standbys()
            wait_for_status(standbys[0], "MB behind")
            for port in (5432, 6432):
                with pytest.raises(psycopg2.errors.ReadOnlySqlTransaction):
                    old.sql("BEGIN READ WRITE; DELETE FROM pgbench_history", port=port, **AS_APP)
            assert "still written to" in old.ctl("import", "finish").stderr
            # The primary applies changes that no standby gets, and dies.
            senders = " ".join(str(pid) for pid, in old.rows("SELECT pid FROM pg_stat_replication"))
            old.exec("sh", "-c", f"kill -STOP {senders}")
            rows = old.sql("SELECT count(*) FROM pgbench_history", dbname="appdb")
            wait_until("it has more", lambda: old.sql("SELECT count(*) FROM pgbench_history", dbname="appdb") > rows + 400, step=0.1)
            old.kill()
            new = cluster.wait_streaming()
        source.sql("INSERT INTO cache VALUES (2); SELECT nextval('\"Books\".invoice'), lo_from_bytea(99999, 'late'); "
                   "SELECT lo_unlink(min(oid)), lo_put(max(oid), 0, 'x') FROM pg_largeobject_metadata WHERE oid < 99999; "
                   "INSERT INTO orders (customer) VALUES (1); REFRESH MATERIALIZED VIEW \"Books\".totals")
        print(new.exec("fluxpgctl", "import", "finish").stdout, new.exec("fluxpgctl", "import", "report").stdout)
        assert source.ours() == []
        assert contents(new.connect(**AS_APP)) == contents(source.connect())
    assert new.sql("INSERT INTO orders (customer) VALUES (1) RETURNING id", port=6432, **AS_APP)
    wait_until("status no longer says that it follows", lambda: "import-follows" not in status_text(new))


def test_code_of_the_source_runs_as_its_owner(make_cluster):
    cluster = make_cluster(1, start=False, env=FOLLOW)
    with followable(cluster) as source:
        source.sql("CREATE ROLE plain; CREATE FUNCTION public.who(int) RETURNS text IMMUTABLE LANGUAGE sql AS 'SELECT current_user';"
                   "CREATE TABLE public.seen (n int PRIMARY KEY, name text GENERATED ALWAYS AS (public.who(n)) STORED);"
                   "ALTER FUNCTION public.who OWNER TO plain; INSERT INTO public.seen VALUES (1)")
        cluster.start()
        node = cluster.wait_healthy()
        source.sql("INSERT INTO public.seen VALUES (2)")
        wait_until("it has both", lambda: node.sql("SELECT count(*) FROM public.seen", dbname="appdb") == 2)
        assert node.rows("SELECT name FROM public.seen", dbname="appdb") == [("plain",)] * 2


def test_source_that_is_away_or_changes_its_schema(make_cluster):
    cluster = make_cluster(1, start=False, env=FOLLOW)
    node, = cluster.nodes
    with followable(cluster) as source:
        source.sql("CREATE TABLE keyless (n int)")
        node.start()
        wait_for_status(node, "updates of public.keyless fail in the source")
        assert source.ours() == []
        source.sql("ALTER TABLE keyless ADD PRIMARY KEY (n)")
        wait_for_status(node, "MB behind")
        source.control("stop")
        assert "s0urce" not in wait_for_status(node, "import-fails")
        source.control("start")
        change = "ALTER TABLE keyless ADD more int; CREATE TABLE late (n int); ALTER TABLE late OWNER TO sales"
        source.sql(change + "; INSERT INTO keyless VALUES (1, 2); INSERT INTO late VALUES (1); UPDATE late SET n = 3")
        wait_for_status(node, "is missing replicated column")
        node.exec("psql", "-Upostgres", "appdb", "-c", change)
        wait_until("it follows again", lambda: node.sql("SELECT more FROM keyless", dbname="appdb"))
        assert "table public.keyless, table public.late" in node.ctl("import", "finish").stderr
        node.exec("psql", "-Upostgres", "appdb", "-c", "DELETE FROM pgbench_tellers WHERE tid = 1")
        said = node.exec("fluxpgctl", "import", "finish", "--accept-schema").stdout
        assert "because their rows differed: public.keyless, public.late, public.pgbench_tellers." in said, said
        assert contents(node.connect(**AS_APP)) == contents(source.connect()) and source.ours() == []


@pytest.mark.parametrize("when", ["copying", "following", "gone"])
def test_cancel_leaves_nothing_in_the_source(make_cluster, when):
    cluster = make_cluster(1, start=False, env=FOLLOW)
    node, = cluster.nodes
    with followable(cluster, 20 if when == "copying" else 1) as source:
        node.start()
        wait_until("the slot exists", lambda: len(source.ours()) == 2, step=0.1)
        if when != "copying":
            wait_for_status(node, "MB behind")
        if when == "gone":
            node.kill()
            wait_until("it is removed", lambda: "Removed" in run("docker", "run", "--rm", f"--network={cluster.name}", cluster.image,
                                                                 "fluxpgctl", "import", "cancel", source.url()).stdout)
        else:
            node.exec("fluxpgctl", "import", "cancel")
            wait_for_status(node, "was cancelled")
        assert source.ours() == []


def test_another_fluxpg_is_followed_through_its_switchover(make_cluster):
    old = make_cluster(2, env={**APP, "POSTGRES_SETTINGS": "wal_level=logical", "TRUSTED_NETWORKS": "198.18.0.0/15"})
    first = old.wait_healthy()
    wait_until("the application can log in", lambda: first.sql("SELECT to_regtype('vector')", **AS_APP))
    first.sql("CREATE TABLE t (n serial PRIMARY KEY, v vector); INSERT INTO t (v) VALUES ('[1]')", **AS_APP)
    url = f"postgresql://postgres:{first.env['POSTGRES_SUPERUSER_PASSWORD']}@{first.address}:5433/appdb"
    new = old.add(env={"APP_NAME": "next", "IMPORT_FROM": url, "IMPORT_FOLLOW": "on"})
    old.nodes.remove(new)
    old.beside.append(new)
    old.list([new])
    new.start()
    wait_for_status(new, "MB behind")
    wait_until("the slot is copied", lambda: first.sql("INSERT INTO t (v) VALUES ('[2]') RETURNING 1", **AS_APP) and
               old.standbys()[0].sql("SELECT synced AND NOT temporary FROM pg_replication_slots WHERE slot_type = 'logical'"))
    second = old.switch_over()
    second.sql("INSERT INTO t (v) VALUES ('[3]')", **AS_APP)
    print(new.exec("fluxpgctl", "import", "finish").stdout, new.exec("fluxpgctl", "import", "report").stdout)
    assert contents(new.connect(**AS_APP)) == contents(second.connect(**AS_APP))
    assert second.sql("SELECT count(*) FROM pg_replication_slots WHERE slot_type = 'logical'") == 0
    old.wait_healthy([new])

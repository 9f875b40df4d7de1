"""The import, `finish` and `cancel` are killed and started again. They end with equal data or a true message, and spare the source."""
import os
import random
import signal
import subprocess
import time

import psycopg2
import pytest

from followed import FOLLOW, OWNED, assert_equal_dumps, followed, import_says
from sources import AS_APP, contents, source_beside
from stores import wait_for_status
from waiting import run, wait_until

SEEDS = os.environ.get("FLUXPG_SEEDS", "1 2").split()
NOTHING = "The source has nothing of ours any more."
# An explicit `off` must come back as such.
PRICES = """CREATE TABLE prices (id serial PRIMARY KEY, price int); ALTER TABLE prices OWNER TO app;
ALTER DATABASE shop SET default_transaction_read_only = off"""
# Runs `fluxpgctl import`, which sends itself a signal after the n-th statement that matches a pattern.
INTERRUPTED = """
import os, re, sys
from fluxpg.common.session import Session
from fluxpg.importing import cli
number, pattern, left, rows = int(sys.argv[1]), sys.argv[2], int(sys.argv[3]), Session.rows
def counted(session, statement, *values):
    global left
    found = rows(session, statement, *values)
    if re.search(pattern, statement) and (left := left - 1) == 0:
        print("interrupted after", statement[:70], flush=True)
        os.kill(os.getpid(), number)
    return found
Session.rows = counted
sys.exit(cli.main(sys.argv[4:]))
"""
CHANGES = r"ALTER |DROP |COMMENT |^COMMIT|pg_drop_|pg_terminate_backend\(\d|setval"


def killed(node, statements, *arguments):
    done = node.exec("python3", "-c", INTERRUPTED, int(signal.SIGKILL), CHANGES, statements, *arguments, check=False)
    print(arguments, statements, done.stdout, done.stderr)
    assert done.returncode in (0, 128 + signal.SIGKILL), done
    return done


def settings(source):
    return source.sql("SELECT array_agg(setconfig::text) FROM pg_db_role_setting")


def write(source):
    with source.connect(user="app", password=AS_APP["password"]) as application:
        return application.sql("INSERT INTO prices (price) VALUES (1) RETURNING true")


def kill_node_while_the_source_is_read_only(node, source):
    command = ["docker", "exec", node.container, "python3", "-c", INTERRUPTED, str(int(signal.SIGSTOP)), "pg_current_wal_lsn", "1"]
    with subprocess.Popen([*command, "finish", "--end-clients"], stdout=subprocess.PIPE, text=True) as finish:
        assert any("interrupted" in line for line in finish.stdout)
        node.kill()
    with pytest.raises(psycopg2.errors.ReadOnlySqlTransaction):
        write(source)


def test_source_takes_writes_again_after_the_node_is_killed_in_finish(make_cluster):
    with followed(make_cluster, PRICES) as (node, source):
        found = settings(source)
        kill_node_while_the_source_is_read_only(node, source)
        with source.connect() as read_only:
            node.start()
            wait_for_status(node, "MB behind")
            assert settings(source) == found and write(source)
            with pytest.raises(psycopg2.OperationalError):
                read_only.sql("SELECT 1")
        # The cluster does not come back.
        kill_node_while_the_source_is_read_only(node, source)
        cancel = ["docker", "run", "--rm", f"--network={node.cluster.name}", node.image, "fluxpgctl", "import", "cancel", source.url()]
        wait_until("it is removed", lambda: NOTHING in run(*cancel).stdout)
        assert settings(source) == found and write(source) and source.ours() == []


def test_lost_login_stays_a_warning_although_finish_is_killed(make_cluster):
    with followed(make_cluster, PRICES) as (node, source):
        source.sql("SET password_encryption = md5; CREATE ROLE aged LOGIN PASSWORD 'x'")
        node.exec("python3", "-c", INTERRUPTED, int(signal.SIGKILL), "pg_current_wal_lsn", 1, "finish", "--accept-schema", check=False)
        assert node.sql("SELECT to_regrole('aged') IS NOT NULL")
        import_says(node, "finish")
    assert "aged cannot log in" in import_says(node, "report")
    wait_for_status(node, "[import-incomplete]")


def kill_the_copy(node, source, chance):
    for _ in range(2):
        earlier = set(source.ours())
        node.start()
        wait_until("an attempt has changed the source", lambda: set(source.ours()) - earlier, step=0.02)
        time.sleep(chance.uniform(0, 0.7))
        node.kill()
        if list(node.folder.glob("postgres/**/imported.json")):
            return


def repeat_with_kills(node, chance, arguments, after_kill):
    """Each run gets further than the last one. Returns the output of the one that was not killed."""
    statements, was_following = 0, True
    for _ in range(100):
        statements += chance.randint(1, 3)
        if (done := killed(node, statements, *arguments)).returncode == 0:
            return done.stdout
        if is_following := "The source is followed" in import_says(node, "report"):
            after_kill()
        elif was_following:  # only the few statements that clean up are left
            statements = 0
        was_following = is_following
    return ""


@pytest.mark.parametrize("seed", SEEDS)
def test_kills_at_random_points(make_cluster, seed):
    def application_goes_on():
        with pytest.raises(psycopg2.errors.ReadOnlySqlTransaction):
            node.sql("DELETE FROM prices", **AS_APP)
        if chance.random() < 0.5:  # otherwise the next command finds what the last one has left
            wait_until("the source takes writes", lambda: write(source), step=0.3)
            assert settings(source) == found

    chance, cluster = random.Random(seed), make_cluster(1, start=False, env=FOLLOW)
    node, = cluster.nodes
    with source_beside(cluster, 1, "-c wal_level=logical") as source:
        source.sql(OWNED)
        source.sql(PRICES)
        found, node.env["IMPORT_FROM"] = settings(source), source.url()
        kill_the_copy(node, source, chance)
        node.start()
        wait_for_status(node, "MB behind")
        wait_until("the application logs in", lambda: node.sql("SELECT true", **AS_APP))
        assert len(source.ours()) == 2
        if int(seed) % 2:
            said = repeat_with_kills(node, chance, ["finish", "--end-clients"], application_goes_on)
            assert "Its database is read-only" in said and NOTHING not in said
            assert_equal_dumps(node, source)
            assert node.sql("INSERT INTO prices (price) VALUES (2) RETURNING true", **AS_APP)
            assert source.sql("SHOW transaction_read_only") == "on"
        else:
            node.exec("python3", "-c", INTERRUPTED, int(signal.SIGKILL), "pg_current_wal_lsn", 1, "finish", "--end-clients", check=False)
            assert NOTHING in repeat_with_kills(node, chance, ["cancel"], lambda: None)
            assert settings(source) == found and write(source)
        assert source.ours() == []


def test_killed_copy_is_undone_although_the_next_one_does_not_replicate(make_cluster):
    cluster = make_cluster(1, start=False, env=FOLLOW)
    node, = cluster.nodes
    with source_beside(cluster, 0, "-c wal_level=logical") as source:
        source.sql(OWNED)
        with source.connect() as lock:
            lock.sql("BEGIN; SELECT pg_current_xact_id()")  # the slot waits for this transaction
            node.env["IMPORT_FROM"] = source.url()
            node.start()
            wait_until("the source has both", lambda: len(source.ours()) == 2, step=0.1)
            node.kill()
        node.replace(env={"IMPORT_FOLLOW": "off"})
        wait_until("the application logs in", lambda: node.sql("SELECT true", **AS_APP))
        assert contents(node.connect(dbname="appdb")) == contents(source.connect())
        assert source.ours() == []

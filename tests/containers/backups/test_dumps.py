"""Nightly dumps: who makes and keeps them, how they give way, and what comes back from them."""
import concurrent.futures
import json
import re
import shutil
import time
import zipfile

import pytest

from applications import APP, APP_VARIABLES, make_table
from cluster import PGDATA
from manual.reader import Reader, blocks
from test_extract_into import ODD, QUOTED, SHOP, dump
from waiting import run, wait_until

FOLDER = "pgsql_tmp.set-aside/pgsql_tmp.dumps"
PERMIT = "/var/run/postgresql/reports/dumps-permit.json"
MAKING = "/usr/lib/python3/dist-packages/fluxpg/backup/dumps/making.py"
# Holds pg_dump after it has locked the tables: nobody takes the rest of its output while the gate exists.
GATED = """#!/bin/bash
[[ $* = *--snapshot* && $PGDATABASE = appdb ]] || exec "$0.real" "$@"
set -o pipefail
echo >> /tmp/attempts
while [ -e /tmp/early-gate ]; do sleep 0.1; done
"$0.real" "$@" | { dd bs=1 count=5 status=none; while [ -e /tmp/gate ]; do sleep 0.1; done; cat; }
"""
NOISE = "CREATE TABLE noise AS SELECT n, sha512(n::text::bytea) FROM generate_series(1, %s) n"


def files(node):
    return sorted((node.folder / "postgres" / FOLDER).glob("*.zip"))


def backup(node, *arguments):
    done = node.exec("fluxpgctl", "backup", *arguments)
    print(done.stderr, done.stdout[:500])
    return done.stdout


def refusal(node, *arguments):
    done = node.exec("fluxpgctl", "backup", *arguments, check=False)
    assert done.returncode == 1 and "Traceback" not in done.stderr, done.stderr
    return done.stderr


def warning(node):
    return " ".join(each["text"] for each in node.status()["conditions"] if (each["code"], each["severity"]) == ("dumps-fail", "warning"))


def started(make_cluster, nodes, **options):
    cluster = make_cluster(nodes, env=APP_VARIABLES, **options)
    make_table(cluster)
    wait_until("dumps are on", lambda: all("dumps" in node.status() for node in cluster.nodes))
    return cluster, cluster.primary()


def restart(node, **env):
    node.stop()
    node.replace(env=env)
    node.cluster.wait_healthy()


def gate(node, name="gate"):
    node.exec("sh", "-c", "cd /usr/lib/postgresql/$PG_MAJOR/bin; cp -n pg_dump pg_dump.real; cat > pg_dump; rm -f /tmp/attempts; "
              f"touch /tmp/{name}", input=GATED)


def wait_for_locks(node):
    holds = "SELECT count(*) FROM pg_stat_activity WHERE application_name = 'fluxpg dump' AND datname = 'appdb' AND query ~ '^COPY'"
    wait_until("pg_dump has its locks", lambda: node.sql(holds), step=0.2)


@pytest.fixture
def meanwhile():
    threads = concurrent.futures.ThreadPoolExecutor()
    yield threads.submit
    threads.shutdown(wait=False)


def test_standby_makes_them_and_any_node_gets_rows_back(make_cluster):
    cluster = make_cluster(env={**APP_VARIABLES, "DUMPS_EVERY": "1 min"})
    make_table(cluster)
    primary, reader = cluster.primary(), Reader()
    primary.sql("CREATE TABLE orders (id serial PRIMARY KEY); INSERT INTO orders SELECT FROM generate_series(1, 1500)", **APP)
    filled = time.time() + 20
    wait_until("all nodes have a later dump", lambda: (found := primary.status()["dumps"])["newest"] > filled and found["copies"] == 3)
    before = {"10m ago": time.strftime("%F %T", time.gmtime())}
    assert re.search(r"the newest dump is \d+ s old, on . nodes?; it does not survive the loss of all hosts", primary.ctl("status").stdout)
    assert "fluxpg_dump_newest_timestamp_seconds" in primary.ctl("metrics").stdout
    maker = next(node for node in cluster.standbys() if "has the roles" in node.log())

    primary.sql("DELETE FROM orders WHERE id > 300", **APP)
    other, = set(cluster.standbys()) - {maker}
    maker.kill()
    reader.in_node(other, *blocks("tasks/get-rows-back", "See what there is"))
    for node, block in zip((other, other, primary), blocks("tasks/get-rows-back", "After a DELETE", before), strict=True):
        reader.in_node(node, block)
    assert primary.sql("SELECT count(*) FROM orders", **APP) == 1500
    reader.finish()


def test_dump_gives_way_to_a_migration_and_to_a_failover(make_cluster, meanwhile):
    cluster, primary = started(make_cluster, 3)
    standby = cluster.standbys()[0]
    primary.sql(NOISE, [50000], **APP)
    primary.sql("ALTER DATABASE template1 SET default_transaction_isolation = serializable")
    gate(standby)
    dumping = meanwhile(backup, standby, "now")
    wait_for_locks(standby)
    primary.sql("ALTER TABLE noise ADD later int", **APP)
    wait_until("the standby has replayed it", lambda: standby.sql("SELECT count(later) = 0 FROM noise", timeout=5, **APP), timeout=60)
    standby.exec("rm", "/tmp/gate")
    dumping.result()
    wait_until("all nodes have it", lambda: all(map(files, cluster.nodes)))
    whole = files(standby)[0].read_bytes()

    files(primary)[0].write_bytes(whole[:len(whole) // 2] + b"rot" + whole[len(whole) // 2 + 3:])
    assert "later integer" in backup(primary, "extract", "--at", "latest")

    gate(standby)
    dumping = meanwhile(refusal, standby, "now")
    wait_for_locks(standby)
    primary.kill()
    assert "has lost its primary" in dumping.result()
    assert standby.exec("ls", f"{PGDATA}/{FOLDER}").stdout.split() == [files(standby)[0].name + ending for ending in ("", ".json")]
    cluster.primary()
    primary.wipe("postgres")
    primary.start()
    wait_until("the clone has it, too", lambda: [file.read_bytes() for file in files(primary)] == [whole])


def test_lone_primary_gives_way_and_loses_no_rewritten_table(make_cluster, meanwhile):
    _, node = started(make_cluster, 1)
    node.sql(NOISE, [50000], **APP)
    gate(node)
    dumping = meanwhile(backup, node, "now")
    wait_for_locks(node)
    node.sql("SET lock_timeout = '30s'; TRUNCATE t", **APP)
    wait_for_locks(node)
    node.sql("CREATE DATABASE twin TEMPLATE appdb")
    node.exec("rm", "/tmp/gate")
    dumping.result()

    gate(node, "early-gate")
    dumping = meanwhile(backup, node, "now")
    wait_until("the snapshot is taken", lambda: node.exec("cat", "/tmp/attempts").stdout)
    node.sql("ALTER TABLE noise ALTER n TYPE bigint", **APP)
    node.sql("DROP DATABASE twin")
    node.exec("rm", "/tmp/early-gate")
    assert "3 databases" in dumping.result()
    assert "\n50000\t" in backup(node, "extract", "--at", "latest", "--table", "noise")

    gate(node, "early-gate")
    dumping = meanwhile(backup, node, "now")
    wait_until("the snapshot is taken", lambda: node.exec("cat", "/tmp/attempts").stdout)
    node.sql("ALTER TABLE noise RENAME TO former; CREATE TABLE noise (LIKE former)", **APP)
    node.exec("rm", "/tmp/early-gate")
    dumping.result()
    assert "\n50000\t" in backup(node, "extract", "--at", "latest")

    gate(node)
    run("docker", "exec", "-d", node.container, "sh", "-c", "echo $$ > /tmp/pid; exec fluxpgctl backup now")
    wait_for_locks(node)
    node.exec("sh", "-c", "kill -9 $(cat /tmp/pid); rm /tmp/gate")
    assert len(files(node)) == 3
    backup(node, "now")
    assert "unfinished" not in node.exec("ls", f"{PGDATA}/{FOLDER}").stdout


def test_broken_database_leaves_the_others_their_dump(make_cluster):
    _, node = started(make_cluster, 1)
    node.exec("sed", "-i", "s/^RESTS = .*/RESTS = (0, 0)/", MAKING)
    node.sql(NOISE, [10], **APP)
    node.sql("CREATE DATABASE side")
    node.sql("CREATE TABLE lost AS SELECT 1", dbname="side")
    file = node.sql("SELECT pg_relation_filepath('lost')", dbname="side")
    node.sql("CHECKPOINT")
    node.exec("rm", f"{PGDATA}/{file}")

    assert re.search("is kept, but .* lacks the database side", refusal(node, "now"))
    assert "lacks the database side" in backup(node, "list")
    assert "\n10\t" in backup(node, "extract", "--at", "latest", "--database", "appdb")
    for choice in ([], ["--database", "side"]):
        assert "lacks the database side" in refusal(node, "extract", "--at", "latest", *choice)


def test_standby_dumps_although_a_table_is_truncated_all_the_time(make_cluster, meanwhile):
    cluster, primary = started(make_cluster, 2)
    standby, = cluster.standbys()
    primary.sql(NOISE, [50000], **APP)
    # Without a rest, the next attempt can take its snapshot before the TRUNCATE is replayed, and fail at once.
    standby.exec("sed", "-i", "s/^RESTS = .*/RESTS = (2, 2, 2, 2)/", MAKING)

    def wait_for_attempt(number):
        wait_until(f"attempt {number} begins", lambda: len(standby.exec("cat", "/tmp/attempts").stdout) == number, timeout=90)

    gate(standby)
    dumping = meanwhile(refusal, standby, "now")
    for attempt in (1, 2, 3, 4):
        wait_for_attempt(attempt)
        wait_for_locks(standby)
        time.sleep(2)  # until its first byte has passed
        primary.sql("TRUNCATE t", **APP)
    time.sleep(3)
    wait_for_attempt(4)
    standby.exec("touch", "/tmp/early-gate")
    primary.sql("SELECT pg_logical_emit_message(true, 'ballast', repeat('x', 40 << 20))")
    wait_for_attempt(5)
    primary.sql("TRUNCATE t; CREATE TABLE replayed ()", **APP)
    wait_until("the standby has replayed it", lambda: standby.sql("SELECT to_regclass('replayed')", **APP))
    standby.exec("rm", "/tmp/gate", "/tmp/early-gate")
    assert "as the dump began: public.t." in dumping.result()
    assert "may lack rows" in standby.exec("fluxpgctl", "backup", "extract", "--at", "latest").stderr

    primary.sql("ALTER ROLE postgres PASSWORD 'another one'")
    assert "may lack rows" not in backup(standby, "now")
    assert f"run this there: {primary.name}" in refusal(standby, "extract", "--at", "latest", "--into", "x")


def test_standby_minds_the_primarys_disk_and_its_own_lag(make_cluster):
    cluster, primary = started(make_cluster, 2, disk="1500M")
    standby, = cluster.standbys()
    backup(standby, "now")
    standby.exec("sed", "-i", "s/^CATCH_UP_SECONDS = .*/CATCH_UP_SECONDS = 2/", MAKING)
    replay = standby.sql("SELECT pid FROM pg_stat_activity WHERE backend_type = 'startup'")
    standby.exec("sh", "-c", f"kill -STOP {replay}")  # Patroni would undo pg_wal_replay_pause()
    primary.sql("SET synchronous_commit = local; INSERT INTO t VALUES (1)", **APP)
    assert "behind the primary" in refusal(standby, "now")
    standby.exec("sh", "-c", f"kill -CONT {replay}")

    run("fallocate", "-l", shutil.disk_usage(primary.folder).free - (200 << 20), primary.folder / "filler")
    assert "the primary's data volume can spare" in refusal(standby, "extract", "--at", "latest", "--into", "x")
    (primary.folder / "filler").unlink()
    backup(standby, "extract", "--at", "latest", "--into", "x")


def test_all_comes_back_as_it_was(make_cluster):
    _, node = started(make_cluster, 1)
    assert "There is no dump yet" in refusal(node, "extract", "--at", "latest")
    name = "host=x O'dd é"
    node.sql("CREATE ROLE reader PASSWORD 'secret'; CREATE TABLE here AS SELECT 1.5::money; CREATE UNLOGGED TABLE cache ()")
    node.sql(f"CREATE DATABASE \"{name}\" OWNER app ENCODING 'UTF8' LOCALE 'C' TEMPLATE template0")
    node.sql(f'ALTER DATABASE "{name}" SET search_path = public, lib')
    node.sql(SHOP, dbname=name)
    node.sql(f'ALTER DATABASE "{name}" SET default_transaction_read_only = on')
    node.sql("CREATE SUBSCRIPTION feed CONNECTION 'host=/nowhere' PUBLICATION everything WITH (connect = off)")
    node.sql("CREATE DATABASE bytes ENCODING 'SQL_ASCII' LOCALE 'C' TEMPLATE template0")
    node.sql(r"DO $$ BEGIN EXECUTE E'CREATE TABLE caf\xe9 ()'; END $$", dbname="bytes")
    node.sql("CREATE DATABASE café ENCODING 'LATIN1' LOCALE 'C' TEMPLATE template0")
    node.sql("CREATE TABLE menu AS SELECT 4711", dbname="café")
    node.sql("CREATE TABLE prices AS SELECT '€' AS sign; ALTER DATABASE appdb SET client_encoding = 'LATIN1'", **APP)
    at = re.search("dump of (.*? UTC)", backup(node, "now"))[1]
    earlier = dump(node, name)
    node.sql(f'DROP DATABASE "{name}"')
    backup(node, "now")

    backup(node, "extract", "--at", at, "--database", name, "--into", "whole")
    assert dump(node, "whole") == earlier
    backup(node, "extract", "--at", at, "--table", "orders", "--table", "parts", "--table", ODD, "--into", "some")
    counts = [node.sql(f"SELECT count(*) FROM {table}", dbname="some") for table in ("orders", "users", "parts", QUOTED)]
    assert counts == [10, 2, 9, 2]
    node.sql("ALTER DATABASE whole RESET default_transaction_read_only")
    node.sql("DELETE FROM users", dbname="whole")
    copy_back = ["copy-back", "--from=some", "--to=whole"]
    assert "add it to this command with --table" in refusal(node, *copy_back, "--table=orders")
    assert "which were not copied: public.orders." in backup(node, *copy_back, "--table=users")
    assert "4711" in backup(node, "extract", "--at", at, "--table", "menu")
    assert "€" in backup(node, "extract", "--at", at, "--table", "prices")
    assert "$1.50" in backup(node, "extract", "--at", at, "--table", "here")
    node.exec("sh", "-c", "fluxpgctl backup extract --at latest --database bytes | grep -aq 'TABLE public..*caf'")
    reader = Reader()
    assert "CREATE ROLE reader" in reader.in_node(node, *blocks("reference/dumps", "The files"))

    assert "there was no database" in refusal(node, "extract", "--at", "latest", "--database", name)
    assert "is unlogged" in refusal(node, "extract", "--at", at, "--table", "cache")
    assert f"The oldest is of {at}" in refusal(node, "extract", "--at", "1d ago")
    assert "only with a repository" in refusal(node, "list", "--drops")
    for contents, words in (({"format": 2}, "a newer release"), ({"format": 1, "major": 99, "databases": []}, "needs PostgreSQL 99")):
        with zipfile.ZipFile(files(node)[-1], "w") as archive:
            archive.writestr("roles.sql", "")
            archive.writestr("contents.json", json.dumps(contents))
        assert words in refusal(node, "extract", "--at", "latest")
    files(node)[-1].write_bytes(b"no dump")
    assert "it is damaged" in refusal(node, "extract", "--at", "latest")
    assert "restore-" not in node.exec("ls", "/tmp", "/var/lib/postgresql").stdout


def pad(file, size):
    """It stays a good dump, because a ZIP file is read from its end."""
    new = file.with_name("padded")
    new.write_bytes(file.read_bytes().rjust(size, b"x"))
    shutil.chown(new, file.stat().st_uid)
    return new


def test_damaged_copy_is_replaced_or_no_longer_promised(make_cluster):
    cluster, primary = started(make_cluster, 2)
    backup(primary, "now")
    wait_until("both have it", lambda: primary.status()["dumps"]["copies"] == 2)
    whole = files(primary)[0].read_bytes()
    rotten = whole[:200] + b"rot" + whole[203:]
    files(primary)[0].write_bytes(rotten)
    wait_until("it is replaced", lambda: [file.read_bytes() for file in files(primary)] == [whole] and not warning(primary))

    for node in cluster.nodes:
        files(node)[0].write_bytes(rotten)
    wait_until("both warn", lambda: warning(primary).count("has a damaged dump") == 2)
    assert primary.status()["dumps"] == {"newest": 0, "copies": 0}
    assert "on none; damaged on" in backup(primary, "list") and "is damaged on this node" in refusal(primary, "check")


def spare(node):
    time.sleep(5)  # until fluxpgd has measured the disk again
    return json.loads(node.exec("cat", PERMIT).stdout)["spare"]


def leave_for_dumps(node, size):
    run("fallocate", "-l", spare(node) - size, node.folder / "filler")
    spare(node)


def test_large_one_uses_the_free_room_and_is_renewed(make_cluster):
    cluster, primary = started(make_cluster, 2, disk="2000M")
    standby, = cluster.standbys()
    primary.sql("CREATE EXTENSION pgcrypto; CREATE TABLE noise AS SELECT gen_random_bytes(1000) FROM generate_series(1, 200000)",
                timeout=300)
    backup(standby, "now")
    wait_until("both have it", lambda: primary.status()["dumps"]["copies"] == 2)
    first, = files(standby)
    assert first.stat().st_size > shutil.disk_usage(standby.folder).total // 10

    for node in cluster.nodes:
        leave_for_dumps(node, first.stat().st_size + (40 << 20))
    backup(standby, "now")
    second, = files(standby)
    assert second.name > first.name
    wait_until("the copy is renewed, too", lambda: [file.name for file in files(primary)] == [second.name])
    wait_until("nothing is wrong", lambda: not any(node.status()["conditions"] for node in cluster.nodes))
    assert not any(words in node.log() for node in cluster.nodes for words in ("refuses writes", "Dumps were deleted"))


def test_older_ones_make_way_and_the_last_goes_only_for_writes(make_cluster):
    _, node = started(make_cluster, 1, disk="1500M")
    node.sql(NOISE, [50000], **APP)
    backup(node, "now")
    first, = files(node)
    # An older dump that leaves room for one more of 3.5 MB, but not for two.
    large = first.with_stem("1000000000")
    pad(first, spare(node) // 2 - (9 << 20)).rename(large)
    backup(node, "now")
    assert large.exists()
    time.sleep(5)  # until fluxpgd has seen both
    backup(node, "now")
    assert not large.exists() and len(files(node)) == 3

    *older, newest = files(node)
    for file in older:
        file.unlink()
    pad(newest, shutil.disk_usage(node.folder).total // 10).rename(newest)
    leave_for_dumps(node, newest.stat().st_size - (20 << 20))
    restart(node, DUMPS_EVERY="10s")
    assert "does not fit" in wait_until("it warns", lambda: warning(node))
    assert files(node) == [newest] and node.status()["health"] == "healthy"

    restart(node, DUMPS_EVERY="1d")
    (node.folder / "filler").unlink()
    free = shutil.disk_usage(node.folder).free
    run("fallocate", "-l", free - (200 << 20), node.folder / "filler")
    time.sleep(5)
    assert files(node) == [newest]
    run("fallocate", "-l", free - (110 << 20), node.folder / "filler")
    wait_until("it warns", lambda: "way-back-lost" in node.ctl("status").stdout)
    assert not files(node) and "has deleted its last dump" in node.ctl("events").stdout
    node.sql("INSERT INTO t VALUES (1)", **APP)
    (node.folder / "filler").unlink()
    backup(node, "now")
    wait_until("the warning ends", lambda: not node.status()["conditions"])
    assert "refuses writes" not in node.log()

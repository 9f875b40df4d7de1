#!/usr/bin/python3
"""Dumps 1 GB under pgbench with a migration in the middle, and compares failovers during a dump with those without one.

usage: nightly_dump.py [ROUNDS]      needs root; FLUXPG_IMAGE names the image
"""
import concurrent.futures
import contextlib
import os
import pathlib
import sys
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "containers"))
from applications import APP, APP_VARIABLES, LOCAL_READS, Steady, make_table, pgbench, steady  # noqa: E402
from cluster import Cluster  # noqa: E402
from measure import write_result  # noqa: E402
from waiting import wait_until  # noqa: E402

FILL = """CREATE TABLE ballast AS SELECT n, repeat(encode(sha512(n::text::bytea), 'hex'), 7) AS text FROM generate_series(1, 1000000) n"""
COPIES = "SELECT count(*) FROM pg_stat_activity WHERE application_name = 'fluxpg dump' AND query ~ '^COPY public.ballast'"
THREADS = concurrent.futures.ThreadPoolExecutor()


def begin_dump(node):
    dumping = THREADS.submit(node.exec, "fluxpgctl", "backup", "now", check=False, timeout=900)
    wait_until("the dump reads the large table", lambda: node.sql(COPIES), step=0.2, quiet=True)
    return dumping


def migration(cluster, with_dump):
    """Returns the longest pause of a client that writes at the dumping node."""
    primary, standby = cluster.wait_healthy(), cluster.standbys()[0]
    reads = cluster.folder / "read.sql"
    reads.write_text("SELECT n FROM ballast LIMIT 1")
    with pgbench(cluster.nodes, 6432, 6, f"-f{reads}", "--rate=30") as errors, steady(Steady(standby, 6432)) as (client,):
        dumping = begin_dump(standby) if with_dump else None
        time.sleep(2)
        assert not with_dump or standby.sql(COPIES)
        primary.sql(f"SET lock_timeout = '2s'; ALTER TABLE ballast ADD added_{time.time_ns()} int", port=6432, **APP)
        if dumping:
            dumping.result().check_returncode()
            print(dumping.result().stdout, flush=True)
        wait_until("all nodes have the dump", lambda: not dumping or primary.status()["dumps"]["copies"] == 3)
        time.sleep(10)
    assert errors == [] and client.errors == []
    return client.pause()


def failover(cluster, with_dump):
    """Both standbys dump, so the next primary does."""
    primary, standbys = cluster.wait_healthy(), cluster.standbys()
    primary.sql("CHECKPOINT")
    wait_until("all nodes have the dump", lambda: primary.status()["dumps"]["copies"] == 3)
    before = primary.status()["dumps"]["newest"]
    time.sleep(10)
    with steady(Steady(standbys[0], 6432)) as (client,):
        dumps = list(THREADS.map(begin_dump, standbys)) if with_dump else []
        primary.kill()
        cluster.primary()
        client.wait_for_more()
    assert all("has lost its primary" in dumping.result().stderr for dumping in dumps)
    assert standbys[0].status()["dumps"]["newest"] == before
    primary.start()
    return client.pause()


def main(rounds=3):
    with contextlib.closing(Cluster(os.environ.get("FLUXPG_IMAGE") or "fluxpg:latest", env={**APP_VARIABLES, **LOCAL_READS})) as cluster:
        cluster.open()
        cluster.list([cluster.add() for _ in range(3)])
        cluster.start()
        make_table(cluster)
        for statement in (FILL, "VACUUM ballast"):
            cluster.primary().sql(statement, timeout=900, **APP)
        for node in (cluster.wait_healthy(), *cluster.standbys()):
            node.sql("CHECKPOINT")
        for event, times in ((migration, 1), (failover, rounds)):
            plain, dumping = zip(*((event(cluster, False), event(cluster, True)) for _ in range(times)))
            print(event.__name__, "without a dump:", plain, "with one:", dumping, flush=True)
            write_result(f"{event.__name__}-during-dump", "s", list(dumping), "without a dump", list(plain), None)


if __name__ == "__main__":
    main(*map(int, sys.argv[1:]))

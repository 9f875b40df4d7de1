#!/usr/bin/python3
"""Times backup, clone, rewind and restore on containers, beside a plain copy of the same files. Needs root.

It needs free space of five times the size. FLUXPG_IMAGE names the image. The store is a local folder.
"""
import argparse
import contextlib
import os
import pathlib
import shutil
import sys
import time

from measure import write_result

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "containers"))
from cluster import ROOT, Cluster  # noqa: E402
from stores import archive, folder_store, lose_all_nodes, start_with_backup  # noqa: E402
from waiting import run, wait_until  # noqa: E402

HOUR = 3600
PAGES_PER_MB, ROWS_PER_PAGE = 128, 14
CONTENT = "SELECT count(*), sum(n), sum(hashtext(body)) FROM large"
STREAMS = "SELECT count(*) FROM pg_stat_replication WHERE state = 'streaming' AND replay_lsn >= %s"


@contextlib.contextmanager
def timed(times, name):
    began = time.monotonic()
    yield
    times[name] = time.monotonic() - began
    print(f"{name}: {times[name]:.1f} s", flush=True)


def fill(node, megabytes):
    """The pages are full of random hexadecimal digits, which a backup packs to about half of their size."""
    node.sql("CREATE TABLE large (n int, body text) WITH (autovacuum_enabled = off)")
    body = " || ".join(f"encode(sha512(int8send(4::bigint * n + {part})), 'hex')" for part in range(4))
    node.sql(f"INSERT INTO large SELECT n, {body} FROM generate_series(1, %s) n", [megabytes * PAGES_PER_MB * ROWS_PER_PAGE], HOUR)
    node.sql("VACUUM (FREEZE) large", timeout=HOUR)
    node.sql("CHECKPOINT", timeout=HOUR)
    archive(node)


def follows(standby, primary):
    position = primary.sql("SELECT pg_current_wal_flush_lsn()")
    wait_until("the standby has caught up", lambda: primary.sql(STREAMS, [position]), HOUR, step=0.5)
    wait_until("the standby answers", lambda: standby.sql("SELECT true"), HOUR, step=0.5)


def diverge(standby, megabytes):
    """The standby becomes a second primary behind Patroni's back, and changes a tenth of the pages. Its WAL stays out of the store."""
    standby.exec("supervisorctl", "stop", "backup")
    standby.exec("supervisorctl", "signal", "STOP", "patroni")
    standby.exec("ln", "-sf", "/bin/false", "/usr/local/bin/pgbackrest-push")
    standby.sql("SELECT pg_promote()")
    standby.sql("DELETE FROM large WHERE ctid < %s::tid", [f"({megabytes * PAGES_PER_MB // 10},0)"], HOUR)


def measure(cluster, megabytes):
    times = {}
    first = cluster.add()
    cluster.list([first], instances=1)
    folder_store(cluster)
    start_with_backup(cluster)
    fill(first, megabytes)
    content = first.rows(CONTENT, timeout=HOUR)
    with timed(times, "copy"):
        run("cp", "-r", "--reflink=never", "--sparse=never", first.folder / "postgres/base", cluster.folder / "copy", timeout=HOUR)
        run("sync", "-f", cluster.folder, timeout=HOUR)
    shutil.rmtree(cluster.folder / "copy")
    with timed(times, "backup"):
        first.exec("fluxpgctl", "backup", "now", "full", timeout=HOUR)

    second = cluster.add()
    cluster.list(cluster.nodes, instances=2)
    with timed(times, "clone"):
        second.start()
        follows(second, first)
    diverge(second, megabytes)
    with timed(times, "rewind"):
        second.exec("supervisorctl", "signal", "CONT", "patroni")
        follows(second, first)
    log = second.log("patroni")
    assert "pg_rewind exit code=0" in log and log.count("replica has been created") == 1, "it was not rewound, or cloned twice"
    assert second.rows(CONTENT, timeout=HOUR) == content

    lose_all_nodes(cluster, [first], RESTORE="latest")
    with timed(times, "restore"):
        wait_until("the database is restored", first.is_primary, HOUR, step=0.5)
    assert "RESTORE=latest failed" not in first.log("patroni") and first.rows(CONTENT, timeout=HOUR) == content
    return times


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("megabytes", type=int, nargs="*", default=[1000, 10000])
    for megabytes in parser.parse_args().megabytes:
        # Without quorum commit, the primary does not wait while its standby is away.
        with contextlib.closing(Cluster(os.environ.get("FLUXPG_IMAGE", "fluxpg:latest"), {"SYNCHRONOUS": "off"})) as cluster:
            cluster.open()
            try:
                times = measure(cluster, megabytes)
            except BaseException:
                cluster.keep_logs(ROOT / "build/logs/large_database")
                raise
        copy = times.pop("copy")
        for name, seconds in times.items():
            write_result(f"{name}-{megabytes}mb", "s", [seconds], "cp and sync", [copy])


if __name__ == "__main__":
    main()

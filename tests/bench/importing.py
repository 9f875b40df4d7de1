#!/usr/bin/python3
"""Measures IMPORT_FROM beside `pg_dump | pg_restore` into the same three nodes, and compares the contents of both with the source.

The import counts from the start of initdb until both standbys stream and the application can log in. An empty cluster needs some of
that time too, and the pipe could begin only afterwards. So the result is the difference; `whole` and `empty` are in the file as well.
"""
import argparse
import contextlib
import json
import os
import sys
import time

from measure import HERE, write_result

sys.path.insert(0, os.path.join(HERE, "../containers"))
from cluster import ROOT, Cluster  # noqa: E402
from sources import APP, AS_APP, PASSWORD, contents, source_beside  # noqa: E402
from waiting import run, wait_until  # noqa: E402

HOURS = 4 * 3600


def kill_half_way(node, megabytes):
    wait_until("half is copied", lambda: int(run("du", "-sm", node.folder / "postgres/.new/base").stdout.split()[0]) > 30 + megabytes / 2,
               HOURS, step=0.1)
    node.kill()
    assert (node.folder / "postgres/.new").exists(), "the node was killed too late"
    node.start()


def timed_start(cluster, url=None, kill_within_megabytes=0):
    for node in cluster.nodes:
        node.env["IMPORT_FROM"] = url
    cluster.start()
    first, *_ = wait_until("initdb begins", lambda: [n for n in cluster.nodes if (n.folder / "postgres/.new").exists()], step=0.05)
    began = time.monotonic()
    if kill_within_megabytes:
        kill_half_way(first, kill_within_megabytes)
    primary, *_ = wait_until("there is a primary", lambda: [node for node in cluster.nodes if node.is_primary()], HOURS, step=0.5)
    wait_until("the application logs in", lambda: primary.sql("SELECT true", **AS_APP), step=0.5)
    usable = time.monotonic() - began
    streaming = "SELECT count(*) = 2 FROM pg_stat_replication WHERE state = 'streaming' AND application_name LIKE 'node-%'"
    wait_until("both standbys stream", lambda: primary.sql(streaming), HOURS, step=0.5)
    return usable, time.monotonic() - began


def timed_pipe(primary, source):
    primary.sql("CREATE DATABASE piped")
    began = time.monotonic()
    primary.exec("env", f"PGPASSWORD={PASSWORD}", "bash", "-o", "pipefail", "-c",
                 f"pg_dump -Fc -Z0 -h {source.host} -p {source.port} -U postgres shop | pg_restore -e -O -x -U postgres -d piped",
                 timeout=HOURS)
    return time.monotonic() - began


@contextlib.contextmanager
def three_nodes(image):
    with contextlib.closing(Cluster(image, env=APP)) as cluster:
        cluster.open()
        cluster.list([cluster.add() for _ in range(3)])
        yield cluster


def one_run(image, options):
    with three_nodes(image) as cluster:
        _, empty = timed_start(cluster)
    with three_nodes(image) as cluster:
        with source_beside(cluster, options.megabytes) as source:
            expected = contents(source.connect())
            source.sql("CHECKPOINT")
            run("sync", "--file-system", "/var/tmp")
            usable, whole = timed_start(cluster, source.url(), options.megabytes if options.kill else 0)
            primary = cluster.wait_healthy()
            assert contents(primary.connect(**AS_APP)) == expected
            pipe = timed_pipe(primary, source)
            assert contents(primary.connect(dbname="piped")) == expected
            return {"ours": whole - empty, "whole": whole, "empty": empty, "first_login": usable, "pipe": pipe,
                    "source": source.sql("SHOW server_version"), "bytes": source.sql("SELECT pg_database_size('shop')")}


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--megabytes", type=int, default=1000)
    parser.add_argument("--runs", type=int, default=1)
    parser.add_argument("--kill", action="store_true", help="kill the importing node half-way, and write no result")
    options = parser.parse_args()
    if "FLUXPG_IMAGE" not in os.environ:
        run("docker/build", cwd=ROOT, timeout=HOURS)
    runs = [one_run(os.environ.get("FLUXPG_IMAGE", "fluxpg:latest"), options) for _ in range(options.runs)]
    print("The contents are equal.", json.dumps(runs))
    if not options.kill:
        write_result("import", "s", [one["ours"] for one in runs], "pg_dump -Fc -Z0 | pg_restore", [one["pipe"] for one in runs], runs=runs)


if __name__ == "__main__":
    main()

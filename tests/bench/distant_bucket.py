#!/usr/bin/python3
"""Times RESTORE=latest from a bucket that takes 50 ms for each request, beside release 0.6.0. Needs root.

Each image restores its own backups: a full one, a differential one after a small change, and some WAL. FLUXPG_IMAGE names the new image.
"""
import argparse
import contextlib
import os
import pathlib
import sys
import time

from large_database import HOUR, fill
from measure import write_result

sys.path[:0] = [str(pathlib.Path(__file__).resolve().parents[1] / folder) for folder in ("containers", "update")]
from cluster import ROOT, Cluster  # noqa: E402
from releases import released_image  # noqa: E402
from stores import archive, lose_all_nodes, numbers, signed_bucket, start_with_backup  # noqa: E402
from waiting import wait_until  # noqa: E402

RELEASE = "49ea0e7e"
DELAY = 0.05
TABLES = 300


def fill_small_tables(node, _):
    for n in range(TABLES):
        node.sql(f"CREATE TABLE small{n} (n int PRIMARY KEY, body text); "
                 f"INSERT INTO small{n} SELECT n, md5(n::text) FROM generate_series(1, 700) n")
    node.sql("VACUUM (ANALYZE)")


CASES = {"tables": (fill_small_tables, "UPDATE small7 SET body = '' WHERE n = 1"),
         "large": (fill, "UPDATE large SET body = '' WHERE ctid = '(7,1)'")}


def restore(cluster, bucket):
    """Returns the seconds of `backup restore`, those from the container's start to the first query, and the number of requests."""
    node, = cluster.nodes
    bucket.behave(delay=DELAY)
    lose_all_nodes(cluster, RESTORE="latest")
    started = time.time()
    bucket.requests()
    wait_until("the restore begins", lambda: "bootstrap script" in node.log("patroni"), HOUR, step=0.1, quiet=True)
    began = time.time()
    mark = node.folder / "postgres/restored"
    wait_until("the restore ends", mark.exists, HOUR, step=0.05, quiet=True)
    ended, requests = time.time(), len(bucket.requests())
    wait_until("the database answers", node.is_primary, HOUR, step=0.2, quiet=True)
    answered = time.time()
    assert "RESTORE=latest failed" not in node.log("patroni") and numbers(node) == [0, 1, 2]
    return ended - began, answered - started, requests


def measure(image, case, megabytes):
    make, change = CASES[case]
    with contextlib.closing(Cluster(image)) as cluster:
        cluster.open()
        cluster.list([cluster.add()])
        bucket = signed_bucket(cluster)
        try:
            node = start_with_backup(cluster)
            make(node, megabytes)
            node.exec("fluxpgctl", "backup", "now", "full", timeout=HOUR)
            node.sql(change)
            node.exec("fluxpgctl", "backup", "now", timeout=HOUR)
            print(node.exec("fluxpgctl", "backup", "list").stdout)
            for n in range(3):
                node.sql("INSERT INTO t VALUES (%s)", [n])
                archive(node)
            result = restore(cluster, bucket)
        except BaseException:
            cluster.keep_logs(ROOT / "build/logs/distant_bucket")
            raise
    print("{}, {}: the restore took {:.1f} s, the first query came after {:.1f} s, {} requests".format(image, case, *result), flush=True)
    return result


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--cases", nargs="+", choices=CASES, default=list(CASES))
    parser.add_argument("--megabytes", type=int, default=1000, help="of the large table")
    parser.add_argument("--release", help="an image of 0.6.0; without it, one is built from git's history")
    given = parser.parse_args()
    release = given.release or released_image(RELEASE)
    for case in given.cases:
        theirs, ours = (measure(image, case, given.megabytes) for image in (release, os.environ.get("FLUXPG_IMAGE", "fluxpg:latest")))
        write_result(f"restore-distant-{case}", "s", [ours[0]], "0.6.0", [theirs[0]], {"p50": theirs[0] / (5 if case == "tables" else 1)},
                     first_query=ours[1], peer_first_query=theirs[1], requests=ours[2], peer_requests=theirs[2])


if __name__ == "__main__":
    main()

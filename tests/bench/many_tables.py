#!/usr/bin/python3
"""Measures how the time of an import grows with the number of tables: from the start of one node until `finish` has succeeded.

Each table has a serial key, a second index and one row.
usage: many_tables.py [COUNT...]      needs root; FLUXPG_IMAGE names the image
"""
import contextlib
import os
import pathlib
import sys
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "containers"))
from cluster import Cluster  # noqa: E402
from sources import APP, source_beside  # noqa: E402
from waiting import wait_until  # noqa: E402


def seconds(count):
    with contextlib.closing(Cluster(os.environ.get("FLUXPG_IMAGE", "fluxpg:latest"), env={**APP, "IMPORT_FOLLOW": "on"})) as cluster:
        cluster.open()
        cluster.list([node := cluster.add()])
        # pg_dump locks all tables and sequences at once.
        with source_beside(cluster, 0, "-c wal_level=logical -c max_locks_per_transaction=256") as source:
            source.sql("BEGIN READ WRITE; ALTER DATABASE shop RESET ALL; COMMIT")
            for start in range(0, count, 100):
                source.sql("".join(f"CREATE TABLE t{n} (id serial PRIMARY KEY, a int UNIQUE); INSERT INTO t{n} (a) VALUES (1);"
                                   for n in range(start, start + 100)))
            node.env["IMPORT_FROM"] = source.url()
            node.start()
            began = time.monotonic()
            wait_until("it follows", lambda: "MB behind" in node.ctl("status").stdout, timeout=7200, step=1)
            copied = time.monotonic()
            assert f"{count + 3:,} tables" in node.exec("fluxpgctl", "import", "finish", timeout=7200).stdout
            return copied - began, time.monotonic() - copied


if __name__ == "__main__":
    for tables in map(int, sys.argv[1:] or (1000, 10000)):
        print("{:,} tables: {:.0f} s until it follows, {:.1f} s for `finish`.".format(tables, *seconds(tables)), flush=True)

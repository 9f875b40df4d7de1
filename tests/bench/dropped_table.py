#!/usr/bin/python3
"""Gets a dropped table of a 1 GB database back as the manual says, and compares `backup extract` with pgBackRest and pg_dump by hand.

usage: dropped_table.py [ROUNDS]      needs root; FLUXPG_IMAGE names the image
"""
import contextlib
import os
import pathlib
import statistics
import sys
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "containers"))
from cluster import Cluster  # noqa: E402
from stores import folder_store, start_with_backup  # noqa: E402

BY_HAND = """set -e; d=/var/lib/postgresql/by-hand; PATH=/usr/lib/postgresql/$PG_MAJOR/bin:$PATH; mkdir -m 700 $d
pgbackrest --stanza=main --pg1-path=$d --type=time "--target=$1+00" --target-action=promote --archive-mode=off restore
pg_ctl -sw -D $d -l /dev/null -o "-p 5999 --hot_standby=off --synchronous_standby_names= --hba_file=$d/pg_hba.conf" start
until psql -p 5999 -c '' 2> /dev/null; do sleep 0.1; done
pg_dump -p 5999 -t orders > /tmp/by-hand.sql; pg_ctl -sw -D $d -m immediate stop; rm -r $d"""
EXTRACT = 'fluxpgctl backup extract --at "$1" --table orders > /tmp/orders.sql'


def timed(node, script, at):
    began = time.monotonic()
    print(node.exec("bash", "-c", script, "bash", at, user="postgres", timeout=600).stderr, end="")
    return time.monotonic() - began


def main(rounds=3):
    with contextlib.closing(Cluster(os.environ.get("FLUXPG_IMAGE", "fluxpg:latest"))) as cluster:
        cluster.open()
        cluster.list([cluster.add() for _ in range(3)])
        folder_store(cluster)
        node = start_with_backup(cluster)
        node.exec("pgbench", "-iq", "-s", "60", user="postgres", timeout=600)
        node.sql("CREATE TABLE orders AS SELECT i, md5(i::text) FROM generate_series(1, 1500000) i")
        node.exec("fluxpgctl", "backup", "now", "full", timeout=900)
        node.exec("pgbench", "-T", "5", user="postgres")
        print("size:", node.sql("SELECT pg_size_pretty(pg_database_size('postgres'))"))
        node.sql("DROP TABLE orders")
        began = time.monotonic()
        at = node.exec("fluxpgctl", "backup", "list", "--drops").stdout.splitlines()[-2].split(" UTC")[0]
        timed(node, EXTRACT + " && psql -q -1 -v ON_ERROR_STOP=1 -f /tmp/orders.sql", at)
        print(f"{node.sql('SELECT count(*) FROM orders')} rows are back {time.monotonic() - began:.0f} s after the drop")
        took = {"extract": [], "by hand": []}
        for _ in range(rounds):
            took["by hand"].append(timed(node, BY_HAND, at))
            took["extract"].append(timed(node, EXTRACT, at))
    for name, measured in took.items():
        print(f"{name}: median {statistics.median(measured):.1f} s of", *(f"{each:.1f}" for each in measured))


if __name__ == "__main__":
    main(*map(int, sys.argv[1:]))

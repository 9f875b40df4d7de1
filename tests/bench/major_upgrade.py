#!/usr/bin/python3
"""Compares the pause of a major upgrade of three nodes with `pg_upgrade --copy` and `pg_basebackup` by hand.

usage: major_upgrade.py [ROUNDS]      needs root; FLUXPG_BOTH_IMAGE names an image with both majors
"""
import contextlib
import os
import pathlib
import re
import sys
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "containers"))
from applications import APP_VARIABLES, Steady, make_table, steady  # noqa: E402
from cluster import PGDATA, ROOT, Cluster  # noqa: E402
from measure import percentile, write_result  # noqa: E402
from upgrade.upgrading import RAISED, major_of, replace_all, wait_upgraded  # noqa: E402
from waiting import run  # noqa: E402

SCALES = {"100mb": 7, "1gb": 68}  # of pgbench
START = f"set -e; cd {PGDATA}; old=/usr/lib/postgresql/17/bin new=/usr/lib/postgresql/18/bin"
PREPARES = f"""{START}
$old/initdb -k old; $new/initdb new; $old/pg_ctl -D old -l log start; $old/pgbench -iq -s $1; psql -c CHECKPOINT
printf "ssl = on\\nssl_cert_file = '$PWD/crt'\\nssl_key_file = '$PWD/key'\\n" >> new/postgresql.conf
openssl req -x509 -nodes -subj /CN=by-hand -keyout key -out crt; sync"""
# From the old server's stop to the first commit that a standby has confirmed. The copy is encrypted, as between two hosts.
BY_HAND = f"""{START}
$old/pg_ctl -D old stop
$new/pg_upgrade --copy -b $old -B $new -d old -D new
$new/pg_ctl -D new -l log -o "--synchronous_standby_names='*'" start
$new/pg_basebackup -d 'host=127.0.0.1 sslmode=require' -c fast -R -D standby
$new/pg_ctl -D standby -l log -o '-p 5999' start
psql -c 'CREATE TABLE t ()'"""


def by_hand(cluster, scale):
    container = cluster.run_beside(5, "sleep", "3600")
    run("docker", "exec", container, "chown", "postgres", PGDATA)
    run("docker", "exec", "-u", "postgres", container, "bash", "-c", PREPARES, "bash", scale, timeout=900)
    began = time.monotonic()
    run("docker", "exec", "-u", "postgres", container, "bash", "-c", BY_HAND, timeout=900)
    took = time.monotonic() - began
    run("docker", "rm", "-f", "-v", container)
    return took


def in_place(cluster, scale):
    """Returns the longest time between two commits of a client at port 6432."""
    cluster.list([cluster.add() for _ in range(3)])
    cluster.start()
    make_table(cluster)
    cluster.primary().exec("pgbench", "-iq", "-s", scale, user="postgres", timeout=900)
    cluster.wait_healthy().sql("CHECKPOINT")
    replace_all(cluster, env={**RAISED, "UPGRADE_AFTER": "20s"})
    primary = cluster.wait_healthy()
    run("sync")
    with steady(Steady(primary, 6432)) as (client,):
        assert major_of(primary) == 17
        wait_upgraded(cluster)
    for node in cluster.nodes:
        print(node, *re.findall(r"step `\w+` took \d+ ms|a pause of about .*", node.log()), sep="\n  ")
    return client.pause()


def main(rounds=3):
    image = os.environ.get("FLUXPG_BOTH_IMAGE")
    if not image:
        image = "fluxpg-bench:both-majors"
        run("docker/build", "-t", image, "--build-arg", "PG_MAJORS=17 18", cwd=ROOT, timeout=3600)
    for size, scale in SCALES.items():
        ours, theirs = [], []
        for _ in range(rounds):
            with contextlib.closing(Cluster(image, env=APP_VARIABLES)) as cluster:
                cluster.open()
                theirs.append(by_hand(cluster, scale))
                ours.append(in_place(cluster, scale))
            print(f"{size}: {ours[-1]:.1f} s, and {theirs[-1]:.1f} s by hand", flush=True)
        goal = {"p50": 1.5 * percentile(theirs, 0.5)} if size == "1gb" else None
        write_result(f"upgrade-pause-{size}", "s", ours, "pg_upgrade and pg_basebackup by hand", theirs, goal)


if __name__ == "__main__":
    main(*map(int, sys.argv[1:]))

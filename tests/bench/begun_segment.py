#!/usr/bin/python3
"""Measures what database/extension/following.c saves in a failover. Needs root, and the image fluxpg:latest, or FLUXPG_IMAGE.

The two standbys are 60 ms apart, and each can send only so fast. Their primary is killed in the middle of a WAL segment.
"""
import argparse
import contextlib
import os
import pathlib
import sys

sys.path[:0] = [str(pathlib.Path(__file__).resolve().parents[1] / folder) for folder in ("containers", "containers/ports", "checked")]
from applications import APP_VARIABLES, Steady, make_table, steady  # noqa: E402
from cluster import Cluster  # noqa: E402
from distances import apart  # noqa: E402
from images import with_mutants  # noqa: E402
from measure import write_result  # noqa: E402
from symptoms import narrow_link  # noqa: E402
from waiting import wait_until  # noqa: E402

HALF_A_SEGMENT = "SELECT pg_switch_wal(), pg_logical_emit_message(true, '', repeat('x', 8 << 20))"
ALL_HAVE_IT = "SELECT bool_and(replay_lsn >= %s) FROM pg_stat_replication"


def outage(cluster, rate):
    old, standbys = cluster.wait_healthy(), cluster.standbys()
    _, end = old.rows(HALF_A_SEGMENT)[0]
    wait_until("the standbys have that WAL", lambda: old.sql(ALL_HAVE_IT, [end]))
    with apart(standbys, 60), narrow_link(standbys[0], rate), narrow_link(standbys[1], rate):
        wait_until("a failover would be fast", lambda: not any(node.status()["slow_failover"] for node in standbys))
        with steady(Steady(standbys[0], 5433)) as (client,):
            old.kill()
    old.start()
    return client.pause()


def outages(image, mutant, options):
    with contextlib.closing(Cluster(image, env=APP_VARIABLES)) as cluster:
        cluster.env["FLUXPG_MUTANT"] = mutant
        cluster.open()
        cluster.list([cluster.add() for _ in range(3)])
        cluster.start()
        make_table(cluster)
        return [outage(cluster, options.rate) for _ in range(options.times)]


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rate", default="50mbit", help="what each node can send, in the words of tc (50mbit)")
    parser.add_argument("--times", type=int, default=5, help="rounds with and without (5)")
    options = parser.parse_args()
    image = with_mutants(os.environ.get("FLUXPG_IMAGE", "fluxpg:latest"))
    ours, without = (outages(image, mutant, options) for mutant in (None, "begun-segment-is-not-sent"))
    write_result("failover_on_narrow_links", "s", ours, "without following.c", without)


if __name__ == "__main__":
    main()

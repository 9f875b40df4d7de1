#!/usr/bin/python3
"""Measures how a primary with a quota bears sessions that compute. Needs root, and the image fluxpg:latest, or FLUXPG_IMAGE.

Another client inserts 20 times a second. Its longest pause at each port of a standby is compared with that on a plain server under
the same load.
"""
import argparse
import contextlib
import os
import pathlib
import sys
import time

sys.path[:0] = [str(pathlib.Path(__file__).resolve().parents[1] / "containers" / folder) for folder in (".", "healing", "ports")]
from applications import APP, APP_VARIABLES, Steady, make_table, steady  # noqa: E402
from clients import Session  # noqa: E402
from cluster import Cluster  # noqa: E402
from computing import computing, limit_cores  # noqa: E402
from doors import SUPERUSER, start_plain  # noqa: E402
from measure import write_result  # noqa: E402
from symptoms import timeline  # noqa: E402

PORTS = (5433, 6432)


def start_plain_for_application(cluster, cores):
    address = start_plain(cluster, settings="-c max_connections=300 -c fsync=on")
    with Session(host=address, user="postgres", password=SUPERUSER) as session:
        session.sql("CREATE ROLE app LOGIN PASSWORD %s", [APP["password"]])
        session.sql("CREATE DATABASE appdb OWNER app")
    with Session(host=address, **APP) as session:
        session.sql("CREATE TABLE t (n bigint)")
    limit_cores(f"{cluster.name}-4", cores)
    return address


def pauses_under_load(options, writers, host, port):
    with steady(*writers), computing(options.sessions, host=host, port=port, **APP):
        time.sleep(options.seconds)
    return [writer.pause() for writer in writers]


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--cores", type=float, default=1, help="the quota of the primary, and of the plain server (1)")
    parser.add_argument("--sessions", type=int, default=80, help="how many compute (80)")
    parser.add_argument("--load-port", type=int, default=5433, help="the primary's port at which they log in (5433)")
    parser.add_argument("--seconds", type=int, default=30, help="for how long (30)")
    parser.add_argument("--times", type=int, default=5, help="rounds (5)")
    options = parser.parse_args()
    image = os.environ.get("FLUXPG_IMAGE", "fluxpg:latest")
    plain_pauses, our_pauses, failovers = [], [], 0
    with contextlib.closing(Cluster(image, env={**APP_VARIABLES, "PRIMARY_ON": "off"})) as cluster:
        cluster.open()
        cluster.list([cluster.add() for _ in range(3)])
        cluster.start()
        make_table(cluster)
        plain = start_plain_for_application(cluster, options.cores)
        for _ in range(options.times):
            primary, standby = cluster.wait_healthy(), cluster.standbys()[0]
            plain_pauses += pauses_under_load(options, [Steady(standby, 5432, host=plain)], plain, 5432)
            limit_cores(primary.container, options.cores)
            before = timeline(primary)
            our_pauses.append(pauses_under_load(options, [Steady(standby, port) for port in PORTS], primary.address, options.load_port))
            failovers += timeline(cluster.wait_healthy()) != before
    print(f"failovers: {failovers} in {options.times} rounds")
    for port, pauses in zip(PORTS, zip(*our_pauses)):
        write_result(f"busy_primary_{options.sessions}_sessions_{port}", "s", pauses, "a plain server", plain_pauses, failovers=failovers)


if __name__ == "__main__":
    main()

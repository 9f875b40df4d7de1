#!/usr/bin/python3
"""Measures the processor time that the checks of an idle primary take, beside the same node without its daemon.

usage: vitals_cost.py [SECONDS]      needs root; FLUXPG_IMAGE names the image
"""
import contextlib
import os
import pathlib
import sys
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "containers"))
from cluster import Cluster  # noqa: E402
from waiting import run  # noqa: E402


def seconds_in(stat, fields):
    return sum(map(int, stat.read_text().rpartition(")")[2].split()[11:11 + fields])) / os.sysconf("SC_CLK_TCK")


def used(node):
    """Seconds of PostgreSQL with its ended sessions, of the daemon's ended threads, and of its other threads."""
    postgres = checks = daemon = 0
    for line in run("docker", "top", node.container, "-o", "pid,comm").stdout.splitlines()[1:]:
        pid, program = line.split(maxsplit=1)
        process = pathlib.Path("/proc", pid)
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):
            if program == "postgres":
                postgres += seconds_in(process / "stat", 4)
            elif program == "fluxpgd":
                daemon = sum(seconds_in(stat, 2) for stat in process.glob("task/*/stat"))
                checks = seconds_in(process / "stat", 2) - daemon
    return postgres, checks, daemon


def percent(node, seconds):
    before = used(node)
    time.sleep(seconds)
    return [100 * (after - start) / seconds for start, after in zip(before, used(node))]


def main(seconds=60):
    with contextlib.closing(Cluster(os.environ.get("FLUXPG_IMAGE", "fluxpg:latest"))) as cluster:
        cluster.open()
        node = cluster.add()
        cluster.list([node])
        cluster.start()
        cluster.wait_healthy()
        time.sleep(seconds / 4)
        postgres, checks, daemon = percent(node, seconds)
        node.exec("supervisorctl", "signal", "STOP", "updater")
        baseline = percent(node, seconds)[0]
    print(f"% of one core. PostgreSQL: {postgres:.2f} with all queries of the daemon, {baseline:.2f} without. "
          f"The daemon: {checks:.2f} for checks of disk and processes, {daemon:.2f} for all other work")


if __name__ == "__main__":
    main(*map(int, sys.argv[1:]))

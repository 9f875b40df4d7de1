#!/usr/bin/python3
"""Measures an idle node, and what the slow reading of pages costs pgbench, beside the same cluster without it.

The 150 MB are read every 3 minutes, which is the rate of 500 GB a week.
usage: reading_pages.py [ROUNDS]      needs root; FLUXPG_IMAGE names the image
"""
import contextlib
import json
import os
import pathlib
import re
import statistics
import sys
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "containers"))
from cluster import Cluster  # noqa: E402

PERIODS = {"without": "80000h", "with": "3m"}
IDLE = 60  # seconds


def cpu_seconds(node):
    used = node.exec("sh", "-c", "cd /sys/fs/cgroup; cat cpuacct/cpuacct.usage || sed -n 's/^usage_usec \\(.*\\)/\\1000/p' cpu.stat")
    return int(used.stdout) / 1e9


def rate(cluster, period):
    file = cluster.folder / "fluxpg.yml"
    file.write_text(json.dumps({**json.loads(file.read_text()), "postgres": {"check_pages_every": period}}))
    for node in cluster.nodes:
        node.exec("supervisorctl", "restart", "updater")
    primary = cluster.wait_healthy()
    return float(re.search(r"tps = ([\d.]+)", primary.exec("pgbench", "-c", "4", "-T", "10", user="postgres").stdout)[1])


def main(rounds=6):
    with contextlib.closing(Cluster(os.environ.get("FLUXPG_IMAGE", "fluxpg:latest"), settings={"postgres": {}})) as cluster:
        cluster.open()
        cluster.list([cluster.add() for _ in range(3)])
        cluster.start()
        cluster.wait_healthy()
        time.sleep(IDLE / 3)
        before = [cpu_seconds(node) for node in cluster.nodes]
        time.sleep(IDLE)
        print("idle, % of one core:", *(f"{100 * (cpu_seconds(node) - start) / IDLE:.1f}" for node, start in zip(cluster.nodes, before)))
        cluster.primary().exec("pgbench", "-iq", "-s", "10", user="postgres")
        rates = {name: [] for name in PERIODS}
        for number in range(rounds):
            for name in sorted(PERIODS, reverse=number % 2 == 1):
                rates[name].append(rate(cluster, PERIODS[name]))
    for name, measured in rates.items():
        print(f"{name} reading: median {statistics.median(measured):.0f} tps of", *(f"{each:.0f}" for each in measured))


if __name__ == "__main__":
    main(*map(int, sys.argv[1:]))

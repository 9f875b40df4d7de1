#!/usr/bin/python3
"""Measures processor time and memory of an idle fluxpgd, beside that of an earlier image. Both clusters of three run at the same time.

usage: idle_daemon.py BASELINE_IMAGE [SECONDS]      needs root; FLUXPG_IMAGE names the image
"""
import contextlib
import ctypes
import os
import pathlib
import re
import statistics
import sys
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "containers"))
from cluster import Cluster, http  # noqa: E402
from waiting import run  # noqa: E402

SCRAPE_PERIOD = 15


def daemon_of(node):
    return int(re.search(r"(\d+) +fluxpgd", run("docker", "top", node.container, "-o", "pid,comm").stdout)[1])


def processor_seconds(pid):
    """With the threads that have ended, and finer than the ticks of /proc."""
    clock = ctypes.c_int()
    assert ctypes.CDLL(None).clock_getcpuclockid(pid, ctypes.byref(clock)) == 0
    return time.clock_gettime(clock.value)


def megabytes(pid, field):
    return int(re.search(rf"\n{field}: +(\d+)", pathlib.Path(f"/proc/{pid}/smaps_rollup").read_text())[1]) * 1024 / 1e6


def compare(clusters, seconds, scraped):
    daemons = [[daemon_of(node) for node in cluster.nodes] for cluster in clusters]
    began, before = time.monotonic(), {pid: processor_seconds(pid) for pids in daemons for pid in pids}
    while time.monotonic() - began < seconds:
        assert all("fluxpg_health" in http(f"http://{node.address}:9187/metrics") for node in scraped)
        time.sleep(SCRAPE_PERIOD)

    def cost(pid):
        share = (processor_seconds(pid) - before[pid]) / (time.monotonic() - began)
        return 100 * share, megabytes(pid, "Rss"), megabytes(pid, "Anonymous")
    old, new = ([statistics.mean(column) for column in zip(*map(cost, pids))] for pids in daemons)
    added = [b - a for a, b in zip(old, new)]
    for name, (percent, resident, own) in ((clusters[0].image, old), (clusters[1].image, new), ("added", added)):
        print(f"  {name:20} {percent:6.3f} % of one core {resident:6.1f} MB resident {own:6.1f} MB of it not from files")


def main(baseline, seconds=30):
    with contextlib.ExitStack() as at_end:
        images = (baseline, os.environ.get("FLUXPG_IMAGE", "fluxpg:latest"))
        clusters = [at_end.enter_context(contextlib.closing(Cluster(image))) for image in images]
        for cluster in clusters:
            cluster.open()
            cluster.env["ALERT_WEBHOOK"] = cluster.api + "/alerts"  # a healthy cluster sends nothing, but watches
            cluster.list([cluster.add() for _ in range(3)])
            cluster.start()
        for cluster in clusters:
            cluster.wait_healthy()
        time.sleep(5)
        print("Mean of three nodes, idle:")
        compare(clusters, int(seconds), [])
        print(f"While {images[1]} is scraped every {SCRAPE_PERIOD} s:")
        compare(clusters, int(seconds), clusters[1].nodes)


if __name__ == "__main__":
    if len(sys.argv) not in (2, 3):
        sys.exit(__doc__)
    main(*sys.argv[1:])

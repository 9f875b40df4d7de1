#!/usr/bin/python3
"""Times `extract` from a dump and the pause of an upgrade, with 1 GB of pgbench's tables on one node, for two images with both majors.

usage: way_back.py IMAGE IMAGE_OF_RELEASE      needs root
"""
import contextlib
import pathlib
import sys
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "containers"))
from applications import APP_VARIABLES, Steady, make_table, steady  # noqa: E402
from cluster import Cluster  # noqa: E402
from measure import write_result  # noqa: E402
from upgrade.upgrading import RAISED, major_of, replace_all, wait_upgraded  # noqa: E402
from waiting import run  # noqa: E402


def measure(image):
    with contextlib.closing(Cluster(image, env=APP_VARIABLES)) as cluster:
        cluster.open()
        node = cluster.add()
        cluster.list([node])
        cluster.start()
        make_table(cluster)
        node.exec("sh", "-ec", "pgbench -iq -s 68; backup now; psql -c CHECKPOINT", user="postgres", timeout=900)
        began = time.monotonic()
        node.exec("sh", "-c", "fluxpgctl backup extract --at latest --table pgbench_accounts > /dev/null", timeout=900)
        extract = time.monotonic() - began
        replace_all(cluster, env=RAISED)
        run("sync")
        with steady(Steady(node, 6432)) as (client,):
            assert major_of(node) == 17
            wait_upgraded(cluster)
        return {"extract-from-dump-1gb": extract, "upgrade-pause-of-one-node-1gb": client.pause()}


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    ours, release = map(measure, sys.argv[1:])
    for name in ours:
        write_result(name, "s", [ours[name]], sys.argv[2], [release[name]], {"p50": release[name]})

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
from measure import summary, write_result  # noqa: E402
from upgrade.upgrading import RAISED, major_of, replace_all, wait_upgraded  # noqa: E402
from waiting import run  # noqa: E402


def fill(cluster):
    cluster.open()
    node = cluster.add()
    cluster.list([node])
    cluster.start()
    make_table(cluster)
    node.exec("sh", "-ec", "pgbench -iq -s 68; backup now; psql -c CHECKPOINT", user="postgres", timeout=900)


def extract(cluster):
    run("sync")
    began = time.monotonic()
    cluster.nodes[0].exec("sh", "-c", "fluxpgctl backup extract --at latest --table pgbench_accounts > /dev/null", timeout=900)
    return time.monotonic() - began


def upgrade_pause(cluster):
    replace_all(cluster, env=RAISED)
    run("sync")
    with steady(Steady(cluster.nodes[0], 6432)) as (client,):
        assert major_of(cluster.nodes[0]) == 17
        wait_upgraded(cluster)
    return client.pause()


def main(image, image_of_release):
    with contextlib.ExitStack() as at_end:
        ours, release = (at_end.enter_context(contextlib.closing(Cluster(each, env=APP_VARIABLES))) for each in (image, image_of_release))
        fill(ours)
        fill(release)
        # The machine's speed drifts, so the images take turns.
        extracts = {ours: [], release: []}
        for cluster in (release, ours, ours, release):
            extracts[cluster].append(extract(cluster))
        pauses = {cluster: [upgrade_pause(cluster)] for cluster in (release, ours)}
    for name, seconds in (("extract-from-dump-1gb", extracts), ("upgrade-pause-of-one-node-1gb", pauses)):
        write_result(name, "s", seconds[ours], image_of_release, seconds[release], {"p50": summary(seconds[release])["p50"]})


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    main(*sys.argv[1:])

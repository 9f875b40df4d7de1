#!/usr/bin/python3
"""Times the pages of real applications and single commits on three distant nodes with LOCAL_READS=on, beside the last release.

Needs root, the program fluxpg-delay, and the image that FLUXPG_IMAGE names (default: fluxpg:latest). The images take turns, with one
cluster each. The applications' images, fluxpg-bench:NAME, stay for the next run.
"""
import argparse
import collections
import concurrent.futures
import contextlib
import os
import pathlib
import sys
import threading
import time

sys.path[:0] = [str(pathlib.Path(__file__).resolve().parents[1] / folder) for folder in ("containers", "update")]
from applications import APP, APP_VARIABLES, LOCAL_READS, build_image, make_table, pgbench  # noqa: E402
from cluster import Cluster  # noqa: E402
from measure import percentile, write_result  # noqa: E402
from ports.distances import DELAY, apart  # noqa: E402
from releases import LAST_RELEASE, released_image  # noqa: E402
from sites import SITES  # noqa: E402
from waiting import run  # noqa: E402

FAR, NEAR = 60, 20  # round trips in ms
COMMITS_A_SECOND = 50
LOAD = "load_during_pages"  # the rate that the other client has reached
COMMITS_FOR_A_SAMPLE = 10
READING_PAGES = ("redmine_list", "redmine_issue")  # beside a standby, they may take 1.3 times as long as beside the primary


@contextlib.contextmanager
def reading(nodes):
    """Each node's pool has a client that reads 20 times a second."""
    def read(node):
        with node.connect(port=6432, **APP) as session:
            while not ended.wait(0.05):
                session.sql("SELECT n FROM t LIMIT 1")

    ended = threading.Event()
    with concurrent.futures.ThreadPoolExecutor() as threads:
        readers = [threads.submit(read, node) for node in nodes]
        try:
            time.sleep(2)  # for the logins and the first lease
            yield
        finally:
            ended.set()
    for reader in readers:
        reader.result()


def commits(cluster, samples):
    """Must run before all else, and first without readers, because a standby keeps its lease for a minute after a read."""
    primary, standbys = cluster.primary(), cluster.standbys()
    layouts = {f"{FAR}_ms": {}, f"{NEAR}_and_{FAR}_ms": {frozenset((primary, standbys[0])): NEAR}}
    for load, readers in (("without_readers", []), ("with_readers", standbys)):
        for layout, exceptions in layouts.items():
            with apart(cluster.nodes, FAR, exceptions), reading(readers), primary.connect(port=6432, **APP) as session:
                session.sql("INSERT INTO t VALUES (1)")
                for _ in range(COMMITS_FOR_A_SAMPLE * samples):
                    began = time.monotonic()
                    session.sql("INSERT INTO t VALUES (1)")
                    yield f"commit_at_{layout}_{load}", time.monotonic() - began


def pages(cluster, application, samples):
    """Two copies of the application take turns. They are installed and load their code while the nodes are still close."""
    def visit_all():
        for page in SITES[application].PAGES:
            for place, copy in copies.items():
                seconds = getattr(copy, page)()
                copy.settle()
                yield f"{application}_{page}_beside_{place}", seconds

    primary = cluster.primary()
    with primary.connect(**APP) as database:
        copies = {place: SITES[application](f"fluxpg-bench:{application}", node, host, database)
                  for place, node, host in (("primary", primary, 5), ("standby", cluster.standbys()[0], 6))}
        for place, copy in copies.items():
            copy.start(is_first=place == "primary")
        for _ in range(2):
            list(visit_all())
        # It takes several sessions to reach the rate, because each commit waits for a distant standby.
        with apart(cluster.nodes, FAR), pgbench([primary], 5432, 10, f"-R{COMMITS_A_SECOND}") as errors:
            list(visit_all())
            before, began = database.sql("SELECT count(*) FROM t"), time.monotonic()
            for _ in range(samples):
                yield from visit_all()
            yield LOAD, (database.sql("SELECT count(*) FROM t") - before) / (time.monotonic() - began)
        assert not errors, errors
    run("docker", "rm", "-f", "-v", *(copy.container for copy in copies.values()))


def measure(image, variables, options):
    samples = collections.defaultdict(list)
    with contextlib.closing(Cluster(image, env={**APP_VARIABLES, **variables}, args=["--memory=2000m"])) as cluster:
        cluster.open()
        cluster.list([cluster.add() for _ in range(3)])
        cluster.start()
        make_table(cluster)
        primary = cluster.primary()
        for part in (commits(cluster, options.samples), *(pages(cluster, name, options.samples) for name in options.applications)):
            with contextlib.closing(part):
                for name, value in part:
                    samples[name].append(value)
                    if not name.startswith("commit"):
                        print(f"{image} {name}: {value:.3f}", flush=True)
            assert cluster.primary() is primary, "the primary has moved"
    return samples


def report(ours, release):
    write_result(LOAD, "commits a second", ours.pop(LOAD, []), f"release {LAST_RELEASE}", release[LOAD],
                 {"least_p50": 0.9 * COMMITS_A_SECOND})
    for name, values in ours.items():
        page, goal, more = name.removesuffix("_beside_standby"), None, {}
        if page != name:
            beside_primary = percentile(ours[f"{page}_beside_primary"], 0.5)
            more["times_the_primary"] = round(percentile(values, 0.5) / beside_primary, 2)
            if page in READING_PAGES:
                goal = {"p50": round(1.3 * beside_primary, 4)}
            if page == "redmine_comment":
                goal = {"p50": round(percentile(release[name], 0.5) / 3, 4)}
        write_result(name, "s", values, f"release {LAST_RELEASE}", release[name], goal, **more)
        if more:
            print(f"  that is {more['times_the_primary']} times as long as beside the primary")


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--applications", nargs="*", choices=SITES, default=list(SITES), help="with none, only commits are timed")
    parser.add_argument("--samples", type=int, default=5, help=f"of each page; commits get {COMMITS_FOR_A_SAMPLE} times as many")
    options = parser.parse_args()
    if not DELAY.exists():
        sys.exit(f"{DELAY} is missing. Build it with `cmake --preset release && cmake --build build --target fluxpg-delay`.")
    release = released_image(LAST_RELEASE)
    for name in options.applications:  # on top of the release, so that a new FLUXPG_IMAGE leaves them in Docker's cache
        build_image(f"fluxpg-bench:{name}", release, SITES[name].PACKAGES)
    report(measure(os.environ.get("FLUXPG_IMAGE", "fluxpg:latest"), LOCAL_READS, options), measure(release, {}, options))


if __name__ == "__main__":
    main()

#!/usr/bin/python3
"""Times the pages of applications and single commits on three distant nodes with LOCAL_READS=on, beside the last release.

Needs root, the program fluxpg-delay, and the image that FLUXPG_IMAGE names (default: fluxpg:latest). Three clusters take turns: the
image with local reads, the image without them (only beside the primary), and the release with local reads. The applications' images,
fluxpg-bench:NAME, stay for the next run.
"""
import argparse
import collections
import concurrent.futures
import contextlib
import pathlib
import sys
import threading
import time

sys.path[:0] = [str(pathlib.Path(__file__).resolve().parents[1] / folder) for folder in ("containers", "update")]
from applications import APP, LOCAL_READS  # noqa: E402
from distant import FAR, IMAGE, RELEASE, far_and_busy, prepare, print_round_trips, report_load, three_nodes  # noqa: E402
from measure import percentile, write_result  # noqa: E402
from ports.distances import apart  # noqa: E402
from sites import SITES  # noqa: E402
from waiting import run  # noqa: E402

NEAR = 20  # a round trip in ms
LOAD = "load_during_pages"  # the rate that the other client has reached
COMMITS_FOR_A_SAMPLE = 10
# A page is repeated for this many seconds in each round. Beside the primary, a difference of a tenth must stand out from the noise.
TURNS = {"primary": 0.8, "standby": 0.2}
COST_BESIDE_STANDBY = 1.3  # a reading page may take this many times as long as beside the primary, plus one round trip
COST_OF_LOCAL_READS = 1.1  # beside the primary, a page may take this many times as long as without local reads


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


def visits(copy, page, seconds):
    """Requests the page at least once, and again until the time is over."""
    times, end = [], time.monotonic() + seconds
    while not times or time.monotonic() < end:
        times.append(getattr(copy, page)())
        copy.settle()
    return times


def pages(cluster, application, places, rounds):
    """The copies of the application take turns. They are installed and load their code while the nodes are still close."""
    def warm_up():
        for page, place in turns:
            visits(copies[place], page, 0)

    site, nodes = SITES[application], {"primary": cluster.primary(), "standby": cluster.standbys()[0]}
    turns = [(page, place) for page in site.READS + site.WRITES for place in places]
    with nodes["primary"].connect(**APP) as database:
        copies = {place: site(f"fluxpg-bench:{application}", nodes[place], host, database) for host, place in enumerate(places, 5)}
        for place, copy in copies.items():
            copy.start(is_first=place == "primary")
        for _ in range(2):
            warm_up()
        with far_and_busy(cluster) as rate:
            warm_up()
            for page, place in turns * rounds:
                name, times = f"{application}_{page}_beside_{place}", visits(copies[place], page, TURNS[place])
                print(f"{name}: {percentile(times, 0.5):.3f} s (n={len(times)})", flush=True)
                yield from ((name, seconds) for seconds in times)
            yield LOAD, rate()
            if "standby" in places:
                print_round_trips(nodes["standby"], application)
    run("docker", "rm", "-f", "-v", *(copy.container for copy in copies.values()))


def measure(image, options, local_reads=True):
    samples, places = collections.defaultdict(list), ["primary", "standby"] if local_reads else ["primary"]
    with three_nodes(image, {**LOCAL_READS, "LOCAL_READS": "on" if local_reads else "off"}) as cluster:
        primary = cluster.primary()
        parts = [commits(cluster, options.samples)] if local_reads and not options.only_new else []
        for part in parts + [pages(cluster, name, places, options.samples) for name in options.applications]:
            with contextlib.closing(part):
                for name, value in part:
                    samples[name].append(value)
            assert cluster.primary() is primary, "the primary has moved"
    return samples


def at_most(times, values, plus=0):
    """The goal for a median, or None if the run to compare with was left out."""
    return {"p50": round(times * percentile(values, 0.5) + plus, 4)} if values else None


def report_page(page, writes, ours, release, without):
    near, far = f"{page}_beside_primary", f"{page}_beside_standby"
    write_result(near, "s", ours[near], RELEASE, release.get(near))
    if without:
        write_result(f"{near}_cost_of_local_reads", "s", ours[near], "without local reads", without[near],
                     at_most(COST_OF_LOCAL_READS, without[near]))
    goal = at_most(1, release.get(far)) if writes else at_most(COST_BESIDE_STANDBY, ours[near], FAR / 1000)
    times = round(percentile(ours[far], 0.5) / percentile(ours[near], 0.5), 2)
    write_result(far, "s", ours[far], RELEASE, release.get(far), goal, times_the_primary=times)
    print(f"  that is {times} times as long as beside the primary")


def report(applications, ours, release, without):
    report_load(LOAD, ours.get(LOAD), release.get(LOAD))
    for name, values in ours.items():
        if name.startswith("commit"):
            write_result(name, "s", values, RELEASE, release[name])
    for application in applications:
        site = SITES[application]
        for page in site.READS + site.WRITES:
            report_page(f"{application}_{page}", page in site.WRITES, ours, release, without)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--applications", nargs="*", choices=SITES, default=list(SITES), help="with none, only commits are timed")
    parser.add_argument("--samples", type=int, default=5,
                        help=f"of a slow page; quick pages get more, and commits {COMMITS_FOR_A_SAMPLE} times as many")
    parser.add_argument("--only-new", action="store_true", help="for diagnosis: only the first cluster, and no single commits")
    options = parser.parse_args()
    released = prepare({name: SITES[name].PACKAGES for name in options.applications})
    ours = measure(IMAGE, options)
    without = measure(IMAGE, options, local_reads=False) if options.applications and not options.only_new else {}
    release = {} if options.only_new else measure(released, options)
    report(options.applications, ours, release, without)


if __name__ == "__main__":
    main()

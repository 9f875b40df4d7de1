#!/usr/bin/python3
"""Times a new node from its start until it streams, beside a new node of release 0.6.0. Needs root.

FLUXPG_IMAGE names the image. Both clone the same primary, which runs 0.6.0, and take turns. Before that, pg_basebackup alone copies
the primary with each kind of compression.
"""
import argparse
import contextlib
import os
import pathlib
import random
import re
import sys
import time
import uuid

from measure import percentile, write_result

sys.path[:0] = [str(pathlib.Path(__file__).resolve().parents[1] / folder) for folder in ("containers", "update")]
from cluster import ROOT, Cluster  # noqa: E402
from releases import released_image  # noqa: E402
from symptoms import narrow_link  # noqa: E402
from waiting import run, wait_until  # noqa: E402

RELEASE = "49ea0e7e"
NARROW = "50mbit"
COMPRESSIONS = ("none", "server-lz4", "server-zstd:1")
# As on two hosts, the receiver takes no processor time from the primary and its clients.
SOURCE, RECEIVER = ["--cpuset-cpus=0"], ["--cpuset-cpus=1"]
ROWS_PER_MB = 2300
TABLE = "CREATE TABLE posts (id bigint, token uuid, author text, written timestamptz, body text)"
INDEXES = ("id", "token", "author, written")
STATE = """SELECT pg_snapshot_xmax(pg_current_snapshot())::text::bigint, EXISTS (TABLE pg_stat_progress_basebackup),
    EXISTS (SELECT FROM pg_stat_replication WHERE application_name = %s AND state = 'streaming')"""


def fill(node, megabytes):
    """A row has 40 words of the manual in random order, which compress less than real sentences."""
    words = [word for page in sorted((ROOT / "docs").rglob("*.md")) for word in re.findall(r"[A-Za-z]+", page.read_text())]
    dice = random.Random(1)
    rows = (f"{n}\t{uuid.UUID(int=dice.getrandbits(128))}\tuser{dice.randrange(50000)}@example.com\t"
            f"{time.asctime(time.gmtime(1.7e9 + 61 * n))}\t{' '.join(dice.choices(words, k=40))}\n" for n in range(megabytes * ROWS_PER_MB))
    node.sql(TABLE)
    node.exec("psql", "-c", "COPY posts FROM STDIN", user="postgres", input="".join(rows))
    for columns in INDEXES:
        node.sql(f"CREATE INDEX ON posts ({columns})")
    node.exec("pgbench", "-iq", user="postgres")
    node.sql("VACUUM (FREEZE, ANALYZE)")
    node.sql("CHECKPOINT")
    print("All databases have", node.sql("SELECT pg_size_pretty(sum(pg_database_size(oid))) FROM pg_database"), flush=True)


def sent_bytes(node):
    return int(node.exec("cat", "/sys/class/net/eth0/statistics/tx_bytes").stdout)


def copy_by_hand(primary, container, compression):
    """Returns the seconds and the MB that the primary has sent."""
    source = f"host={primary.address} user=replicator sslmode=require password={primary.env['POSTGRES_REPLICATION_PASSWORD']}"
    run("sync")
    before, began = sent_bytes(primary), time.monotonic()
    run("docker", "exec", container, "pg_basebackup", "-d", source, "-D", "/tmp/copy", "-c", "fast", f"--compress={compression}")
    took = time.monotonic() - began
    run("docker", "exec", container, "rm", "-r", "/tmp/copy")
    return took, (sent_bytes(primary) - before) / 2**20


@contextlib.contextmanager
def busy_clients(primary):
    run("docker", "exec", "-d", "-u", "postgres", primary.container, "pgbench", "-nN", "-c4", "-T600")
    yield
    primary.sql("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE application_name = 'pgbench'")


def copy_with_each(primary, container, where, rounds):
    results = [{kind: copy_by_hand(primary, container, kind) for kind in COMPRESSIONS} for _ in range(rounds)]
    for kind in COMPRESSIONS:
        print(f"{kind} {where}:", ", ".join("{:.2f} s for {:.0f} MB".format(*result[kind]) for result in results), flush=True)


def compare_compressions(cluster, primary, rounds):
    container = cluster.run_beside(5, "sleep", "3600", args=RECEIVER)
    copy_with_each(primary, container, "on one bridge", rounds)
    with narrow_link(primary, NARROW):
        copy_with_each(primary, container, f"at {NARROW}", 1)
    with busy_clients(primary):
        copy_with_each(primary, container, "beside clients", 3)


def watch(primary, name, is_over):
    """Returns samples of the time, the next transaction id, whether a clone runs, and whether that node streams."""
    samples = []

    def look():
        samples.append((time.monotonic(), *session.rows(STATE, [name])[0]))
        return is_over(samples)
    with primary.connect() as session:
        wait_until("the samples are complete", look, step=0.05, quiet=True)
    return samples


def commits_a_second(samples):
    return (samples[-1][1] - samples[0][1]) / (samples[-1][0] - samples[0][0])


def join(cluster, primary, image):
    """Returns the seconds until a new node streams, and the primary's commits a second while it is cloned."""
    node = cluster.add(image, args=RECEIVER)
    cluster.list([primary, node], instances=2)
    run("sync")
    began = time.monotonic()
    node.start()
    samples = watch(primary, node.name, lambda samples: samples[-1][3])
    assert node.log("patroni").count("replica has been created") == 1
    node.wipe()
    return samples[-1][0] - began, commits_a_second([sample for sample in samples if sample[2]])


def join_beside_clients(cluster, primary, image):
    """Returns the seconds, and the share of their rate that the clients keep."""
    with busy_clients(primary):
        before = watch(primary, "", lambda samples: samples[-1][0] - samples[0][0] > 3)
        seconds, rate = join(cluster, primary, image)
    return seconds, rate / commits_a_second(before[len(before) // 3:])


def in_turns(images, rounds, measure):
    """Returns the results of each image."""
    results = [[measure(image) for image in images] for _ in range(rounds)]
    print("This version and 0.6.0:", [[[round(value, 2) for value in result] for result in pair] for pair in results], flush=True)
    return [list(zip(*of_image)) for of_image in zip(*results)]


def compare_releases(cluster, primary, images, rounds):
    with narrow_link(primary, NARROW):
        (ours, _), (theirs, _) = in_turns(images, 1, lambda image: join(cluster, primary, image))
    write_result("clone-narrow", "s", ours, "0.6.0", theirs, {"p50": 0.6 * percentile(theirs, 0.5)})
    (ours, _), (theirs, _) = in_turns(images, rounds, lambda image: join(cluster, primary, image))
    write_result("clone-bridge", "s", ours, "0.6.0", theirs, {"p50": max(theirs)})
    (ours, our_share), (theirs, their_share) = in_turns(images, 3, lambda image: join_beside_clients(cluster, primary, image))
    write_result("clone-beside-clients", "s", ours, "0.6.0", theirs)
    write_result("clients-during-clone", "of their rate", our_share, "0.6.0", their_share, {"least_p50": 0.5})


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--megabytes", type=int, default=200, help="of the table with its indexes (200)")
    parser.add_argument("--rounds", type=int, default=5, help="on one bridge, without clients (5)")
    parser.add_argument("--release", help="an image of 0.6.0; without it, one is built from git's history")
    given = parser.parse_args()
    images = os.environ.get("FLUXPG_IMAGE", "fluxpg:latest"), given.release or released_image(RELEASE)
    # Without quorum commit, the primary does not wait for the standbys that have left.
    with contextlib.closing(Cluster(images[1], {"SYNCHRONOUS": "off"})) as cluster:
        cluster.open()
        cluster.list([cluster.add(args=SOURCE)], instances=1)
        cluster.start()
        try:
            primary = cluster.wait_healthy()
            fill(primary, given.megabytes)
            compare_compressions(cluster, primary, given.rounds)
            compare_releases(cluster, primary, images, given.rounds)
        except BaseException:
            cluster.keep_logs(ROOT / "build/logs/cloning")
            raise


if __name__ == "__main__":
    main()

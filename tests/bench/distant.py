"""Shared by pages.py and drivers.py: three distant nodes, and another client that commits all the time."""
import contextlib
import os
import pathlib
import sys
import time

from applications import APP, APP_VARIABLES, build_image, make_table, pgbench
from cluster import Cluster
from measure import write_result
from ports.distances import DELAY, apart
from releases import LAST_RELEASE, released_image

IMAGE = os.environ.get("FLUXPG_IMAGE", "fluxpg:latest")
RELEASE = f"release {LAST_RELEASE}"
PROGRAMS = f"--volume={pathlib.Path(__file__).resolve().with_name('programs')}:/programs:ro"
FAR = 60  # the round trip in ms
COMMITS_A_SECOND = 50


def prepare(clients):
    """Builds fluxpg-bench:NAME for each item of {name: line of a Dockerfile}, and returns the image of the last release."""
    if not DELAY.exists():
        sys.exit(f"{DELAY} is missing. Build it with `cmake --preset release && cmake --build build --target fluxpg-delay`.")
    release = released_image(LAST_RELEASE)
    for name, line in clients.items():  # on top of the release, so that a new FLUXPG_IMAGE leaves them in Docker's cache
        build_image(f"fluxpg-bench:{name}", release, line)
    return release


@contextlib.contextmanager
def three_nodes(image, variables):
    print(f"==== {image} with LOCAL_READS={variables['LOCAL_READS']}", flush=True)
    with contextlib.closing(Cluster(image, env={**APP_VARIABLES, **variables}, args=["--memory=2000m"])) as cluster:
        cluster.open()
        cluster.list([cluster.add() for _ in range(3)])
        cluster.start()
        make_table(cluster)
        yield cluster


@contextlib.contextmanager
def far_and_busy(cluster):
    """Moves the nodes apart, and starts the other client. Yields a function that returns that client's commits a second so far."""
    def rows():
        return primary.sql("SELECT count(*) FROM t", **APP)

    primary = cluster.primary()
    # It takes several sessions to reach the rate, because each commit waits for a distant standby.
    with apart(cluster.nodes, FAR), pgbench([primary], 5432, 10, f"-R{COMMITS_A_SECOND}") as errors:
        before, began = rows(), time.monotonic()
        yield lambda: (rows() - before) / (time.monotonic() - began)
    assert not errors, errors
    assert cluster.primary() is primary, "the primary has moved"


def report_load(name, ours, release):
    write_result(name, "commits a second", ours, RELEASE, release, {"least_p50": 0.9 * COMMITS_A_SECOND})


def client_options(node):
    """The options of `docker run` that point libpq to the node's pool."""
    variables = {"PGHOST": node.address, "PGPORT": 6432, "PGUSER": APP["user"], "PGPASSWORD": APP["password"],
                 "PGDATABASE": APP["dbname"], "PGSSLMODE": APP["sslmode"]}
    return [f"--env={name}={value}" for name, value in variables.items()]


def print_round_trips(node, after):
    if "round-trips" in node.ctl("--help").stdout:  # release 0.4.0 lacks the command
        answer = node.ctl("round-trips")
        print(f"---- fluxpgctl round-trips on {node}, after {after}\n{answer.stdout}{answer.stderr}", flush=True)

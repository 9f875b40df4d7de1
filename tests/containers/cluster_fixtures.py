"""A plugin of pytest with the fixtures of all tests on real containers. They need root."""
import contextlib
import os
import re
import shutil
import signal
import threading
import zlib

import psutil
import pytest

from applications import APP_VARIABLES, build_image, make_table
from cluster import QUICK_REPAIRS, ROOT, Cluster
from waiting import locked, run

BUSY_PERCENT = 80
LOOK_SECONDS = 2
LOOKS = 300  # a further cluster on a full machine slows all others, so this only ends a wait that hangs


def pytest_configure():
    if threading.current_thread() is threading.main_thread():
        signal.signal(signal.SIGTERM, signal.default_int_handler)  # so that the fixtures clean up


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_makereport(item):
    report = (yield).get_result()
    if report.when == "call":
        item.passed = not report.failed


@pytest.fixture(scope="session")
def image():
    """The image that FLUXPG_IMAGE names, or one that is built from this checkout."""
    if name := os.environ.get("FLUXPG_IMAGE"):
        return name
    with locked(ROOT / "docker/Dockerfile"):
        for step in ("engine", "base-image", "build"):
            run(f"docker/{step}", cwd=ROOT, timeout=3600)
    return "fluxpg:latest"


@pytest.fixture(scope="session")
def both_majors():
    """An image with PostgreSQL 17 and 18, whose default is 17: the one that FLUXPG_BOTH_IMAGE names, or one from this checkout."""
    if name := os.environ.get("FLUXPG_BOTH_IMAGE"):
        return name
    name = f"fluxpg-test:both-{zlib.crc32(bytes(ROOT)):x}"  # another checkout's build must not take the name
    with locked(ROOT / "docker/Dockerfile"):
        run("docker/build", "-t", name, "--build-arg=PG_MAJORS=17 18", cwd=ROOT, timeout=3600)
    return name


@pytest.fixture(scope="session")
def image_of_18(both_majors):
    """The same with 18 as its default."""
    return build_image(f"fluxpg-test:18-{zlib.crc32(both_majors.encode()):x}", both_majors, "ENV PG_MAJOR=18")


@pytest.fixture(scope="session")
def image_with_extensions(both_majors):
    """The image with both majors and the usual extensions, as docker/package builds it."""
    name = f"fluxpg-test:extensions-{zlib.crc32(both_majors.encode()):x}"
    with locked(ROOT / "docker/extensions/Dockerfile"):
        run("docker", "build", "-t", name, f"--build-arg=IMAGE={both_majors}", ROOT / "docker/extensions", timeout=1800)
    return name


@pytest.fixture
def logs(request):
    """The folder for the logs of a failed test."""
    folder = ROOT / "build/logs" / re.sub(r"[^\w.-]", "_", request.node.name)
    shutil.rmtree(folder, ignore_errors=True)
    return folder


@contextlib.contextmanager
def _turn_to_start():
    """One cluster starts at a time, and when the machine has room. An etcd without processor time for a second loses its leader."""
    with locked(__file__):
        for _ in range(LOOKS if "PYTEST_XDIST_WORKER" in os.environ else 0):
            if psutil.cpu_percent(LOOK_SECONDS) < BUSY_PERCENT:
                break
        yield


def _set_up(cluster, nodes, start=True, subnets=None):
    with _turn_to_start():
        cluster.open(subnets)
        for own_image in [cluster.image] * nodes if isinstance(nodes, int) else nodes:
            cluster.add(own_image)
        if cluster.nodes:
            cluster.list(cluster.nodes)
            if start:
                cluster.start()


def _close_all(clusters):
    while clusters:
        clusters.popitem()[1].close()


def _keep_logs_of_failure(request, cluster, logs):
    if not getattr(request.node, "passed", False):
        cluster.keep_logs(logs)


@pytest.fixture
def make_cluster(request, image, logs, kept_cluster):
    """Makes clusters that end with the test. `nodes` is a number, or a list with the image of each node."""
    def make(nodes=3, start=True, image=image, subnets=None, **options):
        cluster = Cluster(image, **options)
        at_end.callback(cluster.close)
        at_end.callback(_keep_logs_of_failure, request, cluster, logs)
        _set_up(cluster, nodes, start, subnets)
        return cluster

    if not request.node.get_closest_marker("xdist_group"):
        _close_all(kept_cluster)
    with contextlib.ExitStack() as at_end:
        yield make


@pytest.fixture
def cluster(make_cluster):
    """Three healthy nodes with default settings."""
    made = make_cluster()
    made.wait_healthy()
    return made


@pytest.fixture
def quickly_repaired(make_cluster):
    """The same, but with short waits before first aid and repairs."""
    made = make_cluster(settings=QUICK_REPAIRS)
    made.wait_healthy()
    return made


@pytest.fixture(scope="session")
def kept_cluster():
    """The one cluster that outlasts its test, by its options."""
    clusters = {}
    yield clusters
    _close_all(clusters)


@pytest.fixture
def share_cluster(request, image, logs, kept_cluster):
    """Like make_cluster, but the next test gets the same cluster if it asks for the same options. Give such tests one `xdist_group`.

    `set_up` gets a new cluster when it is healthy. A failed test may have left any damage, so its cluster ends with it.
    """
    def share(nodes=3, set_up=None, **options):
        key = repr((image, nodes, set_up, options))
        if key not in kept_cluster:
            _close_all(kept_cluster)
            cluster = kept_cluster[key] = Cluster(image, **options)
            _set_up(cluster, nodes)
            cluster.wait_healthy()
            if set_up:
                set_up(cluster)
        return kept_cluster[key]

    assert request.node.get_closest_marker("xdist_group"), "without this marker, the next test may run in another process"
    yield share
    if not getattr(request.node, "passed", False):
        for cluster in kept_cluster.values():
            cluster.keep_logs(logs)
        _close_all(kept_cluster)


@pytest.fixture
def shared_node(share_cluster):
    """A single node with the application's role and its table t, for tests that damage nothing."""
    return share_cluster(1, make_table, env=APP_VARIABLES).nodes[0]


@pytest.fixture
def shared_cluster(share_cluster):
    """The same with three nodes."""
    return share_cluster(3, make_table, env=APP_VARIABLES)

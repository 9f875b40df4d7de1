"""The fixtures of all tests on real containers. They need root."""
import contextlib
import fcntl
import os
import pathlib
import re
import shutil
import signal
import threading
import zlib

import pytest

from applications import APP_VARIABLES, build_image, make_table
from cluster import QUICK_REPAIRS, ROOT, Cluster
from prepared import Prepared
from waiting import run


def pytest_configure(config):
    config.addinivalue_line("markers", "together(name): the tests with this name run in one process, where they can share a cluster")
    config.addinivalue_line("markers", "alone: no other test runs beside it, because it compiles, measures, or has many nodes")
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
    with open(ROOT / "docker/Dockerfile") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        run("tests/harness/image", cwd=ROOT, timeout=3600)
    return "fluxpg:latest"


@pytest.fixture(scope="session")
def both_majors():
    """An image with PostgreSQL 17 and 18, whose default is 17: the one that FLUXPG_BOTH_IMAGE names, or one from this checkout."""
    if name := os.environ.get("FLUXPG_BOTH_IMAGE"):
        return name
    name = f"fluxpg-test:both-{zlib.crc32(bytes(ROOT)):x}"  # another checkout's build must not take the name
    with open(ROOT / "docker/Dockerfile") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        run("docker/build", "-t", name, "--build-arg=PG_MAJORS=17 18", cwd=ROOT, timeout=3600)
    return name


@pytest.fixture(scope="session")
def image_of_18(both_majors):
    """The same with 18 as its default."""
    return build_image(f"fluxpg-test:18-{zlib.crc32(both_majors.encode()):x}", both_majors, "ENV PG_MAJOR=18")


@pytest.fixture(scope="session")
def image_with_extensions(both_majors):
    """The image with both majors and the usual extensions, as docker/release builds it."""
    name = f"fluxpg-test:extensions-{zlib.crc32(both_majors.encode()):x}"
    run("docker", "build", "-t", name, f"--build-arg=IMAGE={both_majors}", ROOT / "docker/extensions", timeout=1800)
    return name


@pytest.fixture
def logs(request):
    """The folder for the logs of a failed test."""
    folder = ROOT / "build/logs" / re.sub(r"[^\w.-]", "_", request.node.name)
    shutil.rmtree(folder, ignore_errors=True)
    return folder


@pytest.fixture(scope="session")
def prepared_volumes(tmp_path_factory):
    """tests/run names one folder for all its processes."""
    return pathlib.Path(os.environ.get("FLUXPG_PREPARED") or tmp_path_factory.mktemp("prepared"))


def _set_up(cluster, nodes, start, volumes):
    """`volumes` is the folder of prepared volumes, or None for a new cluster."""
    prepared = Prepared(volumes, cluster, nodes) if volumes else None
    cluster.open(prepared and prepared.subnets())
    for own_image in [cluster.image] * nodes if isinstance(nodes, int) else nodes:
        cluster.add(own_image)
    if cluster.nodes:
        cluster.list(cluster.nodes)
        if start:
            (prepared or cluster).start()


def _keep_logs_of_failure(request, cluster, logs):
    if not getattr(request.node, "passed", False):
        cluster.keep_logs(logs)


@pytest.fixture
def make_cluster(request, image, logs, prepared_volumes):
    """Makes clusters that end with the test. `nodes` is a number, or a list with the image of each node.

    With `prepared`, the cluster has run before. That saves time only if a dozen tests have the same `env`.
    """
    def make(nodes=3, start=True, image=image, prepared=False, **options):
        assert start or not prepared
        cluster = Cluster(image, **options)
        at_end.callback(cluster.close)
        at_end.callback(_keep_logs_of_failure, request, cluster, logs)
        _set_up(cluster, nodes, start, prepared_volumes if prepared else None)
        return cluster

    with contextlib.ExitStack() as at_end:
        yield make


@pytest.fixture
def cluster(make_cluster):
    """Three healthy nodes with default settings."""
    made = make_cluster(prepared=True)
    made.wait_healthy()
    return made


@pytest.fixture
def quickly_repaired(make_cluster):
    """The same, but with short waits before first aid and repairs."""
    made = make_cluster(prepared=True, settings=QUICK_REPAIRS)
    made.wait_healthy()
    return made


@pytest.fixture(scope="session")
def kept_cluster():
    """The one cluster that outlasts its test, by its options."""
    clusters = {}
    yield clusters
    for cluster in clusters.values():
        cluster.close()


@pytest.fixture
def share_cluster(request, image, logs, kept_cluster):
    """Like make_cluster, but the next test gets the same cluster if it asks for the same options. Mark such tests as `together`.

    `set_up` gets a new cluster when it is healthy. A failed test may have left any damage, so its cluster ends with it.
    """
    def close():
        while kept_cluster:
            kept_cluster.popitem()[1].close()

    def share(nodes=3, set_up=None, **options):
        key = repr((image, nodes, set_up, options))
        if key not in kept_cluster:
            close()
            cluster = kept_cluster[key] = Cluster(image, **options)
            _set_up(cluster, nodes, start=True, volumes=None)
            cluster.wait_healthy()
            if set_up:
                set_up(cluster)
        return kept_cluster[key]

    assert request.node.get_closest_marker("together"), "without this marker, each test has a process and a cluster of its own"
    yield share
    if not getattr(request.node, "passed", False):
        for cluster in kept_cluster.values():
            cluster.keep_logs(logs)
        close()


@pytest.fixture
def shared_node(share_cluster):
    """A single node with the application's role and its table t, for tests that damage nothing."""
    return share_cluster(1, make_table, env=APP_VARIABLES).nodes[0]


@pytest.fixture
def shared_cluster(share_cluster):
    """The same with three nodes."""
    return share_cluster(3, make_table, env=APP_VARIABLES)

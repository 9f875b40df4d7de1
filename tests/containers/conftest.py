"""The fixtures of all tests on real containers. They need root."""
import contextlib
import fcntl
import os
import re
import shutil
import signal
import threading

import pytest

from cluster import ROOT, Cluster
from waiting import run


def pytest_configure(config):
    config.addinivalue_line("markers", "slow: runs in its whole tier, but not in CI")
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


@pytest.fixture
def logs(request):
    """The folder for the logs of a failed test."""
    folder = ROOT / "build/logs" / re.sub(r"[^\w.-]", "_", request.node.name)
    shutil.rmtree(folder, ignore_errors=True)
    return folder


@pytest.fixture
def make_cluster(request, image, logs):
    """Makes clusters that end with the test. `nodes` is a number, or a list with the image of each node."""
    def keep_logs_of_failure(cluster):
        if not getattr(request.node, "passed", False):
            cluster.keep_logs(logs)

    def make(nodes=3, start=True, image=image, **options):
        cluster = Cluster(image, **options)
        at_end.callback(cluster.close)
        at_end.callback(keep_logs_of_failure, cluster)
        cluster.open()
        for own_image in [image] * nodes if isinstance(nodes, int) else nodes:
            cluster.add(own_image)
        if cluster.nodes:
            cluster.list(cluster.nodes)
            if start:
                cluster.start()
        return cluster

    with contextlib.ExitStack() as at_end:
        yield make


@pytest.fixture
def cluster(make_cluster):
    """Three healthy nodes with default settings."""
    made = make_cluster()
    made.wait_healthy()
    return made

"""ThreadSanitizer finds no race in fluxpgd, while a cluster does all that the daemon gives to other threads."""
import pathlib
import re
import shutil

import pytest

from applications import APP_VARIABLES, LOCAL_READS, stage
from cluster import QUICK, ROOT, http
from stores import configure, folder_store
from waiting import run, wait_until
from witnesses import names, voters


@pytest.fixture
def sanitized(image, tmp_path):
    context = tmp_path / "context"
    context.mkdir()
    shutil.copy(ROOT / "CMakePresets.json", context)
    shutil.copy(pathlib.Path(__file__).with_name("Dockerfile"), context)
    arguments = (f"--build-arg=IMAGE={image}", f"--build-arg=BUILD={stage('build')}")
    return run("docker", "build", "-q", "-t", "fluxpg-test:threads", *arguments, context, timeout=3600).stdout.strip()


def start(node):
    """Each node needs its own folder, because a log has the name of its process id."""
    node.volumes["sanitizer"] = "/sanitizer"
    node.start()


@pytest.mark.alone
def test_daemon_has_no_race(make_cluster, sanitized):
    cluster = make_cluster(image=sanitized, start=False, settings=QUICK,
                           env={**APP_VARIABLES, **LOCAL_READS, "DUMPS": "on", "DUMPS_EVERY": "20s"})
    folder_store(cluster)
    configure(cluster, {"ALERT_WEBHOOK": cluster.api, "ALERT_AFTER": "5s"})  # the mock refuses each alert, so it is sent again
    for node in cluster.nodes:
        start(node)
    cluster.wait_healthy()
    writer = cluster.writer(port=6432)
    wait_until("there is a dump", lambda: cluster.nodes[0].status()["dumps"]["copies"] > 1)
    cluster.switch_over()
    dead = cluster.wait_healthy()
    dead.kill()
    start(cluster.add())
    cluster.list(cluster.running())
    wait_until("the new node votes", lambda: voters(cluster.primary()) == names(cluster.running()), step=3)
    assert writer.missing(cluster.wait_healthy()) == []
    for node in cluster.running():
        assert "fluxpg_health" in http(f"http://{node.address}:9187/metrics")
        node.stop()
    for node in cluster.nodes:
        written = "".join(file.read_text() for file in (node.folder / "sanitizer").iterdir())
        assert "Running under ThreadSanitizer" in written
        print(f"{node.name}: excused", re.findall(r"^\d+ race:.*", written, re.MULTILINE))
        if "WARNING: ThreadSanitizer" in written:
            pytest.fail(written[written.index("WARNING: ThreadSanitizer"):], pytrace=False)

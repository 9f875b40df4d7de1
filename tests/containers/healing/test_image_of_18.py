"""The PostgreSQL 18 that the image compiles. The imported tests run on 18 here."""
import pytest

from applications import APP, APP_VARIABLES
from cluster import ROOT
from test_repair import test_former_primary_is_repaired_on_a_disk_without_room_for_two_copies  # noqa: F401
from waiting import run


@pytest.fixture
def image(image_of_18):
    return image_of_18


@pytest.mark.parametrize("majors, sentence", [("18", 'must be one of PG_MAJORS="18"'), ("16,17", "works with the majors 17 and 18")])
def test_build_refuses_wrong_majors(majors, sentence):
    done = run("docker", "run", "--rm", f"--volume={ROOT}/docker/majors:/majors:ro", "debian:trixie-slim",
               "/majors/divide", majors, "17", "/lists", check=False)
    assert done.returncode == 1 and sentence in done.stderr


def test_18_has_each_extension_of_17_and_its_own_libpq(make_cluster):
    node = make_cluster(1, env=APP_VARIABLES).wait_healthy()
    assert node.sql("SHOW server_version").startswith("18.")
    node.sql("DROP EXTENSION vector", dbname="appdb")  # the first set-up has made it
    node.sql("CREATE EXTENSION vector", **APP)
    for name in node.exec("sh", "-c", "basename -s .control /usr/share/postgresql/17/extension/*.control").stdout.split():
        node.sql(f'CREATE EXTENSION IF NOT EXISTS "{name}" CASCADE', dbname="appdb")
    own = "/usr/lib/postgresql/18/lib/libpq.so.5"
    assert own in node.exec("ldd", "/usr/lib/postgresql/18/lib/libpqwalreceiver.so").stdout
    assert own not in node.exec("ldd", "/usr/lib/postgresql/17/lib/libpqwalreceiver.so").stdout


def test_failover_on_18_keeps_each_row(make_cluster):
    cluster = make_cluster()
    old, others = cluster.wait_healthy(), cluster.standbys()
    writer = cluster.writer()
    old.kill()
    cluster.primary(others)
    old.start()
    new = cluster.wait_healthy()
    assert new is not old and writer.missing(new) == []

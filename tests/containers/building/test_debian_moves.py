"""docker/up after Debian has moved on, in an unpacked archive whose path has a blank, and with few tools."""
import os
import re
import shutil

import pytest

from stand_in import StandIn
from manual.test_quick_start import Checkout
from waiting import run, wait_until

TOOLS = ("bash docker docker-compose "  # and the rest is POSIX
         "awk basename cat chown cp cut dirname env grep head id kill ls mkdir mv od rm sed sh sleep sort tail tr").split()
COPY = "COPY docker/sources /usr/local/src/sources/\n"
# Only the stages that have just installed Debian's Patroni get the newer one.
USE_STAND_IN = """RUN cp /usr/local/src/sources/stand-in/stand-in.list /etc/apt/sources.list.d \\
    && if [ -e /usr/bin/patroni ]; then add-packages patroni; fi\n"""


def replace(file, old, new):
    text = file.read_text()
    assert re.search(old, text)
    file.write_text(re.sub(old, lambda _: new, text))


@pytest.fixture
def checkout(both_majors, tmp_path):
    """Its PgBouncer and Patroni are versions that no patch fits, and its suite of PostgreSQL 18 lacks that."""
    made = Checkout(tmp_path / "an archive" / "fluxpg")
    archive = StandIn(made.folder / "docker/sources/stand-in", "/usr/local/src/sources/stand-in")
    archive.source("pgbouncer", {"99-1": "Fixes CVE-2027-1."})
    archive.package("patroni", {"99-1": "Fixes CVE-2027-2."})
    replace(made.folder / "docker/Dockerfile", COPY, COPY + USE_STAND_IN)
    replace(made.folder / "docker/sources/tested", r" forky\n", " trixie\n")
    # Other tests use the usual names of the image.
    name = f"fluxpg-test:moved-{os.getpid()}"
    replace(made.folder / "docker-compose.yml", "fluxpg:latest", name)
    replace(made.folder / "docker/build", r'-t fluxpg:latest -t ".*"', f"-t {name}")
    (tmp_path / "bin").mkdir()
    for tool in filter(None, map(shutil.which, TOOLS)):
        (tmp_path / "bin" / os.path.basename(tool)).symlink_to(tool)
    made.path = f"PATH={tmp_path}/bin"
    yield made
    made.compose("kill", check=False)
    made.run(made.path, "docker/down", "--volumes")
    run("docker", "rmi", "--no-prune", name, check=False)


@pytest.mark.weekly
@pytest.mark.alone
def test_build_stops_and_up_goes_on_with_warnings(checkout):
    stopped = run("env", checkout.path, "docker/build", cwd=checkout.folder, check=False, timeout=3600)
    assert stopped.returncode == 1
    assert re.search(r"\nThe untested \w+ 99-1 cannot be used: 01-\S+ does not apply.\n.* add the option --fall-back.\n$", stopped.stderr)

    output = checkout.run(checkout.path, "PG_MAJORS=17,18", "docker/up", timeout=3600)
    print(output)
    built, _, running = output.partition("PostgreSQL accepts writes")
    assert running
    status = wait_until("it is healthy", lambda: checkout.compose("exec", "-T", "postgres-cluster", "fluxpgctl", "status"))
    for warning in (r"pgbouncer \S+, which lacks the fixes of Debian's 99-1: CVE-2027-1",
                    r"patroni \S+, which lacks the fixes of Debian's 99-1: CVE-2027-2",
                    r"postgresql-18 \S+, which may lack fixes"):
        assert re.search(f"warning: the image has {warning}", built) and re.search(warning, " ".join(status.split()))

"""Which version of a source the build takes, and what it says about it."""
import pytest

from cluster import ROOT
from stand_in import StandIn, sha256
from waiting import run

TESTED = {"1-2": "Fixes CVE-2020-1."}
NEWER = {"1-4": "Fixes CVE-2027-22 and\n    CVE-2027-23.", "1-3": "Fixes CVE-2027-21.", **TESTED}
LACKS = "the image has thing 1-2, which lacks the fixes of Debian's 1-4: CVE-2027-21, CVE-2027-22, CVE-2027-23"
NOT_FOUND = "the image has thing 1-2, which may lack fixes, because the build has not found it at Debian"
SET_UP = """rm -f /etc/apt/sources.list /etc/apt/sources.list.d/* /usr/local/share/fluxpg/*/*
cp /archive/stand-in.list /etc/apt/sources.list.d
cp -r /sources /tmp; cp /archive/tested /tmp/sources; PATH=/tmp/sources:$PATH"""
REPORT = 'echo "lacking: $(fluxpg-versions --lacking)."; echo "untested: $(fluxpg-versions --untested)."'
UNPACK = '/tmp/sources/unpack thing /tmp/thing; echo "got $(cat /tmp/thing/text)."'
INSTALL = """add-packages thing; /tmp/sources/install thing; add-packages thing || true; dpkg-query -W -f 'got ${Version}.' thing"""


@pytest.fixture
def archive(tmp_path):
    return StandIn(tmp_path / "archive", "/archive")


@pytest.fixture
def play(image, archive):
    def play(tested, script, kept=""):
        (archive.folder / "tested").write_text(tested)
        return run("docker", "run", "--rm", "--network=none", "--no-healthcheck", f"--env=TESTED_SOURCES={kept}",
                   f"--volume={archive.folder}:/archive:ro", f"--volume={ROOT}/docker/sources:/sources:ro", image,
                   "sh", "-ec", f"{SET_UP}\n{script}\n{REPORT}", check=False)
    return play


def assert_image_has(done, version, lacking="", untested=""):
    assert done.returncode == 0, done.stdout + done.stderr
    assert f"got {version}." in done.stdout and done.stdout.endswith(f"lacking: {lacking}.\nuntested: {untested}.\n"), done.stdout


@pytest.mark.parametrize("form, script", [("source", UNPACK), ("package", INSTALL)], ids=["source", "package"])
@pytest.mark.parametrize("kept, version, lacking, untested", [("things,some", "1-4", "", "thing"), ("other thing", "1-2", LACKS, "")],
                         ids=["taken", "kept"])
def test_newer_version_is_taken_or_its_fixes_are_named(archive, play, form, script, kept, version, lacking, untested):
    make = getattr(archive, form)
    make("thing", NEWER)
    tested = make("thing", TESTED, offered=False)
    assert_image_has(play(archive.entry("thing", "1-2", tested), script, kept), version, lacking, untested)


def test_older_source_is_not_taken(archive, play):
    archive.source("thing", {"0-1": "Old."})
    assert_image_has(play(archive.entry("thing", "1-2", archive.source("thing", TESTED, offered=False)), UNPACK), "1-2")


def test_older_package_is_named_as_lacking_fixes(archive, play):
    archive.package("thing", {"1-1": "Old."})
    lacking = "the image has thing 1-1 from an outdated mirror, which lacks the fixes of 1-2"
    assert_image_has(play("thing 1-2 own\n", INSTALL), "1-1", lacking, "thing")


@pytest.mark.parametrize("suite", ["own", "gone"])
def test_source_that_debian_has_dropped_still_builds(archive, play, suite):
    tested = archive.entry("thing", "1-2", archive.source("thing", TESTED, offered=False), suite)
    assert_image_has(play(tested, UNPACK), "1-2", NOT_FOUND)


def test_unreachable_list_stops_the_build(archive, play):
    """It could have a security update."""
    tested = archive.entry("thing", "1-2", archive.source("thing", TESTED))
    done = play(tested, f"echo 'deb http://127.0.0.1:1/security trixie-security main' > /etc/apt/sources.list; {UNPACK}")
    assert done.returncode == 1 and "lists of sources cannot be downloaded" in done.stderr


@pytest.mark.parametrize("form, script", [("source", UNPACK), ("package", INSTALL)], ids=["source", "package"])
@pytest.mark.parametrize("fault, sentence", [("changed", "has another checksum"), ("missing", "Neither Debian's mirror nor file:")])
def test_bad_file_stops_the_build(archive, play, form, script, fault, sentence):
    archive.package("thing", NEWER)
    files = getattr(archive, form)("thing", TESTED, offered=False)
    tested = archive.entry("thing", "1-2", files)
    if fault == "changed":
        tested = tested.replace(sha256(files[-1]), "0" * 64)
    else:
        files[-1].unlink()
    done = play(tested, script, "thing")
    assert done.returncode == 1 and sentence in done.stderr and "got" not in done.stdout


def test_newer_source_that_cannot_be_downloaded_is_refused(archive, play):
    archive.source("thing", NEWER)[-1].unlink()
    done = play("thing 1-2 own\n", UNPACK)
    assert done.returncode == 1 and "The untested thing 1-4 cannot be used: its files cannot be downloaded." in done.stderr


def test_warning_is_short_and_the_command_has_all_fixes(archive, play):
    archive.package("thing", {"1-3": ", ".join(f"CVE-2027-{number}" for number in range(10, 30)), **TESTED})
    tested = archive.entry("thing", "1-2", archive.package("thing", TESTED, offered=False))
    done = play(tested, f"{INSTALL}; fluxpg-versions", "thing")
    assert "CVE-2027-17 and 12 more.\n" in done.stdout and "CVE-2027-28 CVE-2027-29\n" in done.stdout


def test_own_package_replaces_debians(archive, play):
    archive.package("thing", TESTED)
    own, = archive.package("thing", {"2-1": "Own."}, offered=False)
    script = INSTALL.replace("install thing", f"install thing file:/archive/{own.name}")
    assert_image_has(play("thing 1-2 own\n", script), "2-1", untested="thing")


def test_tested_postgresql_replaces_a_newer_one(image):
    """With the real list and the mirror. dpkg is made to believe that Debian's server is newer."""
    script = """sed -i '/^Package: postgresql-17$/,/^$/s/^Version: .*/Version: 17.99-1/' /var/lib/dpkg/status
        TESTED_SOURCES=postgresql-17 /usr/local/src/sources/install postgresql-17 >&2
        dpkg-query -W -f '${Version}\\n' postgresql-17; fluxpg-versions --lacking; apt-mark showhold
        grep 'define PG_VERSION ' /usr/include/postgresql/17/server/pg_config.h"""
    done = run("docker", "run", "--rm", "--no-healthcheck", image, "sh", "-ec", script, timeout=900)
    version, lacking, *held, headers = done.stdout.splitlines()
    assert f"\npostgresql-17 {version} " in (ROOT / "docker/sources/tested").read_text() and version in headers
    assert lacking.endswith("which lacks the fixes of Debian's 17.99-1") and held == ["postgresql-17", "postgresql-client-17"]

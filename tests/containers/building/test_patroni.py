"""The patches of Patroni: the tests of tests/patroni pass in the image, and each fails without its patch."""
import re

import pytest

from cluster import ROOT
from waiting import run

SOURCE = "/usr/local/src/patroni"
PATCH = "patch --quiet --force --fuzz=0 -d /usr/lib/python3/dist-packages -p1"
FILES = sorted((ROOT / "database/patroni/patches").glob("*.patch"))
PATCHES = [file.stem for file in FILES]
TESTS = [(file.stem, test) for file in FILES for test in re.findall(r"^Test: +(\S+)$", file.read_text(), re.M)]
# The tests are in the upstream archive, so the other files of the package may be missing.
FETCH = """
sed -i 's/^Types: deb$/Types: deb deb-src/' /etc/apt/sources.list.d/*.sources || sed -i 'p; s/^deb /deb-src /' /etc/apt/sources.list
apt-get update -qq; cd /suite; apt-get source -qq --download-only --tar-only patroni || true
apt-get install -qq --download-only --no-install-recommends -o Dir::Cache::archives=/suite \
  python3-pytest python3-boto3 python3-kazoo python3-pysyncobj"""
PLAY = f"""
dpkg -i /suite/*.deb > /dev/null; install -d -o postgres /tmp/suite; cd /tmp/suite; version=$(dpkg-query -W -f '${{Version}}' patroni)
tar -xf /suite/patroni_${{version%-*}}.orig.tar.* --strip-components=1 --wildcards --no-wildcards-match-slash '*/tests' '*/postgres?.yml'
PYTHONPATH={SOURCE}/tests/support runuser -u postgres -- python3 -m pytest -p upstream_mocks -q --tb=short --show-capture=no tests"""


def in_image(image, script, without=(), options=()):
    undo = "".join(f"{PATCH} -R < {SOURCE}/patches/{patch}.patch\n" for patch in reversed(without))
    return run("docker", "run", "--rm", "--init", "--network=none", "--no-healthcheck", f"--volume={ROOT}/tests/patroni:/tests:ro",
               *options, image, "sh", "-ec", f"cp -r /tests {SOURCE}; chmod -R a+rX {SOURCE}\n{undo}{script}", check=False, timeout=900)


def test_each_test_is_named_by_one_patch():
    folder = ROOT / "tests/patroni"
    assert sorted(test for _, test in TESTS) == sorted(str(file.relative_to(folder)) for file in folder.rglob("test_*.py"))


@pytest.mark.parametrize("patch, test", TESTS)
def test_patch_prevents_its_fault(image, patch, test):
    done = in_image(image, f"{SOURCE}/tests/run {test}")
    assert done.returncode == 0, done.stderr[-3000:]


@pytest.mark.parametrize("patch, test", TESTS)
def test_fault_shows_without_its_patch(image, patch, test):
    """A later patch stays out only if it does not apply without this one."""
    later = PATCHES[PATCHES.index(patch) + 1:]
    redo = "".join(f"{PATCH} --dry-run < {SOURCE}/patches/{each}.patch && {PATCH} < {SOURCE}/patches/{each}.patch\n" for each in later)
    done = in_image(image, f"{redo}{SOURCE}/tests/run {test}", without=[patch, *later])
    assert "FAILED (failures=1)" in done.stderr and "not within" not in done.stderr, done.stderr[-3000:]


def test_patronis_own_tests_fail_only_as_listed(image, tmp_path):
    run("docker", "run", "--rm", "--no-healthcheck", f"--volume={tmp_path}:/suite", image, "sh", "-ec", FETCH)
    done = in_image(image, PLAY, options=[f"--volume={tmp_path}:/suite:ro"])
    print(done.stdout, done.stderr)
    listed = re.findall(r"^tests/\S+", (ROOT / "tests/patroni/support/changed_on_purpose.txt").read_text(), re.M)
    assert set(re.findall(r"^(?:FAILED|ERROR) (\S+)", done.stdout, re.M)) == set(listed)
    assert int(re.search(r"(\d+) passed", done.stdout)[1]) > 600


def test_build_names_the_patch_that_does_not_apply(image):
    change = "sed -i 's/random.shuffle(machines)/pass/' /usr/lib/python3/dist-packages/patroni/dcs/etcd.py"
    done = in_image(image, f"{change}; {SOURCE}/install", without=PATCHES)
    assert done.returncode == 1 and "02-etcd.patch does not apply" in done.stderr


@pytest.mark.parametrize("needed_patch", ["kept", "deleted"])
def test_build_tests_another_version(image, needed_patch):
    script = f"""cd {SOURCE}; sed -i 's/^tested .*/tested another/' /usr/local/share/fluxpg/sources/patroni
                 find tests -name 'test_*' ! -name test_lagging_standby.py -delete
                 [ {needed_patch} = kept ] || rm patches/0[6-9]*
                 ./install; ./install {SOURCE}/tests"""
    done = in_image(image, script, without=PATCHES)
    assert "Ran 1 test" in done.stderr
    assert (done.returncode, "the test above fails" in done.stderr) == ((0, False) if needed_patch == "kept" else (1, True))

"""The patches of Patroni: the tests of tests/patroni pass in the image, and each fails without its patch."""
import pytest

from cluster import ROOT
from waiting import run

SOURCE = "/usr/local/src/patroni"
PATCHES = sorted(file.stem for file in (ROOT / "docker/image/patroni/patches").glob("*.patch"))
TESTS = {patch: test for patch in PATCHES if (ROOT / "tests/patroni" / (test := f"test_{patch[3:].replace('-', '_')}.py")).exists()}


def in_image(image, script, without=()):
    undo = "".join(f"patch -s -R -d /usr/lib/python3/dist-packages -p1 < {SOURCE}/patches/{patch}.patch\n" for patch in reversed(without))
    return run("docker", "run", "--rm", "--init", "--network=none", "--no-healthcheck", image, "sh", "-ec", undo + script,
               check=False, timeout=900)


@pytest.mark.parametrize("patch", TESTS)
def test_patch_prevents_its_fault(image, patch):
    done = in_image(image, f"{SOURCE}/tests/run {TESTS[patch]}")
    assert done.returncode == 0, done.stderr[-3000:]


@pytest.mark.slow
@pytest.mark.parametrize("patch", TESTS)
def test_fault_shows_without_its_patch(image, patch):
    done = in_image(image, f"{SOURCE}/tests/run {TESTS[patch]}", without=PATCHES[PATCHES.index(patch):])
    assert "FAILED (failures=1)" in done.stderr and "not within" not in done.stderr, done.stderr[-3000:]


def test_build_names_the_patch_that_does_not_apply(image):
    change = "sed -i 's/random.shuffle(machines)/pass/' /usr/lib/python3/dist-packages/patroni/dcs/etcd.py"
    done = in_image(image, f"{change}; {SOURCE}/install {SOURCE}/tests", without=PATCHES)
    assert done.returncode == 1 and "01-own-etcd.patch does not apply" in done.stderr and "README.md" in done.stderr


@pytest.mark.parametrize("needed_patch", ["kept", "deleted"])
def test_build_tests_another_version(image, needed_patch):
    script = f"""cd {SOURCE}; sed -i 's/^version=.*/version=another/' tested
                 find tests -name 'test_*' ! -name test_lagging_standby.py -delete
                 [ {needed_patch} = kept ] || rm patches/0[5-9]* patches/[1-9]*
                 ./install {SOURCE}/tests"""
    done = in_image(image, script, without=PATCHES)
    assert "Ran 1 test" in done.stderr
    assert (done.returncode, "the test above fails" in done.stderr) == ((0, False) if needed_patch == "kept" else (1, True))


@pytest.mark.parametrize("checksum, wanted, installed", [("right", "", "1"), ("wrong", "", None), ("wrong", "file:/tmp/p.deb", "1"),
                                                         ("right", "debian", "4")])
def test_build_takes_the_tested_version(image, checksum, wanted, installed):
    """Debian has moved on from the tested version 1."""
    script = f"""cd /tmp; mkdir -p p/DEBIAN
                 printf 'Package: patroni\\nVersion: 1\\nArchitecture: all\\nMaintainer: -\\nDescription: -\\n' > p/DEBIAN/control
                 dpkg-deb -b p; cp p.deb right; echo > wrong
                 echo "version=1 url=file:/tmp/p.deb sha256=$(sha256sum < {checksum} | cut -c-64)" > {SOURCE}/tested
                 {SOURCE}/choose {wanted}; dpkg-query -W -f 'has ${{Version}}' patroni"""
    done = in_image(image, script)
    assert f"has {installed}" in done.stdout if installed else done.returncode == 1 and "does not give the tested" in done.stderr, done

"""The images of releases, built from this repository's history. As a program, it builds the last release, or with --all each one."""
import fcntl
import shutil
import sys
import tempfile

import pytest

from cluster import ROOT
from waiting import run

LAST_RELEASE = "49ea0e7e"
RELEASE_0_5 = "fabb2044"
RELEASE_0_4 = "d7314ccc"
RELEASE_0_3 = "358753f9"
# The last three are 0.2.0, the second 0.1.0 and the first.
RELEASES = (LAST_RELEASE, RELEASE_0_5, RELEASE_0_4, RELEASE_0_3, "e92f632", "ec1d2b7", "3bfee28")


def is_built(commit):
    return shutil.which("docker") and run("docker", "image", "inspect", f"fluxpg:{commit}", check=False).returncode == 0


def needs(*commits):
    """The marker for a test of these releases. If it has to compile one, no other cluster may run beside it."""
    return pytest.mark.usefixtures() if all(map(is_built, commits)) else pytest.mark.alone


def released_image(tag):
    """Returns fluxpg:TAG, and builds it with its commit's own Dockerfile unless it exists. COMMIT-18 also has PostgreSQL 18."""
    image, commit = f"fluxpg:{tag}", tag.removesuffix("-18")
    majors = [] if tag == commit else ["--build-arg=PG_MAJORS=17 18"]
    with open(__file__) as lock, tempfile.TemporaryDirectory() as source:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not is_built(tag):
            packed = run("git", "-C", ROOT, "archive", "-o", f"{source}/source.tar", commit, check=False)
            assert packed.returncode == 0, f"git cannot read {commit}; a shallow clone needs `git fetch --unshallow`: {packed.stderr}"
            run("tar", "-xf", "source.tar", cwd=source)
            run(ROOT / "docker/engine", timeout=1800)
            run(ROOT / "docker/base-image", timeout=1800)
            run("docker", "build", "-f", "docker/Dockerfile", "-t", image, *majors, ".", cwd=source, timeout=3600)
    return image


if __name__ == "__main__":
    for release in RELEASES if "--all" in sys.argv else [LAST_RELEASE]:
        print(released_image(release), flush=True)

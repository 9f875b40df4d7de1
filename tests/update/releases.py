"""The images of releases, built from this repository's history."""
import fcntl
import tempfile

from cluster import ROOT
from waiting import run

LAST_RELEASE = "358753f9"


def released_image(commit):
    """Returns fluxpg:COMMIT, and builds it with that commit's own Dockerfile unless it exists."""
    image = f"fluxpg:{commit}"
    with open(__file__) as lock, tempfile.TemporaryDirectory() as source:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if run("docker", "image", "inspect", image, check=False).returncode != 0:
            packed = run("git", "-C", ROOT, "archive", "-o", f"{source}/source.tar", commit, check=False)
            assert packed.returncode == 0, f"git cannot read {commit}; a shallow clone needs `git fetch --unshallow`: {packed.stderr}"
            run("tar", "-xf", "source.tar", cwd=source)
            run(ROOT / "docker/engine", timeout=1800)
            run(ROOT / "docker/base-image", timeout=1800)
            run("docker", "build", "-f", "docker/Dockerfile", "-t", image, ".", cwd=source, timeout=3600)
    return image


if __name__ == "__main__":
    print(released_image(LAST_RELEASE))

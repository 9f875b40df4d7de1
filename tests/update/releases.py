"""The images of releases, built from this repository's history. As a program, it builds that of the last release."""
import tempfile

from cluster import ROOT
from waiting import locked, run

RELEASES = {"0.6.0": "49ea0e7e", "0.5.0": "fabb2044", "0.4.0": "d7314ccc", "0.3.0": "358753f9", "0.2.0": "e92f632",
            "the second 0.1.0": "ec1d2b7", "the first 0.1.0": "3bfee28"}
LAST_RELEASE, *_, FIRST_RELEASE = RELEASES.values()


def released_image(tag):
    """Returns fluxpg:TAG, and builds it with its commit's own Dockerfile unless it exists. COMMIT-18 also has PostgreSQL 18."""
    image, commit = f"fluxpg:{tag}", tag.removesuffix("-18")
    majors = [] if tag == commit else ["--build-arg=PG_MAJORS=17 18"]
    with locked(__file__), tempfile.TemporaryDirectory() as source:
        if run("docker", "image", "inspect", image, check=False).returncode != 0:
            packed = run("git", "-C", ROOT, "archive", "-o", f"{source}/source.tar", commit, check=False)
            assert packed.returncode == 0, f"git cannot read {commit}; a shallow clone needs `git fetch --unshallow`: {packed.stderr}"
            run("tar", "-xf", "source.tar", cwd=source)
            run(ROOT / "docker/engine", timeout=1800)
            run(ROOT / "docker/base-image", timeout=1800)
            run("docker", "build", "-f", "docker/Dockerfile", "-t", image, *majors, ".", cwd=source, timeout=3600)
    return image


if __name__ == "__main__":
    print(released_image(LAST_RELEASE))

"""Builds the stages of docker/Dockerfile for the major of PostgreSQL that an image under test runs."""
import functools

from cluster import ROOT
from waiting import run


@functools.cache
def major_of(image):
    """The major of a new cluster."""
    return int(run("docker", "run", "--rm", image, "printenv", "PG_MAJOR").stdout)


def stage(name, major=17):
    """Returns the id of its image."""
    return run("docker", "build", "-q", "-f", "docker/Dockerfile", f"--target={name}", f"--build-arg=PG_MAJOR={major}", ".",
               cwd=ROOT, timeout=3600).stdout.strip()

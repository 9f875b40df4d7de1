"""Variants of the image: one whose guards can be turned off, and one in which all programs check their assertions."""
import fcntl
import os
import pathlib
import signal
import subprocess
import sys

from applications import major_of, stage
from cluster import ROOT
from waiting import run

HERE = pathlib.Path(__file__).resolve().parent


def variant(image, target):
    """`target` is a stage of the Dockerfile in this folder. Returns the id of its image."""
    with open(__file__) as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        major = major_of(image)
        version = run("docker", "run", "--rm", image, "cat", f"/usr/local/src/module/{major}").stdout  # 17.12 (Debian 17.12-1)
        arguments = {"IMAGE": image, "TOOLS": stage("tools"), "POOL": stage("pool"), "MODULE": stage("module", major),
                     "VERSION": version.split()[-1].rstrip(")"), "PG_MAJOR": major}
        return run("docker", "build", "-q", "-t", f"fluxpg-test:{target}", f"--target={target}", "-f", HERE / "Dockerfile",
                   *(f"--build-arg={name}={value}" for name, value in arguments.items()), ".", cwd=ROOT, timeout=3600).stdout.strip()


def play(image, test, **variables):
    """Runs another test on that image, and returns pytest's output."""
    command = [sys.executable, "-m", "pytest", "-q", "-rP", "--tb=short", "-p", "no:cacheprovider", str(ROOT / "tests" / test)]
    with subprocess.Popen(command, env=os.environ | {"FLUXPG_IMAGE": image} | variables, stdout=subprocess.PIPE, text=True) as child:
        try:
            output = child.communicate(timeout=3600)[0]
        except subprocess.TimeoutExpired:
            child.send_signal(signal.SIGINT)
            raise
        finally:
            child.wait()  # it removes its containers
    print(output[-6000:])
    return output

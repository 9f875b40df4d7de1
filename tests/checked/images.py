"""Variants of the image: one with the mutants of the module and the pool, and one in which all programs check their assertions."""
import os
import pathlib
import shutil
import signal
import subprocess
import sys
import tempfile

from applications import major_of, stage
from cluster import ROOT
from waiting import locked, run

HERE = pathlib.Path(__file__).resolve().parent
MUTANTS = ROOT / "tests/mutants"


def _build(target, dockerfile, context, image, **arguments):
    """Returns the id of the new image."""
    with locked(__file__):
        arguments |= {"IMAGE": image, "POOL": stage("pool"), "MODULE": stage("module", major_of(image))}
        options = [f"--build-arg={name}={value}" for name, value in arguments.items()]
        return run("docker", "build", "-q", "-t", f"fluxpg-test:{target}", f"--target={target}", "-f", dockerfile, *options, context,
                   timeout=3600).stdout.strip()


def with_assertions(image):
    major = major_of(image)
    version = run("docker", "run", "--rm", image, "cat", f"/usr/local/src/module/{major}").stdout  # 17.12 (Debian 17.12-1)
    return _build("assertions", HERE / "Dockerfile", ROOT, image, TOOLS=stage("tools"), VERSION=version.split()[-1].rstrip(")"),
                  PG_MAJOR=major)


def with_mutants(image):
    with tempfile.TemporaryDirectory() as copies:
        run(MUTANTS / "mutate.py", copies)
        return _build("mutants", shutil.copy(MUTANTS / "Dockerfile", copies), copies, image)


def play(image, test, **variables):
    """Runs another test on that image, and returns pytest's output."""
    command = [sys.executable, "-m", "pytest", "-q", "-rP", "--tb=short", str(ROOT / "tests" / test)]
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

"""Lists the tests of ctest and pytest in one form."""
import collections
import dataclasses
import enum
import json
import os
import pathlib
import re
import subprocess
import sys

# The order in which the tiers run and are reported.
TIERS = ("lint", "fast", "sim", "native", "containers", "update", "postgres", "harness", "checked", "fuzz", "long", "bench")
PYTEST_TIERS = ("containers", "update", "postgres", "checked", "long")
TIER_OF_LABEL = {"tidy": "lint", "unit": "fast", "sim": "sim", "proof": "sim", "seeds": "sim", "native": "native", "harness": "harness",
                 "fuzz": "fuzz", "bench": "bench"}
# Begins the lines that pytest_plugin.py prints for the runner.
MARK = "fluxpg-runner: "
# What we add to a name that an earlier test of ctest has, too.
REPEATED = re.compile(r" \(\d+\)$")
# CMake leaves this in the names of some GoogleTest cases. It can hold addresses, which would give the test a new name with each build.
PRINTED_PARAMETER = re.compile(r" +# GetParam\(\) = .*")


class Lane(enum.IntEnum):
    """What may run beside a test. Tests of different lanes never run at the same time."""

    COMPUTES = 0  # nothing: it keeps all cores busy, and an etcd without processor time for a second loses its leader
    CLUSTERS = 1  # other clusters, as long as the machine has room
    HARNESS = 2  # one more for each further core, because its clients are busy and its scenarios have deadlines
    ALONE = 3  # nothing: it compiles, measures, or has many nodes


@dataclasses.dataclass(frozen=True)
class Test:
    tier: str
    name: str
    lane: Lane
    number: int | None = None  # of ctest; None for a test of pytest
    group: str = ""  # the tests of one group run in one process, and never in two at once
    files: tuple[str, ...] = ()  # of the repository, as far as its command names them

    @property
    def id(self) -> str:
        return f"{self.tier}/{self.name}"


class Unlisted(Exception):
    """The tests of a tier cannot be listed. The text is the tool's output."""


def pytest_command(*arguments: str) -> list[str]:
    return [sys.executable, "-m", "pytest", "-p", "runner.pytest_plugin", "-p", "no:cacheprovider", "--rootdir=tests", *arguments]


def pytest_variables() -> dict[str, str]:
    """Other installed plugins would double the time that each of several hundred processes needs to start."""
    return {**os.environ, "PYTHONPATH": os.path.abspath("tests"), "PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1"}


def _output(command: list[str], variables: dict[str, str] | None = None) -> str:
    done = subprocess.run(command, capture_output=True, text=True, errors="replace", env=variables)
    if done.returncode != 0:
        raise Unlisted(done.stdout + done.stderr)
    return done.stdout


def _of_pytest(tier: str) -> list[Test]:
    tests = []
    for line in _output(pytest_command("--collect-only", "-qq", f"tests/{tier}"), pytest_variables()).splitlines():
        if line.startswith(MARK):
            item = json.loads(line.removeprefix(MARK))
            file = "tests/" + item["id"].partition("::")[0]
            lane = Lane.ALONE if item["alone"] else Lane.CLUSTERS
            tests.append(Test(tier, item["id"].removeprefix(f"{tier}/"), lane, group=item["group"], files=(file,)))
    return tests


def _lane_and_group(tier: str, is_serial: bool) -> tuple[Lane, str]:
    if tier == "harness":
        return Lane.ALONE if is_serial else Lane.HARNESS, ""
    if tier == "native":
        return Lane.CLUSTERS, "fixed ports" if is_serial else ""
    return Lane.COMPUTES, tier


def _of_ctest() -> list[Test]:
    root = pathlib.Path.cwd()
    tests = []
    seen: collections.Counter[str] = collections.Counter()
    for number, entry in enumerate(json.loads(_output(["ctest", "--test-dir", "build", "--show-only=json-v1"]))["tests"], 1):
        properties = {each["name"]: each["value"] for each in entry.get("properties", [])}
        tier = next((TIER_OF_LABEL[label] for label in properties.get("LABELS", []) if label in TIER_OF_LABEL), None)
        if tier is None:  # it stands for a program that is not built, because no tier of this run needs it
            continue
        name = PRINTED_PARAMETER.sub("", entry["name"])
        seen[name] += 1
        if seen[name] > 1:  # two programs may use the same name
            name += f" ({seen[name]})"
        paths = [pathlib.Path(word) for word in entry.get("command", [])]
        files = tuple(str(path.relative_to(root)) for path in paths if path.is_relative_to(root))
        lane, group = _lane_and_group(tier, properties.get("RUN_SERIAL", False))
        tests.append(Test(tier, name, lane, number, group, files))
    return tests


def tests_of(tiers: list[str]) -> list[Test]:
    """The programs of these tiers must have been built."""
    tests = _of_ctest() if set(tiers) - set(PYTEST_TIERS) else []
    for tier in PYTEST_TIERS:
        if tier in tiers:
            tests += _of_pytest(tier)
    return sorted((test for test in tests if test.tier in tiers), key=lambda test: TIERS.index(test.tier))

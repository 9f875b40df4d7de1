"""Remembers the passed tests of `tests/run everything`, so that the next call leaves them out.

usage: memory.py key                      prints a hash of the source and of the variables FLUXPG_*
       memory.py FILE ctest OPTION...     runs ctest
       pytest -p tests.memory --memory=FILE

FILE gets a line as soon as a test has passed, so an interruption loses only the running tests.
"""
import hashlib
import os
import pathlib
import re
import subprocess
import sys

import pytest

FILTERS = ("-L", "-LE", "-R", "-E")  # the options of ctest that select tests; each has a value


def source_key() -> str:
    """Also covers new files that git does not track yet, but no ignored ones."""
    listed = subprocess.check_output(["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard"])
    digest = hashlib.sha256(repr(sorted(item for item in os.environ.items() if item[0].startswith("FLUXPG_"))).encode())
    for name in sorted(set(listed.split(b"\0"))):
        if os.path.isfile(name):
            digest.update(name + hashlib.sha256(pathlib.Path(os.fsdecode(name)).read_bytes()).digest())
    return digest.hexdigest()[:16]


class Memory:
    def __init__(self, file: str) -> None:
        self._file = pathlib.Path(file)
        self._file.parent.mkdir(parents=True, exist_ok=True)
        self._file.touch()
        self.passed = set(self._file.read_text().splitlines())

    def add(self, test: str) -> None:
        with self._file.open("a") as file:
            file.write(test + "\n")


def run_ctest(memory: Memory, command: list[str]) -> int:
    """Reads ctest's progress, because ctest writes its report only at the end. The number is needed because names can repeat."""
    listed = subprocess.check_output([*command, "--show-only", "--fixture-exclude-any", "."], text=True)
    due = {number: name for number, name in re.findall(r"^ +Test +#(\d+): (.*)", listed, re.M) if f"{number} {name}" not in memory.passed}
    if not due:
        return 0
    # With a filter, -I would count only the tests that match it. The one fixture is the image, which tests/run has built.
    unfiltered = [word for before, word in zip(["", *command], command) if before not in FILTERS and word not in FILTERS]
    selected = [*unfiltered, "-I", "0,0,0," + ",".join(due), "--fixture-exclude-any", "."]
    with subprocess.Popen(selected, stdout=subprocess.PIPE, text=True, errors="replace") as ctest:
        for line in ctest.stdout or ():
            passed = re.fullmatch(r" *\d+/\d+ Test +#(\d+): (.*) \.+ +Passed +[\d.]+ sec\n", line)
            if passed and due.get(passed[1]) == passed[2]:
                memory.add(f"{passed[1]} {passed[2]}")
            print(line, end="", flush=True)
    return ctest.returncode


class PytestPlugin:
    def __init__(self, memory: Memory, records: bool) -> None:
        self._memory, self._records = memory, records
        self._called: set[str] = set()

    @pytest.hookimpl(trylast=True)  # xdist first adds the group to a test's id
    def pytest_collection_modifyitems(self, items: list[pytest.Item]) -> None:
        items[:] = [item for item in items if item.nodeid not in self._memory.passed]

    def pytest_runtest_logreport(self, report: pytest.TestReport) -> None:
        if report.passed and report.when == "call":
            self._called.add(report.nodeid)
        if report.passed and report.when == "teardown" and report.nodeid in self._called and self._records:
            self._memory.add(report.nodeid)


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption("--memory", help="the file that lists the passed tests")


def pytest_configure(config: pytest.Config) -> None:
    is_worker = hasattr(config, "workerinput")  # xdist repeats each report in the main process
    config.pluginmanager.register(PytestPlugin(Memory(config.getoption("memory")), records=not is_worker))


if __name__ == "__main__":
    if sys.argv[1:] == ["key"]:
        print(source_key())
    else:
        sys.exit(run_ctest(Memory(sys.argv[1]), sys.argv[2:]))

"""`tests/run everything` leaves out a test only if it has passed for this source. The tiers here are a tiny project."""
import contextlib
import os
import pathlib
import shutil
import signal
import subprocess
import time

import pytest

TESTS = pathlib.Path(__file__).resolve().parents[1]
# Each test notes that it ran. It fails or hangs while a file says so.
PLAY = 'cd "$(dirname "$0")/build"; echo "$1" >> ran; [ ! -e "hang-$1" ] || exec sleep 100; [ ! -e "fail-$1" ]'
CMAKE = """
cmake_minimum_required(VERSION 3.22)
project(tiny NONE)
enable_testing()
add_custom_target(tests-fuzz)
function(play name label)
  add_test(NAME ${name} COMMAND sh ${PROJECT_SOURCE_DIR}/play ${name})
  set_tests_properties(${name} PROPERTIES LABELS ${label})
endfunction()
play(measured bench)
foreach(name c1 c10 c2)
  play(${name} fuzz)
endforeach()
"""
PYTEST = """
import subprocess
import pytest

@pytest.fixture
def ending(name):
    yield
    subprocess.run(["test", "!", "-e", f"build/fail-after-{name}"], check=True)

@pytest.mark.xdist_group("all")
@pytest.mark.parametrize("name", ["p1", "p10", "p2"])
def test(name, ending):
    subprocess.run(["sh", "play", name], check=True)
"""
ALL = ["p1", "p10", "p2", "c1", "c10", "c2"]


class Project:
    """Has the real scripts. Their `everything` is two tiers, one of pytest and one of ctest, and installs nothing."""

    def __init__(self, root):
        self.root, self.build = root, root / "build"
        for folder in ("build", "tests/update"):
            (root / folder).mkdir(parents=True)
        for name in ("tests/run", "tests/memory.py", "tests/summary.py", "tests/capabilities.py", "CMakePresets.json", ".gitignore"):
            shutil.copy(TESTS.parent / name, root / name)
        script = (root / "tests/run").read_text()
        tiers = script.split("everything) add ")[1].split(";")[0]
        for old, new in ((tiers, "update fuzz"), ("packages) install_missing", "packages) true"), ("tests/harness/image", "true"),
                         ("sudo=sudo", "true")):
            assert old in script
            script = script.replace(old, new)
        for name, text in (("tests/run", script), ("play", PLAY), ("CMakeLists.txt", CMAKE), ("tests/update/test_tiny.py", PYTEST)):
            (root / name).write_text(text)
        subprocess.run("git init -q && git add .", shell=True, cwd=root, check=True)

    def start(self, tier="everything"):
        (self.build / "ran").write_text("")
        return subprocess.Popen(["tests/run", tier], cwd=self.root, stdout=subprocess.PIPE, text=True, start_new_session=True,
                                preexec_fn=lambda: signal.signal(signal.SIGINT, signal.SIG_DFL))  # a background job ignores it

    def ran(self):
        return (self.build / "ran").read_text().split()

    def run(self, tier="everything"):
        """Returns the tests that ran, and the last line."""
        process = self.start(tier)
        self.output = process.communicate(timeout=200)[0]
        print(self.output)
        assert process.returncode == ("FAILED: " in self.output)
        return sorted(self.ran(), key=ALL.index), self.output.splitlines()[-1]


@pytest.fixture
def project(tmp_path):
    return Project(tmp_path)


def test_only_failed_tests_run_again(project):
    faults = [project.build / name for name in ("fail-p1", "fail-after-p2", "fail-c10")]
    for fault in faults:
        fault.touch()
    assert project.run() == (ALL, "3 passed, 3 failed, 0 skipped")
    assert "remembered" not in project.output
    for fault in faults:
        fault.unlink()
    assert project.run() == (["p1", "p2", "c10"], "6 passed, 0 failed, 0 skipped")
    assert "3 of the passed tests are remembered" in project.output
    assert project.run() == ([], "6 passed, 0 failed, 0 skipped")
    assert "6 of the passed tests are remembered" in project.output
    assert project.run("fuzz") == (ALL[3:], "3 passed, 0 failed, 0 skipped")


def test_changed_source_runs_all_tests_again(project):
    project.run()
    (project.root / "play").write_text(PLAY + "\n")
    assert project.run() == (ALL, "6 passed, 0 failed, 0 skipped")


def test_key_follows_new_and_deleted_files_and_variables(project):
    def key(**variables):
        return subprocess.check_output(["/usr/bin/python3", "tests/memory.py", "key"], cwd=project.root, env={**os.environ, **variables})

    first = key()
    (project.build / "ignored").touch()
    assert key() == first != key(FLUXPG_IMAGE="another")
    (project.root / "new").touch()
    second = key()
    (project.root / "play").unlink()
    assert len({first, second, key()}) == 3


@pytest.mark.parametrize("hanging, ending", [("p2", signal.SIGINT), ("c2", signal.SIGINT), ("p2", signal.SIGKILL), ("c2", signal.SIGKILL)])
def test_interruption_loses_only_the_running_test(project, hanging, ending):
    def remembered():
        return sum(len(file.read_text().splitlines()) for file in project.build.glob("passed/*/*"))

    (project.build / f"hang-{hanging}").touch()
    with project.start() as process:
        try:
            deadline = time.monotonic() + 90
            while hanging not in project.ran() or remembered() < ALL.index(hanging):
                assert time.monotonic() < deadline
                time.sleep(0.05)
            os.killpg(process.pid, ending)
            process.communicate(timeout=90)
        finally:
            with contextlib.suppress(ProcessLookupError):
                os.killpg(process.pid, signal.SIGKILL)
    (project.build / f"hang-{hanging}").unlink()
    assert project.run() == (ALL[ALL.index(hanging):], "6 passed, 0 failed, 0 skipped")

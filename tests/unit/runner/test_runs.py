"""The real tests/run on a tiny project, with one tier of ctest and one of pytest."""
import os
import pathlib
import shutil
import signal
import subprocess
import time

import pytest

ROOT = pathlib.Path(__file__).resolve().parents[3]
# Each test notes that it ran, and then does what a file with its name says.
PLAY = 'cd "$(dirname "$0")/build"; echo "$1" >> ran; [ ! -e "do-$1" ] || . "./do-$1"'
CMAKE = """
cmake_minimum_required(VERSION 3.31)
project(tiny NONE)
enable_testing()
add_custom_target(tests-fuzz COMMAND test ! -e fail-build)
add_custom_target(tests-bench)
add_test(NAME unlabelled COMMAND false)
foreach(name c1 c10 c2)
  add_test(NAME ${name} COMMAND sh ${PROJECT_SOURCE_DIR}/play ${name})
  set_tests_properties(${name} PROPERTIES LABELS fuzz SKIP_RETURN_CODE 77 RUN_SERIAL TRUE)
endforeach()
"""
PYTEST = """
import os, pathlib, subprocess
import pytest

@pytest.fixture
def ending(name):
    yield
    assert not os.path.exists(f"build/fail-after-{name}")

@pytest.mark.together("all")
@pytest.mark.parametrize("name", ["p1", "p10", "p2"])
def test(name, ending):
    code = subprocess.run(["sh", "play", name]).returncode
    if code == 77:
        pytest.skip()
    if code == 78:
        os._exit(0)
    assert code == 0 or code == 79 and pathlib.Path("page.md").read_text()
"""
SUBJECTS = "one: {code: [one], tests: [update]}\nother: {code: [other, page.md], tests: [fuzz]}"
ALL = ["p1", "p10", "p2", "c1", "c10", "c2"]
RESUME = ["update", "fuzz", "--resume"]
WITH_ADDRESS = "All/Config.Follows/New  # GetParam() = 8-byte object <56-68 8F-F3 C6-55 00-00>"


class Project:
    def __init__(self, repository):
        self.write = repository.write
        shutil.copytree(ROOT / "tests/runner", "tests/runner")
        pathlib.Path("tests/house").mkdir()
        for name in ("tests/run", "tests/house/listing.py", "CMakePresets.json", ".gitignore"):
            shutil.copy(ROOT / name, name)
        script = pathlib.Path("tests/run").read_text()
        for old, new in (("step packages install_missing", "true"), ("needs_image=yes", "true"), ("sudo=sudo", "true")):
            assert old in script
            script = script.replace(old, new)
        repository.commit({"tests/run": script, "play": PLAY, "CMakeLists.txt": CMAKE, "tests/update/test_tiny.py": PYTEST, "one": "",
                           "other": "", "page.md": "text", "tests/subjects.yml": SUBJECTS, "tests/claims.yml": "a claim: fuzz/c2"})

    def start(self, *arguments):
        self.write({"build/ran": ""})
        return subprocess.Popen(["tests/run", *arguments], stdout=subprocess.PIPE, text=True)

    def ran(self):
        return pathlib.Path("build/ran").read_text().split()

    def run(self, *arguments):
        """Returns the tests that ran, and the last line."""
        process = self.start(*arguments)
        self.output = process.communicate(timeout=200)[0]
        print(self.output)
        assert process.returncode == ("FAILED: " in self.output)
        return sorted(self.ran(), key=ALL.index), self.output.splitlines()[-1]

    def mend(self):
        for file in [*pathlib.Path("build").glob("do-*"), *pathlib.Path("build").glob("fail-*")]:
            file.unlink()


@pytest.fixture
def project(repository):
    return Project(repository)


def test_only_what_has_not_passed_on_its_code_runs_again(project, tmp_path):
    project.write({"build/do-p1": "echo why-p1; false", "build/fail-after-p2": "", "build/do-c10": "echo why-c10; false"})
    assert project.run(*RESUME) == (ALL, "3 passed, 3 failed, 0 skipped")
    kept, = tmp_path.glob("cache/fluxpg/failures/*/output.txt")
    for text in (project.output, kept.read_text()):
        assert "why-p1" in text and "why-c10" in text and "emembered" not in text
    project.mend()
    assert project.run("due", "update", "fuzz")[1].startswith("3 of 6 tests have not passed") and "fuzz/c10\n" in project.output
    assert project.run(*RESUME) == (["p1", "p2", "c10"], "3 passed, 0 failed, 0 skipped")
    assert "Remembered, and not run: 3." in project.output
    project.write({"other": "changed"})
    assert project.run(*RESUME) == (ALL[3:], "3 passed, 0 failed, 0 skipped")
    assert project.run("fuzz", "-k", "c1") == (["c1", "c10"], "2 passed, 0 failed, 0 skipped")
    project.run("times")
    assert "s  fuzz/c10" in project.output and "s  update (3)" in project.output


@pytest.mark.parametrize("files, arguments, last_line, shown", [
    ({"build/fail-build": ""}, ["fuzz"], "0 passed, 1 failed, 0 skipped", "FAILED: build"),
    ({"tests/update/test_broken.py": "("}, ["update"], "0 passed, 1 failed, 0 skipped", "SyntaxError"),
    ({"build/do-p10": "exit 78"}, ["update"], "1 passed, 2 failed, 0 skipped", "without a reason"),
    ({"build/do-p10": "exit 79"}, ["update"], "2 passed, 1 failed, 0 skipped", "reads page.md"),
    ({"build/do-c1": "kill -KILL $$", "build/do-c2": "exit 77"}, ["fuzz"], "1 passed, 2 failed, 1 skipped", "FAILED: a claim"),
    ({"tests/claims.yml": "a claim: fuzz/gone"}, ["fuzz"], "3 passed, 1 failed, 0 skipped", "FAILED: a claim"),
    ({f"build/do-{name}": "exit 77" for name in ALL}, ["update"], "0 passed, 1 failed, 3 skipped", "Every test was skipped"),
    ({"build/do-c10": "exit 77"}, ["fuzz", "-k", "c10"], "0 passed, 1 failed, 1 skipped", "Every test was skipped"),
    ({}, ["bench"], "0 passed, 1 failed, 0 skipped", "The tier has no test"),
    ({}, ["fuzz", "-k", "typo("], "0 passed, 1 failed, 0 skipped", "has this name")])
def test_no_failure_is_hidden(project, files, arguments, last_line, shown):
    project.write(files)
    assert project.run(*arguments)[1] == last_line and shown in project.output


def test_pass_beside_an_edit_is_not_remembered(project):
    project.write({"build/do-p1": "touch ../one"})
    project.run("update")
    assert project.run("due", "update")[1].startswith("3 of 3")


def test_failure_beside_an_edit_takes_the_pass_back(project):
    project.run("fuzz")
    project.write({"build/do-c10": "echo edited > ../other; false"})
    project.run("fuzz", "-k", "c10")
    project.write({"other": ""})
    assert project.run("due", "fuzz")[1].startswith("1 of 3")


@pytest.mark.parametrize("hanging, ending", [("p2", signal.SIGINT), ("c2", signal.SIGTERM), ("c2", signal.SIGKILL)])
def test_interruption_loses_only_the_running_test(project, hanging, ending):
    tier, tests = ("update", ALL[:3]) if hanging in ALL[:3] else ("fuzz", ALL[3:])
    project.write({f"build/do-{hanging}": "echo $$ > hangs; exec sleep 100"})
    with project.start(tier) as process:
        deadline = time.monotonic() + 90
        while not os.path.exists("build/hangs") or "1 of 3" not in subprocess.getoutput(f"tests/run due {tier}"):
            assert time.monotonic() < deadline
            time.sleep(0.05)
        process.send_signal(ending)
        if ending == signal.SIGKILL:
            os.kill(int(pathlib.Path("build/hangs").read_text()), signal.SIGKILL)
        else:
            assert process.communicate(timeout=90)[0].endswith("2 passed, 0 failed, 0 skipped\n") and process.returncode == 130
    project.mend()
    assert project.run(tier, "--resume") == (tests[2:], "1 passed, 0 failed, 0 skipped")


def test_printed_parameter_is_no_part_of_a_name(project):
    project.write({"CMakeLists.txt": CMAKE + f"""
add_test(NAME "{WITH_ADDRESS}" COMMAND true)
set_tests_properties("{WITH_ADDRESS}" PROPERTIES LABELS bench)"""})
    project.run("due", "bench")
    assert "bench/All/Config.Follows/New\n" in project.output
    assert project.run("bench")[1] == "1 passed, 0 failed, 0 skipped"


def test_unpacked_archive_is_tested_and_remembered(project):
    shutil.rmtree(".git")
    assert project.run(*RESUME) == (ALL, "6 passed, 0 failed, 0 skipped")
    project.write({"other": "changed", "build/ignored": ""})
    assert project.run(*RESUME)[0] == ALL[3:]


def test_clone_of_another_user_is_tested(project, monkeypatch):
    monkeypatch.setenv("GIT_TEST_ASSUME_DIFFERENT_OWNER", "1")  # git's own switch, which needs no root
    monkeypatch.setenv("GIT_CONFIG_GLOBAL", "/dev/null")
    monkeypatch.setenv("GIT_CONFIG_NOSYSTEM", "1")
    assert subprocess.run(["git", "status"], capture_output=True).returncode == 128
    assert project.run(*RESUME) == (ALL, "6 passed, 0 failed, 0 skipped")


def test_other_system_is_told_the_command_for_a_container(project, tmp_path):
    for tool in ("bash", "date", "dirname", "id"):
        (tmp_path / tool).symlink_to(shutil.which(tool))
    done = subprocess.run(["tests/run", "fuzz", "-k", "a b"], env={"PATH": tmp_path}, capture_output=True, text=True)
    assert done.returncode == 1 and done.stderr.endswith("\n  tests/in-container tests/run fuzz -k a\\ b\n")

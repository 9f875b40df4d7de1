"""tests/run hides no failure, and writes a result only for a whole shard of a commit."""
import pytest

FAILS_ONCE = "[ -e build/failed ] || { touch build/failed; exit 1; }"


@pytest.mark.parametrize("file, text, shard, last_line", [
    ("script", "exit 1", "one", "0 passed, 1 failed, 0 skipped"),
    ("script", "exit 77", "one", "0 passed, 0 failed, 1 skipped"),
    ("CMakeLists.txt", "nonsense", "one", "0 passed, 1 failed, 0 skipped"),
    ("tests/second/test_second.py", "def test_it(): assert False", "two", "1 passed, 1 failed, 0 skipped"),
    ("tests/second/test_second.py", "import nothing_like_this", "two", "1 passed, 1 failed, 0 skipped"),
    ("tests/conftest.py", "raise SystemExit(3)", "two", "1 passed, 1 failed, 0 skipped")])
def test_trouble_makes_the_result_red(project, file, text, shard, last_line):
    project.write(file, text)
    project.commit()
    done = project.run("tests/run", shard)
    assert (done.returncode, done.stdout.splitlines()[-1]) == (1, last_line), done.stdout
    assert project.result(shard)["failed"] or project.result(shard)["skipped"]


def test_rerun_is_named(project):
    project.write("script", FAILS_ONCE)
    commit = project.commit()
    done = project.run("tests/run", "one")
    assert done.returncode == 0 and "PASSED ONLY WHEN RERUN: Script" in done.stdout, done.stdout
    assert (project.result("one")["commit"], project.result("one")["passed_only_when_rerun"]) == (commit, ["Script"])


def test_place_without_servers_gets_no_rerun(project):
    project.write("script", FAILS_ONCE)
    project.write("tests/places.txt", "one shard -\ntwo shard -\n")
    assert project.run("tests/run", "one").returncode == 1


def test_weekly_run_gets_no_rerun(project):
    project.set_version("1.0.0", "fluxpg_script_test(Fuzzer weekly 60 sh script)")
    project.write("script", FAILS_ONCE)
    project.write("tests/places.txt", "one shard -\ntwo shard -\nweekly weekly servers\n")
    done = project.run("tests/run", "weekly")
    assert done.returncode == 1 and "FAILED: Fuzzer" in done.stdout, done.stdout


def test_crashed_worker_gets_no_rerun(project):
    """xdist gives up after some crashes, and no report names the tests that were still waiting."""
    project.write("tests/places.txt", "quick fixed - first\none shard -\ntwo shard servers,image second\n")
    for step in ("engine", "base-image", "build"):
        project.write(f"docker/{step}", "#!/bin/sh\n")
    project.write("bin/nproc", "#!/bin/sh\necho 1\n")  # fewer workers give up sooner
    project.write("tests/second/test_second.py", """import os, pytest
pytestmark = pytest.mark.xdist_group("shared")
def test_crash():
    if "PYTEST_XDIST_WORKER" in os.environ: os._exit(1)
def test_behind_it(): assert False""")
    done = project.run("tests/run", "two")
    assert done.returncode == 1 and "FAILED: tests/second/test_second.py::test_crash" in done.stdout, done.stdout


def test_variables_leave_out_no_test(project):
    project.write("tests/second/test_second.py", "def test_good(): pass\ndef test_bad(): assert False")
    assert project.run("tests/run", "two", PYTEST_ADDOPTS="-k good").stdout.endswith("2 passed, 1 failed, 0 skipped\n")


def test_only_a_whole_shard_of_a_commit_has_a_result(project):
    assert project.run("tests/run", "one/1").returncode == 0
    assert project.run("tests/run", "one", "-k", "Script").returncode == 0
    done = project.run("tests/run", "one", FLUXPG_IMAGE="another")
    assert done.returncode == 0 and "no result, because FLUXPG_IMAGE is set" in done.stdout
    project.write("script", "git checkout script")  # the tree is clean at the end
    done = project.run("tests/run", "one")
    assert done.returncode == 0 and "no result, because" in done.stdout
    project.write("script", "touch edited")
    project.commit()
    assert project.run("tests/run", "one").returncode == 0
    assert project.result("one") is None


def test_name_of_no_test_fails(project):
    assert project.run("tests/run", "one", "-k", "nothing").stdout.endswith("FAILED: no test has run\n0 passed, 1 failed, 0 skipped\n")


def test_quarters_have_each_test_once(project):
    project.write("tests/second/test_more.py", """import pytest
@pytest.mark.parametrize("n", range(9))
def test_alone(n): pass
@pytest.mark.xdist_group("shared")
@pytest.mark.parametrize("n", range(3))
def test_shared(n): pass""")
    listed = [project.run("/usr/bin/python3", "-m", "pytest", "--collect-only", "-q", f"--place={place}").stdout
              for place in ("two", "two/1", "two/2", "two/3", "two/4")]
    whole, *quarters = ([line for line in text.splitlines() if "::" in line] for text in listed)
    assert len(whole) == 13 and sorted(sum(quarters, [])) == sorted(whole)
    assert sum("test_shared" in "".join(quarter) for quarter in quarters) == 1


def test_quarter_may_have_no_test_of_ctest(project):
    assert project.run("tests/run", "two/1").stdout.endswith("2 passed, 0 failed, 0 skipped\n")
    assert "no test has run" in project.run("tests/run", "two/2").stdout


def test_test_without_a_place_fails_the_collection(project):
    project.write("tests/third/test_third.py", "def test_it(): pass")
    done = project.run("/usr/bin/python3", "-m", "pytest", "--place=two")
    assert done.returncode != 0 and "test_third.py::test_it has no place" in done.stdout
    for test in ("add_test(NAME Lost COMMAND true)", "fluxpg_script_test(Lost three 60 true)"):
        project.set_version("1.0.0", test)
        done = project.run("cmake", "--preset", "release")
        assert done.returncode != 0 and "The test Lost has no place" in done.stdout

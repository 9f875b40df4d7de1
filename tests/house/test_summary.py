"""The last lines of tests/run never hide a failure."""
import pathlib
import subprocess
import sys

import pytest

PASSED = '<testcase name="a" status="run"/><testcase name="b"/>'


@pytest.mark.parametrize("cases, code, selected, counts, shown", [
    (PASSED, 0, "", (2, 0, 0), "in 7 s"),
    (PASSED, 2, "", (2, 1, 0), "exit code 2"),
    (PASSED, None, "", (2, 1, 0), "FAILED: fast"),
    ('<testcase name="a" status="fail"><failure/><system-out>why</system-out></testcase>', 8, "", (0, 1, 0), "why\nFAILED: a"),
    ('<testcase name="a"><error>fixture broke</error></testcase>', 1, "", (0, 1, 0), "fixture broke"),
    ('<testcase name="a" status="notrun"><skipped message="Unable to find"/></testcase>', 0, "", (0, 1, 0), "Unable to find"),
    (PASSED + '<testcase name="a" status="notrun"><skipped message="SKIP_RETURN_CODE=77"/></testcase>', 0, "", (2, 0, 1), "in 7 s"),
    ('<testcase name="a"><skipped message="no store"/></testcase>', 0, "a", (0, 0, 1), "in 7 s"),
    ('<testcase name="a"><skipped message="no store"/></testcase>', 0, "", (0, 1, 1), "every test was skipped"),
    ("", 0, "", (0, 1, 0), "no test was run"),
    ("<cut off", 0, "", (0, 1, 0), "no test was run"),
    ("", 5, "typo", (0, 1, 0), "has this name"),
])
def test_totals_and_exit_code_follow_the_results(tmp_path, cases, code, selected, counts, shown):
    (tmp_path / "junit-fast.xml").write_text(f"<testsuite>{cases}</testsuite>")
    if code is not None:
        (tmp_path / "ended-fast").write_text(f"{code} 7")
    done = subprocess.run([sys.executable, pathlib.Path(__file__).parents[1] / "summary.py", tmp_path, selected, "fast"],
                          capture_output=True, text=True)
    assert done.stdout.splitlines()[-1] == "%d passed, %d failed, %d skipped" % counts
    assert done.returncode == counts[1]
    assert shown in done.stdout


@pytest.mark.parametrize("case, code", [('<testcase name="{}@group"/>', 0), ('<testcase name="{}"><skipped/></testcase>', 1), ("", 1)])
def test_capability_without_its_test_fails_the_run(tmp_path, case, code):
    cases = PASSED + case.format("test_update_keeps_rows_and_backups[358753f9]")
    (tmp_path / "junit-update-short.xml").write_text(f"<testsuite>{cases}</testsuite>")
    (tmp_path / "ended-update-short").write_text("0 7")
    done = subprocess.run([sys.executable, pathlib.Path(__file__).parents[1] / "summary.py", tmp_path, "", "update-short"],
                          capture_output=True, text=True)
    assert (done.returncode, "FAILED: a rolling update" in done.stdout) == (code, bool(code))

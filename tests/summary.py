"""Prints the end of tests/run: the seconds of each step, the failed tests, and the totals. Exits with 1 if a test failed.

usage: summary.py BUILD NAME STEP...    NAME is what -k selected, or empty
"""
import collections
import pathlib
import sys
import xml.etree.ElementTree

import capabilities

PREPARATIONS = ("packages", "build", "image")
LAST_LINES = 25
PYTEST_FOUND_NO_TEST = 5


def judge(case):
    """Returns the outcome and the output of a test of ctest or pytest."""
    status, skipped = case.get("status"), case.find("skipped")
    problems = [*case.findall("failure"), *case.findall("error")]
    if status == "disabled" or skipped is not None and (status is None or skipped.get("message", "").startswith("SKIP_")):
        return "skipped", ""
    if status in (None, "run") and not problems:
        return "passed", ""
    # If a program is missing, ctest also writes <skipped>.
    reasons = [each.text or each.get("message", "") for each in problems + case.findall("skipped")]
    return "failed", "\n".join([case.findtext("system-out", ""), *reasons])


def read(file):
    return file.read_text(errors="replace") if file.exists() else ""


def results(build, step, selected):
    """Returns the step's seconds, and (name, outcome, output) of each test. A step that broke counts as a failed test."""
    code, seconds = map(int, read(build / f"ended-{step}").split() or (1, 0))
    try:
        cases = xml.etree.ElementTree.parse(build / f"junit-{step}.xml").iter("testcase")
    except (FileNotFoundError, xml.etree.ElementTree.ParseError):
        cases = []
    tests = [(case.get("name"), *judge(case)) for case in cases if case.get("name")]
    if remembered := read(build / f"remembered-{step}").splitlines():
        tests += [(name, "remembered", "") for name in remembered]
        code = 0 if code == PYTEST_FOUND_NO_TEST else code
    if step not in PREPARATIONS and not tests and code in (0, PYTEST_FOUND_NO_TEST):
        return seconds, [] if selected else [(step, "failed", "no test was run")]
    if tests and not selected and all(outcome == "skipped" for _, outcome, _ in tests):
        tests.append((step, "failed", "every test was skipped"))
    if code != 0 and all(outcome != "failed" for _, outcome, _ in tests):
        tests.append((step, "failed", read(build / f"{step}.log") + f"the step ended with exit code {code}"))
    ran = {name.partition("@")[0] for name, outcome, _ in tests if outcome != "skipped"}  # xdist adds the group
    for capability, test in capabilities.TESTS.get(step, {}).items():
        if test not in ran and not selected:
            tests.append((capability, "failed", f"{test} was skipped, or is no test of {step}"))
    return seconds, tests


def counted(tests):
    counts = collections.Counter(outcome for _, outcome, _ in tests)
    counts["passed"] += counts["remembered"]
    return ", ".join(f"{counts[outcome]} {outcome}" for outcome in ("passed", "failed", "skipped"))


def remembered_among(tests):
    return sum(outcome == "remembered" for _, outcome, _ in tests)


def main(build, selected, *steps):
    everything = []
    for step in steps:
        seconds, tests = results(pathlib.Path(build), step, selected)
        note = f" ({remembered_among(tests)} remembered)" if remembered_among(tests) else ""
        print(f"{step}: {counted(tests) + ' in ' if tests else ''}{seconds} s{note}")
        everything += tests
    if not everything:
        everything.append((selected, "failed", "no test of these tiers has this name"))
    failed = [(name, output) for name, outcome, output in everything if outcome == "failed"]
    for name, output in failed:
        print(f"---- {name}", *(line[:400] for line in output.strip().splitlines()[-LAST_LINES:]), sep="\n")
    for name, _ in failed:
        print(f"FAILED: {name}")
    if remembered := remembered_among(everything):
        print(f"{remembered} of the passed tests are remembered from earlier runs of this source. To forget them, remove {build}/passed.")
    print(counted(everything))
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))

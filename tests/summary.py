#!/usr/bin/python3
"""Sums up the JUnit files that CTest and pytest have written for tests/run, and writes the result of a whole shard."""
import argparse
import dataclasses
import json
import pathlib
import re
import sys
from xml.etree import ElementTree

SLOWEST = 10


@dataclasses.dataclass
class Case:
    outcome: str  # passed, failed or skipped
    seconds: float


def name_of(case):
    """The name with which its tool runs this test. xdist adds "@GROUP" to it."""
    module, name = case.get("classname", ""), case.get("name", "")
    if not module.startswith("tests."):
        return name
    return module.replace(".", "/") + ".py::" + re.sub(r"@[^\]]*$", "", name)


def outcome_of(case):
    if case.find("failure") is not None or case.find("error") is not None:
        return "failed"
    if case.find("skipped") is not None or case.get("status") == "disabled":
        return "skipped"
    return "passed"


def read(files):
    cases = {}
    for file in files:
        for element in ElementTree.parse(file).iter("testcase"):
            case = cases.setdefault(name_of(element), Case("passed", 0))
            case.seconds += float(element.get("time", 0))
            if case.outcome == "passed":  # pytest reports a failed clean-up by itself, and two programs may use the same name
                case.outcome = outcome_of(element)
    return cases


def having(outcome, cases):
    return [name for name, case in cases.items() if case.outcome == outcome]


def judge(folder, broken):
    """`broken` names the steps that have ended badly. A crash or a failed build shows in no JUnit file."""
    cases = read(sorted(folder.glob("*/first-*.xml")))
    second = read(sorted(folder.glob("*/second-*.xml")))
    rerun = [name for name in having("failed", cases) if name in having("passed", second)]
    failed = [name for name in having("failed", cases) if name not in rerun]
    if not failed:
        failed = list(broken)
    if not failed and not cases:
        failed = ["no test has run"]
    slowest = sorted(cases, key=lambda name: cases[name].seconds, reverse=True)[:SLOWEST]
    return {"passed": len(having("passed", cases)) + len(rerun), "failed": failed, "skipped": having("skipped", cases),
            "passed_only_when_rerun": rerun, "slowest": {name: round(cases[name].seconds) for name in slowest}}


def is_green(result):
    """tests/run installs all that a test needs, so a skipped one is a fault, too."""
    return result["passed"] > 0 and not result["failed"] and not result["skipped"]


def print_result(result):
    print("== the slowest tests")
    for name, seconds in result["slowest"].items():
        print(f"{seconds:5} s  {name}")
    print("== {preparing} s for packages and builds, and {testing} s for tests, in which the machine was {busy} % busy".format(**result))
    for words, key in (("PASSED ONLY WHEN RERUN", "passed_only_when_rerun"), ("SKIPPED", "skipped"), ("FAILED", "failed")):
        for name in result[key]:
            print(f"{words}: {name}")
    print(f"{result['passed']} passed, {len(result['failed'])} failed, {len(result['skipped'])} skipped")


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    commands = parser.add_subparsers(dest="command", required=True)
    failed = commands.add_parser("failed", help="prints the names of the failed tests")
    failed.add_argument("files", type=pathlib.Path, nargs="*")
    total = commands.add_parser("total", help="prints the summary of a run")
    total.add_argument("folder", type=pathlib.Path)
    total.add_argument("--broken", action="append", default=[], metavar="STEP")
    total.add_argument("--times", type=int, nargs=3, required=True, metavar=("PREPARING", "TESTING", "BUSY"))
    total.add_argument("--record", nargs=2, metavar=("FILE", "COMMIT"))
    wanted = parser.parse_args()
    if wanted.command == "failed":
        sys.stdout.writelines(f"{name}\n" for name in having("failed", read(wanted.files)))
        return 0
    result = dict(zip(("preparing", "testing", "busy"), wanted.times)) | judge(wanted.folder, wanted.broken)
    if wanted.record:
        file, commit = pathlib.Path(wanted.record[0]), wanted.record[1]
        file.parent.mkdir(exist_ok=True)
        file.write_text(json.dumps({"shard": file.stem, "commit": commit, **result}, indent=1) + "\n")
        print(f"== {file} has this result. Commit it.")
    print_result(result)
    return 0 if is_green(result) else 1


if __name__ == "__main__":
    sys.exit(main())

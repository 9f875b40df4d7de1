#!/usr/bin/python3
"""Measures for how long clients cannot write after each kind of fault, and where that time goes.

The rows are the scenarios in failovers/. Rows with equal hosts share a cluster, which is healthy again before each round.
After Ctrl-C, the table has the rounds that were played.
Needs root, Docker and the image fluxpg:latest, or FLUXPG_IMAGE.
"""
import argparse
import collections
import json
import os
import pathlib
import re
import signal
import subprocess
import sys
import tempfile

HERE = pathlib.Path(__file__).resolve().parent
sys.path[:0] = [str(HERE.parent / folder) for folder in ("containers", "update")]
from measure import write_result  # noqa: E402
from releases import LAST_RELEASE, released_image  # noqa: E402

HARNESS = pathlib.Path(os.environ.get("FLUXPG_BUILD", HERE.parents[1] / "build")) / "bin/fluxpg-harness"
# Seconds. In this order the rows need the fewest clusters, and the first round meets a new one.
GOALS = {"new-primary": 5, "long-reader": 5, "postgres-killed": 4, "all-restart": 6, "killed": 2, "cut-off": 5, "serializable": 5,
         "local-reads": 3, "two-of-five": 5, "bad-links": 8, "flux": 5}
WITH_EXPIRY = ("killed", "flux")
VIOLATION, INTERRUPTED = 1, 130


def read_options():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rows", nargs="+", choices=GOALS, default=list(GOALS))
    parser.add_argument("--times", type=int, default=5, help="rounds of each row (5)")
    parser.add_argument("--expiry-times", type=int, help="rounds with FAILOVER=expiry (as --times)")
    parser.add_argument("--beside-release", action="store_true", help="then plays the same rounds with the last release")
    parser.add_argument("--database", default="2GB", help="size in the row flux (2GB)")
    parser.add_argument("--report", metavar="DIR", help="for a page per round, and the nodes' logs")
    options = parser.parse_args()
    if options.expiry_times is None:
        options.expiry_times = options.times
    if options.times < 1 or options.expiry_times < 0:
        parser.error("--times must be at least 1, and --expiry-times at least 0")
    return options


def play(scenarios, options, release=None):
    """Returns the harness's exit code, and the results of each scenario. `release` is a commit, for another image than ours."""
    results = collections.defaultdict(list)
    with tempfile.TemporaryDirectory() as folder:
        def rounds(name, text, times):
            file = pathlib.Path(folder, name + ".yaml")
            file.write_text(text)
            return [file] * times

        command = [HARNESS, "run", "--json", "--brief", *(["--image", released_image(release)] if release else [])]
        if options.report:
            command += ["--report", pathlib.Path(options.report, release or "")]
        for row, text in scenarios.items():
            command += rounds(row, text, options.times)
            if row in WITH_EXPIRY and not release:
                command += rounds(row + "-expiry", text + "variables: FAILOVER=expiry\n", options.expiry_times)
        with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as harness:
            for stop in (signal.SIGINT, signal.SIGTERM):
                signal.signal(stop, lambda number, _: harness.send_signal(number))
            for result in map(json.loads, harness.stdout):
                if "scenario" in result:
                    results[result["scenario"]].append(result)
    return harness.returncode, results


def outages(rounds, field="write_outage_s"):
    return sorted(each[field] for each in rounds)


def median(ranked):
    return ranked[(len(ranked) - 1) // 2]


def parts_of_median(rounds):
    """The parts of one real round add up to its outage, unlike the medians of all parts."""
    # A last round may end before the new primary has logged its parts.
    timed = [each for each in rounds if len(each["failovers"]) == 1]
    if not timed:
        return {}
    middle = median(sorted(timed, key=lambda each: each["write_outage_s"]))
    parts = middle["failovers"][0]
    return {**parts, "gossip and proxy": round(middle["application_outage_s"] - sum(parts.values()), 2)}


def in_brief(rounds):
    failed = sum(not each["passed"] for each in rounds)
    return f"{median(outages(rounds))} s (of {len(rounds)}{f', {failed} FAILED' if failed else ''})" if rounds else ""


def main():
    options = read_options()
    scenarios = {row: (HERE / "failovers" / f"{row}.yaml").read_text().replace("2GB", options.database)
                 for row in GOALS if row in options.rows}
    code, results = play(scenarios, options)
    released = {}
    if options.beside_release and code != INTERRUPTED:
        code_of_release, released = play(scenarios, options, LAST_RELEASE)
        # The table shows the release's failed rounds, but they are no fault of this checkout.
        code = code or (0 if code_of_release == VIOLATION else code_of_release)
    table = ["| No writes for | Rounds | Median | Longest | Goal | Through 5433 | `FAILOVER=expiry` | Last release "
             "| Parts of the median round |", "|---" * 9 + "|"]
    for row, text in scenarios.items():
        if not (rounds := results[row]):
            continue
        title, parts, expiry = re.match("# (.*)", text)[1], parts_of_median(rounds), outages(results[row + "-expiry"])
        direct, proxied, before = outages(rounds), outages(rounds, "application_outage_s"), released.get(row, [])
        failed = sum(not each["passed"] for each in rounds + results[row + "-expiry"])
        write_result("failover-" + row, "s", direct, "FAILOVER=expiry", expiry, {"p50": GOALS[row]},
                     title=title, through_5433=proxied, parts=parts, failed_rounds=failed, last_release=outages(before))
        cells = [title, f"{len(rounds)}" + (f", {failed} FAILED" if failed else ""),
                 *(f"{time} s" for time in (median(direct), direct[-1], GOALS[row], median(proxied))),
                 in_brief(results[row + "-expiry"]), in_brief(before),
                 ", ".join(f"{name} {time:.1f}" for name, time in parts.items())]
        table.append("| " + " | ".join(cells) + " |")
    print("", *table, "", sep="\n")
    for whose, played in (("This image", results), ("The last release", released)):
        if rounds := [each for of_row in played.values() for each in of_row]:
            reads, old = (sum(each[field] for each in rounds) for field in ("reads", "old_values"))
            print(f"{whose} gave {old} old values in {reads} reads.")
    return code


if __name__ == "__main__":
    sys.exit(main())

#!/usr/bin/env python3
"""Shows which lines of the pure modules the simulator executes.

usage: coverage.py [--at-least PERCENT] [--missed] [-- OPTIONS OF fluxpg-sim run]

Without options it plays the default run, a tenth as many seeds with NODES and with clients, some lives on Flux, and one seed of each
scenario. It also runs the simulations of what random runs leave out: upgrades that fail at each step, the first set-up, and dumps.

Builds the programs with instrumentation in build/coverage. Exits with 1 if the total is below PERCENT.
The parsers of the Flux API are tested in tests/unit/discovery.
"""
import argparse
import collections
import gzip
import json
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile

from same_hash import SCENARIOS, runs_in

ROOT = pathlib.Path(__file__).resolve().parents[2]
BUILD = pathlib.Path(os.environ.get("FLUXPG_BUILD", ROOT / "build")) / "coverage"
MODULES = ("gossip/core", "gossip/verdict", "discovery", "supervisor/core/record",
           *(f"supervisor/core/{name}" for name in ("interface", "observation", "etcd", "postgres", "agent")))
WITH_OWN_LIST = ["--list", "names", "--seeds", "1-40"]
WITH_CLIENTS = ["--clients", "--seeds", "1-40"]
SIMULATING_TESTS = ["upgrade_test", "setup_test", "dumps_test"]


def must(command, **more):
    done = subprocess.run(command, capture_output=True, text=True, **more)
    if done.returncode != 0:
        sys.exit(f"{' '.join(map(str, command))}\n{done.stdout[-3000:]}{done.stderr[-3000:]}")
    return done.stdout


def build():
    must(["cmake", "-S", ROOT, "-B", BUILD, "-G", "Ninja", "-DFLUXPG_TESTS=ON", "-DCMAKE_BUILD_TYPE=None", "-DCMAKE_CXX_COMPILER=g++",
          "-DCMAKE_CXX_FLAGS=-O1 --coverage -fprofile-update=atomic -DNDEBUG"])
    must(["cmake", "--build", BUILD, "--target", "fluxpg-sim", *SIMULATING_TESTS])
    for old in BUILD.rglob("*.gcda"):
        old.unlink()
    return BUILD / "bin" / "fluxpg-sim"


def play_further_runs(program):
    print(must([program, "lives", "--seeds", "1-6"]).splitlines()[-1])
    scenarios = [path for path in sorted(SCENARIOS.rglob("*.yaml")) if "sim" in runs_in(path)]
    for path in scenarios:
        must([program, "run", "--scenario", path, "--seeds", "1"])
    print(f"{len(scenarios)} scenarios were played")
    for name in SIMULATING_TESTS:
        print(name, must([program.with_name(name)]).splitlines()[-1])


def module_of(path):
    return next((module for module in MODULES if path.startswith(module + "/")), None)


def counts():
    """Returns {file: {line: number of executions}} over all objects."""
    found = collections.defaultdict(lambda: collections.defaultdict(int))
    for data in BUILD.rglob("*.gcda"):
        if module_of(str(data.relative_to(BUILD))) is None and "_mutants.dir" not in str(data):
            continue
        with tempfile.TemporaryDirectory() as where:
            must(["gcov", "--json-format", data], cwd=where)
            for report in pathlib.Path(where).glob("*.gcov.json.gz"):
                for source in json.loads(gzip.decompress(report.read_bytes()))["files"]:
                    path = pathlib.Path(os.path.abspath(os.path.join(ROOT, source["file"])))
                    if not path.is_relative_to(ROOT) or module_of(str(path.relative_to(ROOT))) is None:
                        continue
                    for line in source["lines"]:
                        found[str(path.relative_to(ROOT))][line["line_number"]] += line["count"]
    return found


def main():
    parser = argparse.ArgumentParser()
    parser.add_argument("--at-least", type=float, default=90)
    parser.add_argument("--missed", action="store_true", help="print every line that was not reached")
    parser.add_argument("options", nargs="*")
    wanted = parser.parse_args()
    if not shutil.which("gcov"):
        print("skipped: gcov is not installed")
        sys.exit(77)
    program = build()
    for options in [wanted.options] if wanted.options else [[], WITH_OWN_LIST, WITH_CLIENTS]:
        print(must([program, "run", *options]).splitlines()[-1])
    if not wanted.options:
        play_further_runs(program)
    found = counts()
    modules = {module: [0, 0] for module in MODULES}
    for path, lines in sorted(found.items()):
        missed = sorted(number for number, count in lines.items() if count == 0)
        modules[module_of(path)][0] += len(lines) - len(missed)
        modules[module_of(path)][1] += len(lines)
        if missed:
            print(f"{100 * (1 - len(missed) / len(lines)):5.1f} %  {path}: {len(missed)} of {len(lines)} lines not reached")
        if wanted.missed:
            text = (ROOT / path).read_text().splitlines()
            for number in missed:
                print(f"         {number}: {text[number - 1].strip()}")
    modules["all"] = [sum(part) for part in zip(*modules.values())]
    shares = {module: 100 * hit / lines if lines else 0.0 for module, (hit, lines) in modules.items()}
    for module, share in shares.items():
        print(f"{share:5.1f} %  {module} ({modules[module][0]} of {modules[module][1]} lines)")
    sys.exit(0 if shares["all"] >= wanted.at_least else 1)


if __name__ == "__main__":
    main()

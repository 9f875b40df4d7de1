#!/usr/bin/env python3
"""Checks that a seed gives the same run with other compilers, optimisation levels and memory addresses.

usage: same_hash.py [--seeds A-B] [--variants NAME,...]
       same_hash.py --against PROGRAM [--seeds A-B]

The reference is build/bin/fluxpg-sim. The variants are built in build/same-hash/. A difference comes from an
unordered container, an order of pointers, uninitialised memory, or a call with two random numbers as arguments.
"""
import argparse
import json
import os
import pathlib
import platform
import re
import shutil
import subprocess
import sys

ROOT = os.path.abspath(os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", ".."))
BUILD = os.environ.get("FLUXPG_BUILD", os.path.join(ROOT, "build"))
SCENARIOS = pathlib.Path(ROOT) / "simulation" / "scenario" / "files"
VARIANTS = {"g++-O0": ("g++", "-O0"), "g++-O2": ("g++", "-O2"), "clang++-O0": ("clang++-22", "-O0"), "clang++-O2": ("clang++-22", "-O2")}


def build(name):
    compiler, level = VARIANTS[name]
    directory = os.path.join(BUILD, "same-hash", name)
    configure = ["cmake", "-S", ROOT, "-B", directory, "-G", "Ninja", "-DFLUXPG_TESTS=OFF", "-DCMAKE_BUILD_TYPE=None",
                 f"-DCMAKE_CXX_COMPILER={compiler}", f"-DCMAKE_CXX_FLAGS={level}"]
    for command in (configure, ["cmake", "--build", directory, "--target", "fluxpg-sim"]):
        done = subprocess.run(command, capture_output=True, text=True)
        if done.returncode != 0:
            sys.exit(f"{name}: {' '.join(command)}\n{done.stdout[-3000:]}{done.stderr[-3000:]}")
    return os.path.join(directory, "bin", "fluxpg-sim")


def hashes(program, seeds, prefix=(), scenario=None):
    story = ["--scenario", scenario] if scenario else []
    done = subprocess.run([*prefix, program, "run", "--seeds", seeds, *story, "--json"], capture_output=True, text=True)
    if done.returncode not in (0, 1):  # 1: a violation, which must be the same in all variants
        sys.exit(f"{program}: exit {done.returncode}\n{done.stderr[-2000:]}")
    return {run["seed"]: (run["trace_hash"], run["events"]) for run in json.loads(done.stdout)["runs"]}


def compare(program, earlier, seeds):
    """Returns how many runs differ. Each scenario runs with one seed."""
    runs = [(seeds, None)] + [("1", str(path)) for path in sorted(SCENARIOS.rglob("*.yaml")) if "sim" in runs_in(path)]
    different = 0
    for some, scenario in runs:
        now, before = hashes(program, some, scenario=scenario), hashes(earlier, some, scenario=scenario)
        wrong = [seed for seed in before if now[seed] != before[seed]]
        different += len(wrong)
        if wrong:
            print(f"{scenario or 'seeds'}: {len(wrong)} of {len(before)} runs differ: {wrong}")
    print(f"{different} runs differ, of seeds {seeds} and {len(runs) - 1} scenarios")
    return different


def runs_in(path):
    said = re.search(r"^runs: *\[(.*)\]", path.read_text(), re.M)
    return said.group(1) if said else ""


def main():
    parser = argparse.ArgumentParser()
    parser.add_argument("--seeds", default="1-20")
    parser.add_argument("--variants", default=",".join(VARIANTS))
    parser.add_argument("--against", metavar="PROGRAM")
    wanted = parser.parse_args()
    if wanted.against:
        sys.exit(1 if compare(os.path.join(BUILD, "bin", "fluxpg-sim"), wanted.against, wanted.seeds) else 0)
    names = wanted.variants.split(",") if wanted.variants else []
    missing = sorted({VARIANTS[name][0] for name in names if not shutil.which(VARIANTS[name][0])})
    if missing:
        print(f"skipped: {', '.join(missing)} not installed")
        sys.exit(77)
    program = os.path.join(BUILD, "bin", "fluxpg-sim")
    reference = hashes(program, wanted.seeds)
    assert reference, "no seed was run"
    fixed = ["setarch", platform.machine(), "-R"]
    if subprocess.run([*fixed, "true"], capture_output=True).returncode != 0:  # containers may forbid it
        print("skipped: address randomisation cannot be disabled here")
        runs = []
    else:
        runs = [("as built, without address randomisation", program, fixed)]
    runs += [(name, build(name), ()) for name in names]
    different = 0
    for name, one, prefix in runs:
        found = hashes(one, wanted.seeds, prefix)
        wrong = [seed for seed in reference if found[seed] != reference[seed]]
        different += len(wrong)
        print(f"{name}: {len(reference) - len(wrong)} of {len(reference)} seeds have the same hash" + (f"; others: {wrong}" if wrong else ""))
    sys.exit(1 if different else 0)


if __name__ == "__main__":
    main()

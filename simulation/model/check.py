#!/usr/bin/env python3
"""Checks the models in this folder with SPIN. Each protocol must be correct, and each mutant must fail.

usage: check.py [--big] [--only WORD]

--big adds the large configurations, which take an hour and up to 10 GB of memory.
--only WORD checks only configurations whose name contains WORD.

Exit codes: 0 all as expected; 1 a protocol failed, a mutant passed, or a check did not finish; 64 usage.
"""
import argparse
import concurrent.futures
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import time

from configurations import MODELS

FOLDER = pathlib.Path(__file__).parent


def jobs(big):
    """Returns all configurations as (model, name, definitions)."""
    for model, its in MODELS.items():
        for name, definitions in {**its.quick, **(its.big if big else {})}.items():
            yield model, f"{model}/{name}", definitions
        for name, definitions in its.mutants.items():
            yield model, f"{model}/mutant-{name}", definitions


def is_mutant(name):
    return "/mutant-" in name


def execute(command, where, seconds=None):
    return subprocess.run(command, cwd=where, capture_output=True, text=True, timeout=seconds, check=False)


def explore(model, definitions, big):
    """Runs SPIN on one configuration. Returns (output, None) or (None, reason)."""
    live = "-DLIVE" in definitions
    with tempfile.TemporaryDirectory(prefix="fluxpg-model-") as where:
        shutil.copy(FOLDER / f"{model}.pml", where)
        made = execute(["spin", *definitions.split(), "-a", f"{model}.pml"], where)
        if made.returncode != 0:
            return None, made.stdout.strip()[:300]
        # Don't use hash compaction (-DHC4): SPIN 6.5.2 then confuses states, and skips a third of
        # failover/safe-n5-k1.
        options = ["-DCOLLAPSE", "-DVECTORSZ=2048", "-DNFAIR=4" if live else "-DSAFETY", f"-DMEMLIM={10000 if big else 1000}"]
        made = execute(["gcc", "-O2" if big else "-O0", "-w", *options, "-o", "pan", "pan.c"], where)
        if made.returncode != 0:
            return None, made.stderr.strip()[:300]
        depth = "-m20000" if "-DSICK" in definitions else "-m1000000"  # a mutant of SICK uses up any depth before it shows its cycle
        try:
            return execute(["./pan", depth, "-n", *(["-a", "-f"] if live else ["-E"])], where, 1800 if big else 110).stdout, None
        except subprocess.TimeoutExpired:
            return None, "it took too long"


def check(job, big):
    """Checks one configuration. Returns (name, states, seconds, verdict, what failed)."""
    model, name, definitions = job
    began = time.monotonic()
    output, failure = explore(model, definitions, big)
    seconds = time.monotonic() - began
    if output is None:
        return name, "", seconds, "no verdict", failure
    states = re.search(r"(\S+) states, stored", output)
    count = states.group(1) if states else ""
    broken = re.search(r"^pan:\d+: ((?:assertion violated|acceptance cycle).*)$", output, re.MULTILINE)
    if broken:
        message = broken.group(1).replace(" ", "")
        meaning = next((text for word, text in MODELS[model].meanings.items() if word in message), message)
        return name, count, seconds, "violated", meaning
    if "errors: 0" in output and "Search not completed" not in output and "depth limit" not in output.lower():
        return name, count, seconds, "holds", ""
    return name, count, seconds, "no verdict", output.strip()[-300:]


def main():
    parser = argparse.ArgumentParser(description=__doc__.split("\n", maxsplit=1)[0])
    parser.add_argument("--big", action="store_true", help="also check the large configurations")
    parser.add_argument("--only", default="", metavar="WORD", help="check only configurations whose name contains WORD")
    try:
        wanted = parser.parse_args()
    except SystemExit as ended:
        sys.exit(64 if ended.code else 0)
    for program in ("spin", "gcc"):
        if shutil.which(program) is None:
            sys.exit(f"check.py: {program} is not installed; the models cannot be checked (apt-get install {program})")
    chosen = [job for job in jobs(wanted.big) if wanted.only in job[1]]
    if not chosen:
        print(f"check.py: no configuration's name contains '{wanted.only}'", file=sys.stderr)
        sys.exit(64)
    bad = []
    print(f"{'configuration':45} {'states':>10} {'seconds':>8}  verdict")
    chosen.sort(key=lambda job: "-DLIVE" not in job[2])  # slow ones first
    with concurrent.futures.ThreadPoolExecutor(1 if wanted.big else min(2, os.cpu_count() or 1)) as pool:
        for name, states, seconds, verdict, what in pool.map(lambda job: check(job, wanted.big), chosen):
            print(f"{name:45} {states:>10} {seconds:8.1f}  {verdict}{': ' + what if what else ''}", flush=True)
            if verdict != ("violated" if is_mutant(name) else "holds"):
                bad.append(name)
    if bad:
        sys.exit("not as expected: " + ", ".join(bad))
    mutants = sum(is_mutant(name) for _, name, _ in chosen)
    print(f"{len(chosen) - mutants} configurations hold, {mutants} mutants are caught")


if __name__ == "__main__":
    main()

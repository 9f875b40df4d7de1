#!/usr/bin/python3
"""Checks that some test needs each safety rule. usage: mutants.py [NAME...]

A mutant is fluxpg with one rule disabled (see `fluxpg-sim list-mutants`). For each mutant, the scenarios that name it
under `kills:`, or the unit test that its table in tests/mutants names, must fail. With the rule enabled, they must pass.
"""
import os
import pathlib
import re
import resource
import signal
import subprocess
import sys
import threading

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "mutants"))
import mutate  # noqa: E402

BIN = pathlib.Path(os.environ.get("FLUXPG_BUILD", "build")) / "bin"
PROGRAM = BIN / "fluxpg-sim"
FILES = pathlib.Path(__file__).resolve().parents[2] / "simulation/scenario/files"
LIMIT = 60  # seconds of CPU time, so that a busy machine does not matter
SEEDS = "1-1000"  # some mutants do harm in one of a hundred seeds
PATIENCE = 600  # seconds, in case the program hangs

UNIT_TESTS = {mutant.name: mutant.test.split() for mutant in mutate.read_tables() if mutant.test and not mutant.is_in_c}


def kills():
    """Returns {mutant: scenario files that must detect it}."""
    found = {}
    for path in sorted(FILES.rglob("*.yaml")):
        said = re.search(r"^kills: *\[(.*)\]", path.read_text(), re.M)
        for name in said.group(1).split(",") if said else []:
            found.setdefault(name.strip(), []).append(path)
    return found


def limit_processor():
    resource.setrlimit(resource.RLIMIT_CPU, (LIMIT, LIMIT))


def first_violation(arguments):
    """Returns the first violation or None, and the CPU time."""
    before = resource.getrusage(resource.RUSAGE_CHILDREN)
    process = subprocess.Popen([PROGRAM, "run", "--jobs", "1", *arguments], stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True,
                               preexec_fn=limit_processor)
    timer = threading.Timer(PATIENCE, process.kill)
    timer.start()
    broken = next((line.strip() for line in process.stdout if re.match(r"seed \d+ at \d+ s: ", line)), None)
    if broken:
        process.kill()
    said = process.stderr.read()
    process.wait()
    timer.cancel()
    # A mutant that survives plays all seeds, or reaches the limit.
    expected = (0, 1, -signal.SIGXCPU, -signal.SIGKILL) if "--mutant" in arguments else (0,)
    if not broken and process.returncode not in expected:
        sys.exit(f"{' '.join(arguments)}: ended with {process.returncode}: {said[-500:]}")
    after = resource.getrusage(resource.RUSAGE_CHILDREN)
    return broken, after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime


def die_in(name, scenario):
    """Why the scenario does not detect this mutant, or None if it does."""
    run = ["--scenario", str(scenario)]
    broken, seconds = first_violation(["--mutant", name, *run, "--seeds", SEEDS])
    print(f"{name:36} {seconds:5.1f} s  {scenario.stem}: {broken or 'SURVIVES'}"[:220].replace(str(FILES) + "/", ""), flush=True)
    if not broken:
        return f"{name} survives {scenario.name}"
    innocent, _ = first_violation([*run, "--seeds", re.match(r"seed (\d+)", broken).group(1)])
    return f"{name}: with the guard in place too: {innocent}" if innocent else None


def run_test(name, program, test):
    """Returns whether the test passed, and its output."""
    environment = {**os.environ, "FLUXPG_MUTANT": name} if name else {k: v for k, v in os.environ.items() if k != "FLUXPG_MUTANT"}
    done = subprocess.run([BIN / f"{program}-mutants", f"--gtest_filter={test}", "--gtest_color=no"], capture_output=True, text=True,
                          timeout=PATIENCE, env=environment)
    if f"[ RUN      ] {test}" not in done.stdout:
        sys.exit(f"{program}: there is no test {test}, or it did not start: {(done.stdout + done.stderr)[-500:]}")
    return done.returncode == 0 and "[  PASSED  ] 1 test." in done.stdout, done.stdout


def die_at(name, program, test):
    """Why the unit test does not detect this mutant, or None if it does."""
    passed, said = run_test(name, program, test)
    failure = re.search(r"(\S+):(\d+): Failure", said)
    where = f"{pathlib.Path(failure.group(1)).name}:{failure.group(2)} fails" if failure else "it crashes"
    print(f"{name:36}    unit  {test}: {'SURVIVES' if passed else where}", flush=True)
    if passed:
        return f"{name} survives {test}"
    return None if run_test(None, program, test)[0] else f"{name}: {test} fails with the guard in place too"


def main():
    listed = subprocess.run([PROGRAM, "list-mutants"], check=True, capture_output=True, text=True).stdout.splitlines()
    names = [line.split("\t")[0] for line in listed]
    scenarios = kills()
    bad = [f"a scenario kills '{name}', which is no mutant" for name in scenarios if name not in names]
    for name in sys.argv[1:] or names:
        if name not in scenarios and name not in UNIT_TESTS:
            bad.append(f"nothing kills {name}")
        bad += filter(None, (die_in(name, scenario) for scenario in scenarios.get(name, [])))
        if name in UNIT_TESTS:
            bad += filter(None, [die_at(name, *UNIT_TESTS[name])])
    if bad:
        print("\n".join(["FAILED:"] + bad))
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())

"""The long runs, as single tests. They need root."""
import os
import pathlib
import subprocess

import pytest

TESTS = pathlib.Path(__file__).resolve().parents[1]
SCRIPTS = [TESTS / "integration" / name for name in ("test_life.py", "test_first_boot.py", "test_bad_input.py")]
SCENARIOS = {name: script for script in SCRIPTS for name in subprocess.check_output([script, "--list"], text=True).split()}
HOURS = 3600


@pytest.mark.parametrize("name", SCENARIOS)
def test_native_scenario_with_all_rounds(name):
    subprocess.run([SCENARIOS[name], name], env={**os.environ, "FLUXPG_LONG": "1"}, check=True, timeout=3 * HOURS)


def test_applications_write_during_random_faults():
    subprocess.run([TESTS / "harness/applications.py"], check=True, timeout=2 * HOURS)

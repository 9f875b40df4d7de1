"""The long runs, as single tests. They need root."""
import os
import pathlib
import subprocess
import sys

import pytest

TESTS = pathlib.Path(__file__).resolve().parents[1]
SCRIPTS = [TESTS / "integration" / name for name in ("test_life.py", "test_first_boot.py", "test_bad_input.py")]
SCENARIOS = {name: script for script in SCRIPTS for name in subprocess.check_output([script, "--list"], text=True).split()}
HOURS = 3600
FIRST_NETWORK = 200  # each scenario has its own, so that several can run at once


@pytest.mark.parametrize("name", SCENARIOS)
def test_native_scenario_with_all_rounds(name):
    variables = {"FLUXPG_LONG": "1", "FLUXPG_NET": str(FIRST_NETWORK + list(SCENARIOS).index(name))}
    subprocess.run([SCENARIOS[name], name], env=os.environ | variables, check=True, timeout=3 * HOURS)


@pytest.mark.alone
def test_ten_minutes_of_load_cause_no_failover():
    subprocess.run([sys.executable, "-m", "pytest", "-q", TESTS / "containers/test_busy.py"],
                   env={**os.environ, "FLUXPG_BUSY_SECONDS": "600"}, check=True, timeout=HOURS)


@pytest.mark.alone
def test_applications_write_during_random_faults():
    subprocess.run([TESTS / "harness/applications.py"], check=True, timeout=2 * HOURS)

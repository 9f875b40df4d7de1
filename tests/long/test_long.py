"""The long runs, as single tests. They need root."""
import contextlib
import os
import pathlib
import signal
import subprocess
import sys

import pytest

TESTS = pathlib.Path(__file__).resolve().parents[1]
SCRIPTS = [TESTS / "integration" / name for name in ("test_life.py", "test_first_boot.py", "test_bad_input.py")]
SCENARIOS = {name: script for script in SCRIPTS for name in subprocess.check_output([script, "--list"], text=True).split()}
HOURS = 3600
FIRST_NETWORK = 200  # each scenario has its own, so that several can run at once
CLEANS_UP_WITHIN = 20


def run_to_end(command, timeout, **variables):
    """subprocess.run() would kill the command at an interrupt or a timeout, which leaves its namespaces and containers behind."""
    child = subprocess.Popen(command, env=os.environ | variables)
    try:
        assert child.wait(timeout) == 0
    except subprocess.TimeoutExpired:
        child.send_signal(signal.SIGINT)
        raise
    finally:  # an interrupt has gone to the whole process group
        with contextlib.suppress(subprocess.TimeoutExpired):
            child.wait(CLEANS_UP_WITHIN)
        child.kill()


@pytest.mark.parametrize("name", SCENARIOS)
def test_native_scenario_with_all_rounds(name):
    network = FIRST_NETWORK + list(SCENARIOS).index(name)
    run_to_end([SCENARIOS[name], name], 3 * HOURS, FLUXPG_LONG="1", FLUXPG_NET=str(network))


@pytest.mark.alone
def test_ten_minutes_of_load_cause_no_failover():
    run_to_end([sys.executable, "-m", "pytest", "-q", TESTS / "containers/test_busy.py"], HOURS, FLUXPG_BUSY_SECONDS="600")


@pytest.mark.alone
def test_applications_write_during_random_faults():
    run_to_end([TESTS / "harness/applications.py"], 2 * HOURS)

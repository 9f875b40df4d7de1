"""tests/run never runs more clusters at once than two cores carry. Its steps here only say that they have ended."""
import pathlib
import subprocess

import pytest

FIRST_STEP = "in_front packages || finish\n"
STAND_IN = 'run_step() { echo "ended $1"; }\n'
PAIR = {"native-short", "update-short"}


@pytest.mark.parametrize("tiers, count, together", [
    ("all", 8, [PAIR]),
    ("native-short update-short harness-short", 3, [PAIR]),
    ("native-short harness-short update-short", 3, []),
    ("harness-short harness native-short", 3, []),
])
def test_only_two_light_tiers_run_side_by_side(tmp_path, tiers, count, together):
    script = (pathlib.Path(__file__).parents[1] / "run").read_text()
    assert FIRST_STEP in script and "sudo=sudo" in script
    (tmp_path / "tests").mkdir()
    (tmp_path / "tests/summary.py").touch()
    (tmp_path / "tests/run").write_text(script.replace(FIRST_STEP, STAND_IN).replace("sudo=sudo", "true"))
    output = subprocess.check_output(["bash", tmp_path / "tests/run", *tiers.split()], text=True, timeout=60)
    running, seen = set(), []
    for mark, step, *_ in map(str.split, output.splitlines()):
        if mark == "ended":
            running.discard(step)
        elif step not in ("image", "build", "results"):
            running.add(step)
            seen.append(set(running))
    assert len(seen) == count
    assert [steps for steps in seen if len(steps) > 1] == together

"""tests/run overlaps no tiers but native-short and update-short. Its steps here only note when they begin and end."""
import os
import pathlib
import subprocess

import pytest

FIRST_STEP = "in_front packages || finish\n"
# A step in the background lasts longer, so that a missing wait for it shows.
STAND_IN = """run_step() {
  echo "begins $1" >> steps
  if [[ -n $PAIRED && $1 =~ native-short|update-short ]]; then  # each waits for the other
    for _ in {1..400}; do [ "$(grep -cE "begins (native|update)-short" steps)" != 2 ] || break; sleep 0.05; done
  fi
  [[ $1 != native-short && $1 != image ]] || sleep 0.3
  echo "ends $1" >> steps
}
"""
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
    variables = {**os.environ, "PAIRED": "yes" if together else ""}
    subprocess.run(["bash", tmp_path / "tests/run", *tiers.split()], check=True, timeout=60, env=variables)
    running, seen = set(), []
    for mark, step in map(str.split, (tmp_path / "steps").read_text().splitlines()):
        if mark == "ends":
            running.remove(step)
            continue
        running.add(step)
        if step not in ("image", "build"):
            seen.append(running - {"image"} if step in ("lint", "seeds") else set(running))
    assert not running and len(seen) == count
    assert [steps for steps in seen if len(steps) > 1] == together

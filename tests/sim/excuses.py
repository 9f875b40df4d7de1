#!/usr/bin/env python3
"""The checker's excuses are the same in its code, its list, its summary line, its JSON and simulation/README.md."""
import json
import os
import pathlib
import re
import subprocess

ROOT = pathlib.Path(__file__).resolve().parents[2]
PROGRAM = pathlib.Path(os.environ.get("FLUXPG_BUILD", ROOT / "build")) / "bin/fluxpg-sim"


def sim(*arguments):
    return subprocess.run([PROGRAM, *arguments], check=True, capture_output=True, text=True).stdout


listed = dict(line.split("\t") for line in sim("list-excuses").splitlines())
page = dict(re.findall(r"^\| `([a-z-]+)` \| (.*) \|$", (ROOT / "simulation/README.md").read_text(), re.M))
assert page == listed, f"the page and list-excuses differ: {sorted(page.items() ^ listed.items())}"

used = {name for file in (ROOT / "simulation").rglob("*.cpp") for name in re.findall(r'[Ee]xcuse\("([a-z-]+)"\)', file.read_text())}
assert used == set(listed), f"never used: {set(listed) - used}"

run = ["run", "--seeds", "1-4", "--minutes", "1", "--faults", "most-disks-lost"]
summary = sim(*run).splitlines()[-1].split("; excused: ")[1]
counts = {name: int(count) for name, count in map(str.split, summary.split(", "))}
assert counts == json.loads(sim(*run, "--json"))["excuses"] and set(counts) == set(listed), summary
assert counts["recovered-by-hand"] > 0, summary

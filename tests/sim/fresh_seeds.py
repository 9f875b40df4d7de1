#!/usr/bin/env python3
"""Runs random new seeds. usage: fresh_seeds.py [COUNT], default 2000

many_seeds.py always runs the same seeds, in which all violations are fixed. New seeds can find others.
"""
import os
import random
import re
import subprocess
import sys

SIM = os.path.join(os.environ.get("FLUXPG_BUILD", "build"), "bin", "fluxpg-sim")
FAR = 10**9  # far above the seeds of many_seeds.py

count = int(sys.argv[1]) if len(sys.argv) > 1 else 2000
first = random.randrange(FAR, 1000 * FAR)
print(f"fresh seeds: {first}-{first + count - 1}", flush=True)
run = subprocess.Popen([SIM, "run", "--seeds", f"{first}-{first + count - 1}"], stdout=subprocess.PIPE, text=True)
for line in run.stdout:
    if violation := re.match(r"seed (\d+) at ", line):
        print(f"{line.rstrip()}\n    {SIM} replay --trace --seed {violation[1]}", flush=True)
sys.exit(run.wait())

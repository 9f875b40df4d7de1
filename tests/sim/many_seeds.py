#!/usr/bin/env python3
"""Runs many seeds without any violation. FLUXPG_SEEDS=A-B selects others. usage: many_seeds.py [A-B]

default_run.py plays the first 400.
"""
import os
import sys

BIN = os.path.join(os.environ.get("FLUXPG_BUILD", "build"), "bin")
SEEDS = os.environ.get("FLUXPG_SEEDS") or (sys.argv[1] if sys.argv[1:] else "401-800")

os.execv(os.path.join(BIN, "fluxpg-sim"), ["fluxpg-sim", "run", "--seeds", SEEDS])

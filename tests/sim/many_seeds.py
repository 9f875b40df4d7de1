#!/usr/bin/env python3
"""Runs many seeds without any violation. FLUXPG_SEEDS=A-B selects others.

The default takes about two minutes on two cores.
"""
import os

BIN = os.path.join(os.environ.get("FLUXPG_BUILD", "build"), "bin")
SEEDS = os.environ.get("FLUXPG_SEEDS") or "1-1200"

os.execv(os.path.join(BIN, "fluxpg-sim"), ["fluxpg-sim", "run", "--seeds", SEEDS])

#!/usr/bin/env python3
"""Checks the page of `fluxpg-sim replay --report`, and that recording does not change the run."""
import pathlib
import re
import subprocess
import sys
import tempfile

SCENARIO = pathlib.Path(__file__).parents[4] / "simulation/scenario/files/evict/dead-unlisted.yaml"


def replay(*options):
    command = [sys.argv[1], "replay", "--seed", "1", "--scenario", SCENARIO, *options]
    return subprocess.run(command, capture_output=True, text=True, timeout=50)


with tempfile.TemporaryDirectory() as folder:
    page = pathlib.Path(folder, "run.html")
    plain, recorded = replay(), replay("--report", page)
    assert recorded.returncode == 0, recorded
    assert "trace" in plain.stdout and plain.stdout == recorded.stdout, (plain.stdout, recorded.stdout)
    text = page.read_text()
    for part in ("PASSED", "evict/dead-unlisted", "loses power</text>", "removed from etcd (rule unlisted)</text>", "dead</text>"):
        assert part in text, f"the page lacks {part!r}"
    refused = replay("--report", pathlib.Path(folder, "nowhere/run.html"))
    assert refused.returncode == 74 and "cannot be written" in refused.stderr, refused

    for option in ("--no-replication", "--clients"):
        subprocess.run([sys.argv[1], "replay", "--seed", "1", "--minutes", "1", option, "--report", page], check=True, timeout=50)
        assert option in re.search(r"fluxpg-sim replay [^<]*", page.read_text())[0].split(), f"the page's command lacks {option}"

#!/usr/bin/env python3
"""Checks the simulator's default run: no violation, every kind of fault, and every state that is not rare.

usage: default_run.py FLUXPG_SIM
"""
import json
import subprocess
import sys

sim = sys.argv[1]
done = subprocess.run([sim, "run", "--json"], capture_output=True, text=True)
result = json.loads(done.stdout)
undrawn = ("gossip-cut-off", "gossip-one-way-cut", "most-away-and-recovered", "others-wiped")  # other tests use them
of_names = ("dns-down", "dns-shows-only-itself", "empty-and-alone", "nodes-mistyped")
for kind in ("names", "one-name"):
    own = json.loads(subprocess.run([sim, "run", "--list", kind, "--seeds", "1-40", "--json"], capture_output=True, text=True).stdout)
    assert own["seeds_with_violations"] == 0, [run for run in own["runs"] if run["violations"]]
    assert all(own["faults"][name] for name in of_names), own["faults"]
moving = json.loads(subprocess.run([sim, "run", "--clients", "--seeds", "1-40", "--json"], capture_output=True, text=True).stdout)
assert moving["seeds_with_violations"] == 0, [run for run in moving["runs"] if run["violations"]]
assert moving["counts"].get("happened: a switchover while the primary wanted to move", 0) >= 10, moving["counts"]
faults = [name for name, count in result["faults"].items() if count == 0 and name not in undrawn + of_names]
assert done.returncode == 0 and result["seeds_with_violations"] == 0, [run for run in result["runs"] if run["violations"]]
assert len(result["faults"]) >= 40 and not faults, f"never injected: {faults}"
assert result["never_reached"] == [], f"never reached: {result['never_reached']}"
for event in ("an upgrade was decided", "a way back was given up", "a dump expired", "a dump made room", "WAL was discarded",
              "a map was cleared", "an index was rebuilt", "a password was changed", "the roles of replication were mended",
              "a step to a new secret", "new transactions were held", "idle readers of a late standby were ended"):
    assert result["counts"].get(f"happened: {event}", 0) >= 5, result["counts"]

few = ["run", "--seeds", "1-6", "--json"]
one, many = (json.loads(subprocess.run([sim, *few, "--jobs", jobs], capture_output=True, text=True).stdout) for jobs in ("1", "4"))
assert one["runs"] == many["runs"], "the number of jobs changes the result"

for options, word in ((["run", "--faults", "earthquake"], "deaf"), (["run", "--policy", "hope"], "seed-updater"),
                      (["list-invariants", "nothing"], "one-cluster"), (["run", "--seeds", "9-1"], "1-100"),
                      *((["run", "--clients", "--seeds", "1", *other], other[0])
                        for other in (["--no-replication"], ["--scenario", "evict/dead-unlisted"], ["--policy", "seed-updater"]))):
    bad = subprocess.run([sim, *options], capture_output=True, text=True)
    assert bad.returncode == 64 and word in bad.stderr, (options, bad)

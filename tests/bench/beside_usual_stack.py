#!/usr/bin/python3
"""Measures reads, writes, idle cost and failovers at a standby's port 6432, beside the stack of usual_stack.py.

Needs root, and the image that FLUXPG_IMAGE names (default: fluxpg:latest). Both run at once, and take turns with each sample.
"""
import argparse
import collections
import contextlib
import os
import re
import time

from application import processor_seconds, start_cluster
from applications import APP_ENVIRONMENT, APP_VARIABLES, Steady, steady
from measure import percentile, write_result
from usual_stack import UsualStack
from waiting import run

# Each sample is a number of transactions, because pgbench's limit of time would include the logins.
LOADS = {f"{name}_of_{clients}_clients": [script, f"-c{clients}", f"-t{count // clients}"]
         for name, script, count in (("reads", "-S", 30000), ("writes", "-N", 4000)) for clients in (8, 200)}
PEER = "Patroni, HAProxy and PgBouncer"
LEAST_SHARE_OF_RATE = 0.95
MOST_TIMES_IDLE_COST = 1.5


def used_by(stack):
    return sum(map(processor_seconds, stack.nodes), collections.Counter())


def rate(stack, load):
    """Also prints where the processor time of a transaction goes."""
    address, before = stack.standbys()[0].address, used_by(stack)
    output = run("pgbench", "-n", *LOADS[load], "-p6432", "-h", address, env=APP_ENVIRONMENT).stdout
    count, found = int(re.search(r"actually processed: (\d+)", output)[1]), float(re.search(r"tps = ([\d.]+)", output)[1])
    parts = {name: round(1e6 * spent / count) for name, spent in (used_by(stack) - before).most_common(4)}
    print(f"{type(stack).__name__} {load}: {found:.0f} a second; microseconds of each: {parts}", flush=True)
    return found


def rates(stacks, options):
    for stack in stacks:
        run("pgbench", "-i", "-s5", "-h", stack.wait_healthy().address, env=APP_ENVIRONMENT)
    for load in options.loads:
        ours, usual = zip(*([rate(stack, load) for stack in stacks] for _ in range(options.rounds)))
        write_result(load, "transactions a second", ours, PEER, usual, {"least_p50": round(LEAST_SHARE_OF_RATE * percentile(usual, 0.5))})


def idle(stacks, options):
    time.sleep(20)  # for the work that follows a start
    before = [(used_by(stack), time.monotonic()) for stack in stacks]
    time.sleep(options.idle_seconds)
    totals = []
    for stack, (used, began) in zip(stacks, before):
        spent = used_by(stack) - used
        shares = {name: 100 * spent[name] / (time.monotonic() - began) / len(stack.nodes) for name in spent}
        print(type(stack).__name__, {name: round(share, 2) for name, share in shares.items()})
        totals.append(sum(shares.values()))
    ours, usual = totals
    write_result("idle_node", "% of a core", [ours], PEER, [usual], {"p50": round(MOST_TIMES_IDLE_COST * usual, 2)})


def failovers(stacks, options):
    def pause(stack):
        old, address = stack.wait_healthy(), stack.standbys()[0].address
        time.sleep(10)  # for the node that has just returned
        # In the usual stack, a login that begins just after the kill can hang.
        with steady(Steady(stacks[0].nodes[0], 6432, address, login_timeout=5)) as (client,):
            old.kill()
        old.start()
        stack.wait_healthy()
        return client.pause()

    ours, usual = zip(*([pause(stack) for stack in stacks] for _ in range(options.kills)))
    write_result("pause_after_a_kill", "s", ours, PEER, usual)


PARTS = {part.__name__: part for part in (idle, rates, failovers)}


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--parts", nargs="+", choices=PARTS, default=list(PARTS))
    parser.add_argument("--loads", nargs="+", choices=LOADS, default=list(LOADS))
    for name, default in (("rounds", 5), ("idle-seconds", 60), ("kills", 3)):
        parser.add_argument("--" + name, type=int, default=default)
    options = parser.parse_args()
    with contextlib.ExitStack() as at_end:
        cluster = start_cluster(os.environ.get("FLUXPG_IMAGE", "fluxpg:latest"), {**APP_VARIABLES, "PRIMARY_ON": "off"}, at_end)
        stacks = [cluster, UsualStack(cluster)]
        for part in options.parts:
            PARTS[part](stacks, options)


if __name__ == "__main__":
    main()

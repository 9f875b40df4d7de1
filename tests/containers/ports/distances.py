"""Round trips between the nodes of a cluster, made by the harness's packet delay. Other containers and the host have none."""
import contextlib
import itertools
import os
import pathlib
import subprocess

from cluster import ROOT
from waiting import run, wait_until

DELAY = pathlib.Path(os.environ.get("FLUXPG_BUILD", ROOT / "build")) / "bin/fluxpg-delay"
SLACK_MS = 5  # the delay is up to 1 ms late in each direction


def pid_of(container):
    return run("docker", "inspect", "-f", "{{.State.Pid}}", container).stdout.strip()


def round_trip_ms(pid, address):
    """The time to open a connection, which is one packet in each direction."""
    return 1000 * float(run("nsenter", "-t", pid, "-n", "curl", "-s", "-m10", "--noproxy", "*", "-o/dev/null", "-w%{time_connect}",
                            f"http://{address}:8008/liveness").stdout)


@contextlib.contextmanager
def apart(nodes, round_trip, exceptions=None):
    """Any two nodes are `round_trip` ms apart, except for pairs in a map such as {frozenset((a, b)): 20}. All times are even."""
    def iptables(node, *words):
        run("nsenter", "-t", pids[node], "-n", "iptables", "-w", "-t", "mangle", *words)

    pids = {node: pid_of(node.container) for node in nodes}
    links = {pair: (exceptions or {}).get(frozenset(pair), round_trip) for pair in itertools.permutations(nodes, 2)}
    with contextlib.ExitStack() as at_end:
        for node, delay in {(node, ms // 2) for (node, _), ms in links.items()}:
            at_end.enter_context(subprocess.Popen([DELAY, pids[node], str(delay)], stdin=subprocess.PIPE))
        for (node, sender), ms in links.items():
            rule = ["PREROUTING", "-i", "eth0", "-s", sender.address, "-j", "NFQUEUE", "--queue-num", ms // 2, "--queue-bypass"]
            iptables(node, "-A", *rule)
            at_end.callback(iptables, node, "-D", *rule)
        for one, other in itertools.combinations(nodes, 2):
            wait_until(f"{one} and {other} are {links[one, other]} ms apart",
                       lambda: 0 <= round_trip_ms(pids[one], other.address) - links[one, other] <= SLACK_MS, timeout=30, step=0.1)
        yield

"""Takes a cluster through a major upgrade as an operator does, and holds the upgrade at chosen steps."""
import concurrent.futures
import itertools

from waiting import run, wait_until

RAISED = {"POSTGRES_VERSION": "18", "UPGRADE_AFTER": "5s"}
# The daemon finds this before the real program. The step runs as usual, but the daemon learns of its end only when the gate is open.
# A rehearsal costs more than all other steps, so it runs only if its gate is closed.
GATED = """#!/bin/sh
[ "$2" != check ] || [ -e /gates/check ] || exit 0
[ ! -e "/gates/$2" ] || hostname -i > "/gates/$2.reached"
while [ -e "/gates/$2.before" ]; do sleep 0.1; done
/usr/local/bin/upgrade-database "$@"
code=$?
while [ -e "/gates/$2" ]; do sleep 0.1; done
exit $code
"""


def major_of(node):
    return int(node.sql("SHOW server_version_num", timeout=5)) // 10000


def replace_all(cluster, **changes):
    """All hosts replace their containers at the same time, with the 10 s that Flux gives them to stop."""
    def replace(node):
        node.stop(10)
        node.replace(**changes)

    with concurrent.futures.ThreadPoolExecutor(len(cluster.nodes)) as threads:
        list(threads.map(replace, cluster.running()))


def conditions(node):
    return {condition["code"]: condition["text"] for condition in node.status()["conditions"]}


def wait_upgraded(cluster):
    """Returns the primary."""
    def is_upgraded():
        found = conditions(cluster.running()[0])
        assert not found.keys() & {"upgrade-failed", "upgrade-refused"}, found
        return all(major_of(node) == 18 for node in cluster.running())

    wait_until("all nodes run PostgreSQL 18", is_upgraded, timeout=900)
    return cluster.wait_healthy()


def upgrade(cluster):
    replace_all(cluster, env=RAISED)
    return wait_upgraded(cluster)


def wait_given_up(cluster):
    """Returns the reason."""
    primary = cluster.wait_healthy()
    reason = wait_until("the upgrade is given up", lambda: conditions(primary).get("upgrade-failed"))
    cluster.wait_healthy()
    assert [major_of(node) for node in cluster.running()] == [17] * len(cluster.running())
    return reason


def retry(cluster):
    cluster.running()[0].exec("fluxpgctl", "upgrade", "retry")


def dump(node):
    """By the same program for both versions, and without the comments that name the server's."""
    text = node.exec("/usr/lib/postgresql/18/bin/pg_dumpall", "-U", "postgres", "--restrict-key=same").stdout
    return [line for line in text.splitlines() if not line.startswith("-- Dumped from")]


class Gates:
    """Takes effect in the containers that are made afterwards."""

    def __init__(self, cluster):
        self.cluster, self.folder = cluster, cluster.folder / "gates"
        self.folder.mkdir()
        program = cluster.folder / "gated"
        program.write_text(GATED)
        run("chmod", "+x", program)
        for node in cluster.nodes:
            node.args += [f"--volume={self.folder}:/gates", f"--volume={program}:/usr/local/sbin/upgrade-database:ro"]

    def close(self, step, before=False):
        """With `before`, the step does not even begin."""
        (self.folder / step).touch()
        if before:
            (self.folder / f"{step}.before").touch()

    def reached(self, step):
        """Returns a node that has begun the step."""
        def worker():
            if next(looks) % 100 == 0:
                found = conditions(self.cluster.running()[0])
                assert not found.keys() & {"upgrade-failed", "upgrade-refused"}, found
            return (self.folder / f"{step}.reached").read_text().strip()

        looks = itertools.count(1)
        address = wait_until(f"a node begins {step}", worker, step=0.05)
        return next(node for node in self.cluster.nodes if node.address == address)

    def open(self, step):
        for file in self.folder.glob(f"{step}*"):
            file.unlink()

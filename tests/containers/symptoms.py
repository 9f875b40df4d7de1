"""What the tests of a cluster's health share."""
import contextlib
import errno
import json
import os
import shutil
import time

from waiting import run, wait_until


def wait_for_problem(node, words):
    """Returns the first status that has a problem with these words."""
    def status_with_problem():
        status = node.status()
        return any(words in problem for problem in status["problems"]) and status
    status = wait_until(f"{node} says '{words}'", status_with_problem)
    assert status["health"] != "healthy"
    return status


def conditions(node, code):
    return [each["text"] for each in node.status()["conditions"] if each["code"] == code]


def wait_for_condition(node, code, *words):
    """Returns the first sentence of a problem or warning with this code and these words."""
    found = wait_until(f"{node} says [{code}] {words}", lambda: [text for text in conditions(node, code) if all(w in text for w in words)])
    print(found[0])
    return found[0]


def was_set_aside(node):
    return "moved aside to" in node.log()


def passes_health_check(node):
    return node.exec("healthy", check=False).returncode == 0


def leave_free(node, megabytes):
    """Fills the node's own disk at once, and returns the file that does it."""
    assert node.folder.is_mount()
    with open(node.folder / "junk", "ab") as junk:
        try:
            os.posix_fallocate(junk.fileno(), junk.tell(), max(shutil.disk_usage(node.folder).free - (megabytes << 20), 1))
        except OSError as error:  # the file's own metadata needs a block, too; ext4 keeps what it has allocated
            assert error.errno == errno.ENOSPC
    return node.folder / "junk"


def timeline(primary):
    return primary.sql("SELECT left(pg_walfile_name(pg_current_wal_lsn()), 8)")


def wal_rests(primary, seconds):
    """Asks through the socket, because the primary renews its lease in the WAL for a minute after each client at a port."""
    ask = ("psql", "-Upostgres", "-Atc", "SELECT pg_current_wal_insert_lsn()")
    before = primary.exec(*ask).stdout
    time.sleep(seconds)
    return primary.exec(*ask).stdout == before


@contextlib.contextmanager
def firewall(node, table, *rule):
    """A rule for the packets that the node sends."""
    pid = run("docker", "inspect", "-f", "{{.State.Pid}}", node.container).stdout.strip()
    iptables = ["nsenter", "-t", pid, "-n", "iptables", "-t", table]
    run(*iptables, "-I", "OUTPUT", "-p", "tcp", *rule)
    yield
    run(*iptables, "-D", "OUTPUT", "-p", "tcp", *rule)


def lose_wal_of(node, primary):
    """Makes the primary delete the WAL that this stopped node needs."""
    primary.exec("patronictl", "edit-config", "--force", "-s", "member_slots_ttl=0", "-p", "wal_keep_size=16MB")
    wait_until("its slot is gone", lambda: not primary.sql("SELECT count(*) FROM pg_replication_slots WHERE slot_name = %s",
                                                           [node.name.replace("-", "_")]))
    for _ in range(8):
        primary.sql("SELECT pg_logical_emit_message(false, '', ''), pg_switch_wal(); CHECKPOINT")


@contextlib.contextmanager
def narrow_link(node, rate):
    """What the node sends beyond this rate queues for up to 150 ms, and is then dropped."""
    tc = ["nsenter", "-t", run("docker", "inspect", "-f", "{{.State.Pid}}", node.container).stdout.strip(), "-n", "tc", "qdisc"]
    run(*tc, "add", "dev", "eth0", "root", "tbf", "rate", rate, "burst", "32kb", "latency", "150ms")
    yield
    run(*tc, "del", "dev", "eth0", "root")


def edit_config(node, **settings):
    """For all nodes. Returns once this one has read the change. None removes a setting."""
    def loaded():
        return node.sql("SELECT pg_conf_load_time()")

    def has_all():
        rows = node.rows("SELECT lower(name), setting FROM pg_file_settings WHERE sourcefile = current_setting('config_file')")
        return all(dict(rows).get(name) == (value if value is None else str(value)) for name, value in settings.items())

    before = loaded()
    node.exec("patronictl", "edit-config", "--force", "-q", *(f"--pg={name}={json.dumps(value)}" for name, value in settings.items()))
    wait_until(f"{node} has {settings}", lambda: has_all() and loaded() != before, step=0.3)


def on_one_server(name, value=None):
    """The statement with which a superuser edits a file of one server, be it a node or a plain PostgreSQL. None undoes that."""
    rows = "SELECT WHERE false" if value is None else f"SELECT $${name} = '{value}'$$"
    program = f"f=postgresql.conf; [ ! -e patroni.dynamic.json ] || f=postgresql.base.conf; touch $f; sed -i '/^{name} =/d' $f; cat >> $f"
    return f"COPY ({rows}) TO PROGRAM $program${program}$program$"

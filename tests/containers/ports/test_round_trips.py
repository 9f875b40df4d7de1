"""With LOCAL_READS=on, the user sees how often a node's clients wait for the primary, and why."""
import json
import re
import subprocess

import pytest

from local_reads import begin_locally, reads_locally
from waiting import wait_until

pytestmark = pytest.mark.xdist_group("local_reads")


def local_reads(node, seen_by):
    return next(row["local_reads"] for row in seen_by.status()["members"] if row["name"] == node.name)


def test_status_and_metrics_count_every_round_trip(shared, door):
    primary = shared.primary()
    session = reads_locally(door.connect())
    before = local_reads(door.node, primary)["round_trips"]
    for statement in ["SET work_mem = '8MB'"] * 60 + ["INSERT INTO t VALUES (2)"] * 30:  # none of them is a read
        session.sql(statement)

    def has_counted():
        now = local_reads(door.node, primary)["round_trips"]
        return all(now[server] >= before[server] + 30 for server in ("local", "primary"))

    wait_until("another node shows the round trips", has_counted)
    assert re.search(r"\d+ % of trips, [1-9]\d+/min to primary", primary.ctl("status").stdout)
    series = rf'fluxpg_member_round_trips_total{{[^}}]*"{door.node.name}"[^}}]*server="primary"[^}}]*}} (\d+)'
    assert int(re.findall(series, primary.ctl("metrics").stdout)[0]) >= before["primary"] + 30


def test_primary_hears_of_a_long_local_transaction(shared, door):
    primary = shared.primary()
    session = begin_locally(door.connect(), "BEGIN")
    wait_until("its age is known", lambda: local_reads(door.node, primary)["oldest_transaction_ms"] > 5000)
    session.sql("COMMIT")
    wait_until("its end is known", lambda: local_reads(door.node, primary)["oldest_transaction_ms"] == 0)


def test_command_counts_from_now_on(door):
    session = reads_locally(door.connect())
    session.sql("INSERT INTO t SELECT 1 AS before_the_count")
    command = ["docker", "exec", door.node.container, "sh", "-c", "echo $$; exec fluxpgctl --json round-trips --from-now"]
    with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True) as counter:
        pid = counter.stdout.readline().strip()
        assert "Counting" in counter.stderr.readline()
        for number in range(60):
            session.sql(f"INSERT INTO t SELECT 1 AS column_{number}")
        door.node.exec("sh", "-c", f"kill -INT {pid}")
        counted = json.load(counter.stdout)
    assert len(counted["round_trips"]) == 50 and 60 <= counted["total"] < 70
    assert "before_the_count" not in json.dumps(counted)
    assert "in the last 1 s" in door.node.ctl("round-trips", "--from-now", "1s").stdout


def test_command_lists_statements_with_reasons_and_without_values(shared, door):
    session = reads_locally(door.connect())
    for number in range(200):
        session.sql(f"INSERT INTO t SELECT length('confidential') + {number} AS listed_only_here")
    for _ in range(100):
        session.sql("SELECT pg_backend_pid()")
    write, call = [row for row in door.node.ctl_json("round-trips")["round_trips"] if row["database"] == door.database][:2]
    assert "listed_only_here" in write["statement"] and write["reason"] == "it writes or locks rows"
    assert 100 < write["count"] <= 200
    assert call["reason"] == "it calls pg_backend_pid()"
    text = door.node.ctl("round-trips").stdout
    assert "listed_only_here" in text and "confidential" not in text
    for command in (["--json", "status"], ["metrics"], ["--json", "events"]):
        assert "listed_only_here" not in door.node.ctl(*command).stdout
    assert "runs the primary" in shared.primary().ctl("round-trips").stdout

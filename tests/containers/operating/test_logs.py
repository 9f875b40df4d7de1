"""PostgreSQL's own log, and `fluxpgctl logs`."""
import json
import re
import subprocess
import time

import psycopg2
import pytest

from applications import APP, APP_VARIABLES, make_table
from cluster import PGDATA
from waiting import wait_until


def fail(node, text, **login):
    with pytest.raises(psycopg2.Error):
        node.sql("SELECT %s::int", [text], **APP, **login)


def test_log_outlives_patroni_and_names_the_client(make_cluster):
    cluster = make_cluster(1, env=APP_VARIABLES)
    make_table(cluster)
    node, = cluster.nodes

    def logged(text, *options):
        return wait_until(text, lambda: [line for line in node.ctl("logs", *options).stdout.splitlines() if text in line], timeout=30)

    started = node.sql("SELECT pg_postmaster_start_time()")
    for program in ("patroni", "postgres-log"):
        before = node.exec("supervisorctl", "pid", program).stdout
        node.exec("supervisorctl", "signal", "KILL", program)
        wait_until("it runs again", lambda: node.exec("supervisorctl", "pid", program).stdout not in (before, "0\n"))
        for port in (5432, 6432):
            fail(node, f"after {program} at {port}", port=port, application_name="web")
            assert "22P02 app@appdb (web) ERROR:  invalid input syntax" in logged(f"after {program} at {port}", "postgres")[0]
    assert "invalid input syntax" not in node.log("patroni")

    # Without a reader, PostgreSQL loses its messages, and goes on.
    node.exec("supervisorctl", "stop", "postgres-log")
    flood = "SET client_min_messages = error; DO $$ BEGIN FOR i IN 1..{} LOOP RAISE WARNING '%', repeat('x', 900); END LOOP; END $$"
    node.sql(flood.format(1000), timeout=30)
    node.exec("supervisorctl", "start", "postgres-log")
    node.sql(flood.format(40_000))
    assert node.sql("SELECT pg_postmaster_start_time()") == started
    assert int(node.exec("sh", "-c", "cat /var/log/supervisor/postgres.out.log* | wc -c").stdout) < 32 << 20

    time.sleep(6)
    fail(node, "\x1b[2J\u009b recent")
    assert logged("recent", "--since", "5s")[0].startswith("postgres ")
    recent = node.ctl("logs", "--since", "5s").stdout
    assert "xxxx" not in recent and not re.search("[\x00-\x09\x0b-\x1f\x7f-\x9f]", recent)
    lines = [json.loads(line) for line in node.ctl("logs", "--json", "--since", "1h").stdout.splitlines()]
    assert {line["program"] for line in lines} >= {"fluxpgd", "postgres", "patroni", "etcd", "pgbouncer", "haproxy", "supervisord"}
    assert [line["at"] for line in lines] == sorted(line["at"] for line in lines)
    assert len(node.ctl("logs").stdout.splitlines()) == 200

    with subprocess.Popen(["docker", "exec", node.container, "timeout", "30", "fluxpgctl", "logs", "postgres", "--follow", "--since=1s"],
                          stdout=subprocess.PIPE, text=True) as follower:
        time.sleep(2)
        fail(node, "while it follows")
        assert any("while it follows" in line for line in follower.stdout)
        follower.kill()
    for wrong, sentence in (("nginx", "knows these programs"), ("--since=yesterday", "a whole number with a unit")):
        refused = node.ctl("logs", wrong)
        assert refused.returncode == 64 and sentence in refused.stderr


def test_names_of_a_client_forge_no_line(make_cluster):
    cluster = make_cluster(1, env=APP_VARIABLES)
    make_table(cluster)
    node, = cluster.nodes
    with pytest.raises(psycopg2.OperationalError, match="password authentication failed"):
        node.sql("SELECT 1", user="x\n2027-01-01 00:00:00.000 UTC [1] XX001 PANIC:  forged", dbname="PANIC: ")
    for port in (5432, 6432):
        with node.connect(port=port, application_name="LOG:  a PANIC b", **APP) as session:
            with pytest.raises(psycopg2.errors.InvalidTextRepresentation):
                session.sql(f"SELECT 'hidden at {port}'::int")
            assert session.sql("SHOW application_name") == "LOG:  a PANIC b"
    wait_until("the errors are logged", lambda: "hidden at 6432" in node.log("postgres"), timeout=30)
    assert node.log("postgres").count('integer: "hidden at 5432"') == 1
    assert not re.search("^2027-01-01", node.log("postgres"), re.M)
    wait_until("the error is relayed", lambda: re.search("error postgres: ERROR: .*hidden at 5432", node.log()), timeout=30)
    assert "postgres: PANIC" not in node.log() and "PANIC" not in node.ctl("doctor", "--report").stdout

    node.exec("sh", "-c", f"pg_ctl restart -D {PGDATA} -m fast > /dev/null 2>&1", user="postgres")
    fail(node, "after pg_ctl")
    wait_until("the log goes on", lambda: "after pg_ctl" in node.log("postgres"), timeout=30)

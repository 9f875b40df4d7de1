"""PostgreSQL's own log, and `fluxpgctl logs`."""
import json
import re
import subprocess
import time

import psycopg2
import pytest

from applications import APP, APP_VARIABLES, make_table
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

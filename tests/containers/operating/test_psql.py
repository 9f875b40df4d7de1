"""The operator gets in from any node, also when an application has taken all sessions."""
import contextlib

import psycopg2
import pytest

from applications import APP, APP_VARIABLES, make_table
from cluster import PGDATA
from stores import wait_for_status


def test_psql_opens_the_primary_and_passes_its_arguments(make_cluster):
    cluster = make_cluster(2, env={**APP_VARIABLES, "POSTGRES_SUPERUSER_PASSWORD": r"a: \ 'quoted' superuser"})
    make_table(cluster)
    for node in cluster.nodes:
        question = "SELECT user, current_database(), pg_is_in_recovery()"
        assert node.ctl("psql", "-d", "appdb", "-Atc", question).stdout == "postgres|appdb|f\n"
        assert node.ctl("psql", "-At", input="SELECT 'from ' || 'input'").stdout == "from input\n"
        assert node.ctl("psql", "-v", "ON_ERROR_STOP=1", input="SELECT 1 / 0").returncode == 3
        assert node.exec("fluxpgctl", "psql", "-Atc", "SELECT 1", user="postgres").stdout == "1\n"
        with_variable = f'export PGPASSWORD="$POSTGRES_PASSWORD"; fluxpgctl psql -Atc "{question}"; fluxpgctl psql -Atc "{question}"'
        assert node.exec("sh", "-c", with_variable + " -U app appdb").stdout == "postgres|postgres|f\napp|appdb|f\n"
        assert node.exec("sh", "-c", "fluxpgctl psql -Atc 'SELECT generate_series(1, 100000)' | head -n 1").stderr == ""
        assert "no password supplied" in node.ctl("psql", "-U", "app", "-w").stderr
        assert "Connection refused" in node.ctl("psql", "-h", "127.0.0.1", "-p", "1").stderr
    refused = node.exec("fluxpgctl", "psql", user="nobody", check=False)
    assert (refused.returncode, refused.stderr) == (1, "Run `fluxpgctl psql` as root or as postgres.\n")


def test_leaked_sessions_leave_room_for_the_cluster(make_cluster):
    cluster = make_cluster(2, env={**APP_VARIABLES, "POSTGRES_SETTINGS": "max_connections=60"})
    make_table(cluster)
    standby, = cluster.standbys()
    with contextlib.ExitStack() as leaked:
        with pytest.raises(psycopg2.OperationalError, match="reserved for the cluster's own programs"):
            for _ in range(60):
                leaked.enter_context(standby.connect(port=5433, application_name="leaking"))
        for node in cluster.nodes:
            assert node.ctl("psql", "-Atc", "SELECT pg_is_in_recovery()").stdout == "f\n"
            holder = node.ctl_json("top")["holders"][0]
            assert (holder["application"], holder["user"]) == ("leaking", "postgres") and holder["idle"] > 35
        standby.exec("fluxpgctl", "backup", "now")

        # The pool needs a new session to look the password up. Only then can it know that this one is wrong.
        standby.exec("supervisorctl", "restart", "pgbouncer")
        with pytest.raises(psycopg2.OperationalError, match="authentication failed"):
            standby.sql("SELECT 1", port=6432, **{**APP, "password": "wrong"})

        ends_them = "SELECT pg_terminate_backend(pid, 5000) FROM pg_stat_activity WHERE application_name = 'leaking'"
        standby.exec("fluxpgctl", "psql", "-c", ends_them)
        assert standby.sql("SELECT true", port=5433, **APP)


def test_file_that_stops_a_clone_is_blamed_on_the_primary(make_cluster):
    cluster = make_cluster(1)
    primary = cluster.wait_healthy()
    primary.exec("install", "-m", "600", f"{PGDATA}/postgresql.conf", f"{PGDATA}/postgresql.conf.bak")
    new = cluster.add()
    cluster.list(cluster.nodes)
    new.start()
    wait_for_status(new, f"because of an error on the primary {primary.name}")
    text, = (each["text"] for each in new.status()["conditions"] if each["code"] == "program-fails")
    assert "postgresql.conf.bak" in text and "its machine" not in text
    primary.exec("rm", f"{PGDATA}/postgresql.conf.bak")
    cluster.wait_streaming()

"""What an import cannot carry over is named before it, and stays a warning after it."""
import json
import pathlib

import psycopg2
import pytest

from followed import import_says, refusal
from sources import APP, AS_APP, PASSWORD, source_beside
from stores import status_text, wait_for_status
from waiting import run, wait_until

WARNING = "[import-incomplete]"


def test_warning_stays_until_it_is_acknowledged(make_cluster):
    cluster = make_cluster(2, start=False, env=APP)
    with source_beside(cluster, 0) as source:
        source.sql("CREATE DATABASE other", database="postgres")
        for node in cluster.nodes:
            node.env["IMPORT_FROM"] = source.url()
        cluster.start()
        first = cluster.wait_healthy()
    second, = cluster.standbys()
    said = wait_for_status(second, WARNING)
    assert "Other databases are left out: other." in said and "[import-report]" in said
    assert "on the primary" in refusal(second, "acknowledge")
    second.stop()
    second.replace(env={"IMPORT_FROM": None})
    cluster.wait_healthy()
    assert cluster.switch_over() is second
    wait_until("only that warning is left", lambda: WARNING in (said := status_text(first)) and "[import-report]" not in said)
    assert "Other databases are left out: other." in import_says(second, "acknowledge")
    wait_until("the warning has ended", lambda: not any(WARNING in status_text(node) for node in cluster.nodes))
    assert cluster.switch_over() is first
    assert WARNING not in wait_for_status(first, "[import-report]")
    assert "nothing to acknowledge" in import_says(first, "acknowledge") and "left out: other." in first.ctl("import", "report").stdout


def check(cluster, url, *variables):
    done = run("docker", "run", "--rm", f"--network={cluster.name}", *(f"--env={each}" for each in variables), cluster.image,
               "fluxpgctl", "import", "check", url, check=False)
    print(done.stdout, done.stderr)
    return done.returncode, done.stdout


def test_wrong_database_md5_passwords_and_patroni_are_named(make_cluster):
    cluster = make_cluster(1, start=False, env=APP)
    node, = cluster.nodes
    with source_beside(cluster, 0, "-c wal_level=logical") as source:
        source.sql("SET password_encryption = md5; CREATE ROLE app LOGIN PASSWORD 'password-of-app'; CREATE ROLE aged LOGIN PASSWORD 'x'; "
                   "CREATE ROLE twin LOGIN PASSWORD %s", [PASSWORD], database="postgres")
        source.sql("CREATE DATABASE vacant", database="postgres")
        empty, dynamic = source.url(database="postgres"), pathlib.Path(source.sql("SHOW data_directory"), "patroni.dynamic.json")
        dynamic.write_text(json.dumps({"ttl": 30}))
        code, said = check(cluster, empty, "POSTGRES_USER=app", "POSTGRES_PASSWORD=another")
        assert code == 1 and "postgres has no tables, but there are tables in shop:" in said
        assert "in the old form MD5: aged. To keep" in said and "POSTGRES_PASSWORD is not the password that app has" in said
        assert "because its ignore_slots lacks" in said
        dynamic.write_text(json.dumps({"ignore_slots": [{"type": "logical", "plugin": "pgoutput"}]}))
        code, said = check(cluster, empty + "?allow_empty=on")
        assert code == 0 and "Other databases are left out: shop, vacant." in said and "Patroni" not in said
        node.env["IMPORT_FROM"] = empty
        node.start()
        wait_for_status(node, "there are tables in shop")
        source.sql("CREATE TABLE forgotten ()", database="postgres")
        node.replace(env={"IMPORT_FROM": source.url()})
        wait_until("the application logs in", lambda: node.sql("SELECT true", **AS_APP))
    assert node.sql("SELECT user", dbname="appdb", user="twin", password=PASSWORD) == "twin"
    with pytest.raises(psycopg2.OperationalError):
        node.connect(dbname="appdb", user="aged", password="x")
    assert "Other databases are left out: postgres, vacant." in wait_for_status(node, WARNING)
    assert node.ctl("import", "report").stdout.count("cannot log in") == 1

"""`doctor --report` can be pasted into a public bug report."""
import json
import re
from urllib.parse import quote

import psycopg2
import pytest

from stores import configure, folder_store, wait_for_status
from waiting import wait_until

MARK = "M4RK"


def secret(name):
    """It has characters that a URL must encode, and the mark on both sides of them."""
    return f"{MARK}{name}/@ %{MARK}end-{name}-and-enough-letters"


def assert_clean(node):
    text = node.ctl("doctor", "--report").stdout
    print(text)
    as_json = node.ctl("doctor", "--report", "--json").stdout
    assert json.loads(as_json)["report"]
    assert MARK.lower() not in (text + as_json).lower()
    assert len(text) < 60_000
    return text


def test_report_has_no_secret_statement_or_row(make_cluster):
    cluster = make_cluster(1, start=False)
    folder_store(cluster)
    passwords = ("POSTGRES_SUPERUSER_PASSWORD", "POSTGRES_REPLICATION_PASSWORD", "POSTGRES_PASSWORD", "CLUSTER_SECRET",
                 "BACKUP_CIPHER_PASS", "POSTGRES_PASWORD", "JWT_OF_THE_APPLICATION")
    configure(cluster, {**{name: secret(name) for name in passwords}, "POSTGRES_USER": "app", "POSTGRES_DB": "appdb",
                        f"POSTGRES_PASSWORD: {MARK}base64": "=", "WEAK_PASSWORD": "password", "NAMED_AFTER_THE_APP": "shop",
                        "FLUX_API_URL": f"{cluster.api},{cluster.api.replace('16127', '16128')}/{MARK}path",
                        "ALERT_WEBHOOK": f"{cluster.api}/hooks/{MARK}hook?token={quote(secret('token'), safe='')}",
                        "POSTGRES_SETTINGS": f"app.key='{MARK}setting',log_statement=all,log_min_duration_statement=0"})
    cluster.start()
    node = cluster.wait_healthy()
    app = {"user": "app", "password": secret("POSTGRES_PASSWORD"), "dbname": "appdb", "application_name": f"{MARK}app"}
    node.sql(f"CREATE TABLE t (a text PRIMARY KEY); INSERT INTO t VALUES ('{MARK}row')", **app)
    for port in (5432, 6432):
        for statement in (f"INSERT INTO t VALUES ('{MARK}row')", f"SELECT '{MARK}value'::int", f"SELECT {MARK}column",
                          f"DO $$ BEGIN RAISE '{MARK}message\n2027-01-01 00:00:00.000 UTC [1] {MARK}1 ERROR:  {MARK}'; END $$"):
            with pytest.raises(psycopg2.Error):
                node.sql(statement, port=port, **app)
        with pytest.raises(psycopg2.Error):
            node.sql("SELECT 1", port=port, user=f"{MARK}typed-as-a-name")
    node.ctl("alert", "test")
    assert MARK in node.log("postgres")

    text = assert_clean(node)
    for part in ("PostgreSQL) 1", "patroni 4", "health=healthy", "APP_NAME=shop", "POSTGRES_PASSWORD is set", "ERROR 23505",
                 "ERROR 22P02", "Log of patroni", "Log of pgbouncer", "Events of this node", "The primary is now " + node.name):
        assert part in text
    assert re.search(r"^ok +backups", text, re.M)


def test_report_of_a_start_that_fails(make_cluster):
    cluster = make_cluster(1, start=False)
    node, = cluster.nodes
    for variable in ("SYNCHRONOUS", "POSTGRES_PORT", "APP_NAME", "NODES", "TRUSTED_NETWORKS", "FLUX_API_URL", "ADVERTISE_ADDRESS"):
        good = node.env.get(variable)
        node.replace(env={variable: secret(variable) + "!" * 80})
        assert re.search(f"FAILED +variables +{variable}", assert_clean(node))
        node.env[variable] = good

    node.replace(env={"FLUX_API_URL": cluster.api.replace("//", f"//user:{quote(secret('api'), safe='')}@")})
    assert_clean(node)
    assert MARK not in wait_until("the log says why", node.log)

    node.replace(env={"ADVERTISE_ADDRESS": node.address, "FLUX_API_URL": cluster.api,
                      "BACKUP_URL": f"s3://{MARK}key:{quote(secret('s3'), safe='')}@{cluster.subnet}.2/b",
                      "IMPORT_FROM": f"postgresql://{MARK}user:{quote(secret('source'), safe='')}@{cluster.subnet}.2/{MARK}database"})
    wait_until("the log tells of the repository", lambda: "Problem no-database" in node.log())
    assert "[no-database]" in assert_clean(node)
    node.exec("fluxpgctl", "found", "--new-database")
    wait_for_status(node, "creation-failed")
    wait_until("the log has it", lambda: "Problem creation-failed" in node.log())
    text = assert_clean(node)
    assert "[creation-failed]" in text and re.search("FAILED +backups", text)

    folder = cluster.folder / "set-up"
    folder.mkdir()
    (folder / "1.sql").write_text(f"DO $$ BEGIN RAISE '{MARK}row'; END $$;\n")
    node.wipe()
    node.replace(env={"BACKUP_URL": None, "IMPORT_FROM": None}, args=[f"--volume={folder}:/docker-entrypoint-initdb.d:ro"])
    wait_until("the log has it", lambda: "Problem setup-stopped" in node.log())
    assert "[setup-stopped]" in assert_clean(node)

"""`fluxpgctl top` shows all nodes from any of them."""
import concurrent.futures
import re

from applications import APP, APP_VARIABLES, make_table
from waiting import run, wait_until


def test_top_shows_blockers_holders_and_statements(make_cluster):
    cluster = make_cluster(2, env={**APP_VARIABLES, "POSTGRES_SETTINGS": "shared_preload_libraries=pg_stat_statements"})
    make_table(cluster)
    primary = cluster.primary()
    standby, = cluster.standbys()
    assert standby.ctl_json("top")["statements"] is None
    primary.sql("CREATE SCHEMA \"a schema\"; CREATE EXTENSION pg_stat_statements SCHEMA \"a schema\"", dbname="appdb")
    primary.sql("CREATE DATABASE latin ENCODING LATIN1 LOCALE 'C' TEMPLATE template0")
    for node in cluster.nodes:
        node.sql("SELECT pg_sleep(1.5) AS costly", **APP)

    with primary.connect(port=6432, application_name="blocker", **APP) as blocker, primary.connect(dbname="latin") as latin, \
            concurrent.futures.ThreadPoolExecutor() as pool:
        blocker.sql("BEGIN; LOCK t; SELECT '\x1b[2J\x07\u009b\u202e'")
        latin.sql("BEGIN; SELECT 'größe'")
        blocker_pid = primary.sql("SELECT pid FROM pg_stat_activity WHERE application_name = 'blocker'")
        waits = pool.submit(standby.sql, "INSERT INTO t VALUES (1)", port=5433, **APP)
        try:
            blocked, = wait_until("it waits", lambda: [each for each in standby.ctl_json("top")["running"] if each["blocked_by"]])
            found, text = standby.ctl_json("top"), standby.ctl("top").stdout
        finally:
            blocker.sql("COMMIT")
        waits.result()
    print(text)
    assert (blocked["node"], blocked["blocked_by"], blocked["statement"]) == (primary.name, [blocker_pid], "INSERT INTO t VALUES (1)")
    assert f"{blocker_pid} (app, idle in transaction) blocks 1 session: {blocked['pid']}" in text
    assert not re.search("[\x00-\x09\x0b-\x1f\x7f-\x9f\u202e]", text)
    assert {each["name"]: each["role"] for each in found["nodes"]} == {primary.name: "primary", standby.name: "standby"}
    holder, = (each for each in found["holders"] if each["application"] == "blocker")
    assert (holder["way"], holder["idle_in_transaction"]) == ("pool", 1)
    costly, = (each for each in found["statements"] if "costly" in each["statement"])
    assert costly["calls"] == 2 and costly["milliseconds"] >= 3000

    run("docker", "pause", standby.container)
    try:
        answer = primary.ctl("top")
    finally:
        run("docker", "unpause", standby.container)
    assert answer.returncode == 1 and re.search(f"{standby.name} +- +-\n +.*(timeout|no answer)", answer.stdout)

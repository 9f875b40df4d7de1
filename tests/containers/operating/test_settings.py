"""A setting does not change with the primary."""
import re

import psycopg2
import pytest

from applications import APP, APP_VARIABLES
from symptoms import conditions, edit_config, wait_for_condition
from waiting import wait_until

ODD = "it's \\ $HOME \"ü\" # 100%"


def wait_for_all(cluster, name, value):
    wait_until(f"all nodes have {name} = {value}", lambda: {node.sql(f"SHOW {name}") for node in cluster.running()} == {value})


def hinted_commands(node, change, **login):
    with pytest.raises(psycopg2.errors.FeatureNotSupported) as refusal:
        node.sql(f"ALTER SYSTEM {change}", **login)
    return re.findall(r": ((?:patronictl|fluxpgctl) .*)", refusal.value.diag.message_hint)


@pytest.mark.xdist_group("three nodes")
def test_alter_system_is_refused_everywhere(shared_cluster):
    for node in shared_cluster.nodes:
        for port in (5432, 5433, 5434, 6432):
            assert hinted_commands(node, "SET timezone = 'Asia/Tokyo'", port=port)
        assert hinted_commands(node, "RESET ALL") and hinted_commands(node, "SET work_mem = 64", **APP)
        assert "patronictl edit-config" in node.exec("psql", "-Upostgres", "-c", "ALTER SYSTEM SET work_mem = 64", check=False).stderr


def test_command_of_the_hint_changes_all_nodes(cluster):
    node = cluster.standbys()[0]
    changes = [("timezone", "'Asia/Tokyo'", "Asia/Tokyo"), ("search_path", '"$user", "My App"', '"$user", "My App"'),
               ("log_line_prefix", "'%m [%p] '", "%m [%p] "), ("synchronous_commit", "off", "off"), ("random_page_cost", "1.1", "1.1"),
               ("app.flag", "on", "on"), ("app.text", f"$${ODD}$$", ODD), ("pg_stat_statements.max", "200", "200")]
    for name, written, _ in changes:
        node.exec("sh", "-c", hinted_commands(node, f"SET {name} = {written}")[0])
    for name, _, shown in changes:
        wait_for_all(cluster, name, shown)
    node.exec("sh", "-c", hinted_commands(node, "RESET timezone")[0])
    wait_for_all(cluster, "timezone", "Etc/UTC")

    change, restart = hinted_commands(node, "SET shared_preload_libraries = pg_stat_statements, auto_explain")
    node.exec("sh", "-c", change)
    wait_until("a restart is pending", lambda: "Pending restart" in node.exec("patronictl", "list").stdout)
    node.exec("sh", "-c", restart, timeout=600)
    wait_for_all(cluster, "shared_preload_libraries", "pg_stat_statements, auto_explain")
    assert cluster.primary().sql("SELECT setting FROM pg_settings WHERE name = 'pg_stat_statements.max'") == "200"


def test_settings_of_the_set_up_reach_all_nodes_and_outlast_etcd(make_cluster):
    cluster = make_cluster(start=False, env={**APP_VARIABLES, "POSTGRES_SETTINGS": "work_mem=6MB"})
    file = cluster.folder / "settings.sql"
    file.write_text("ALTER SYSTEM SET timezone = 'Asia/Tokyo'; ALTER SYSTEM SET shared_preload_libraries = auto_explain;\n"
                    "ALTER SYSTEM SET work_mem = '7MB'; ALTER SYSTEM SET listen_addresses = '*';\n")
    for node, zone in zip(cluster.nodes, ("Europe/Oslo", "America/Lima", "Africa/Cairo")):
        node.args.append(f"--volume={file}:/docker-entrypoint-initdb.d/settings.sql:ro")
        node.env |= {"TZ": zone, "PGTZ": zone}
    cluster.start()
    for name, value in {"timezone": "Asia/Tokyo", "work_mem": "7MB", "shared_preload_libraries": "auto_explain"}.items():
        wait_for_all(cluster, name, value)
    primary = cluster.wait_healthy()
    wait_for_condition(primary, "setting-overridden", "work_mem")
    assert not conditions(primary, "settings-refused")

    edit_config(primary, datestyle="sql, dmy")
    style = "SELECT reset_val FROM pg_settings WHERE name = 'DateStyle'"  # psycopg2 sets its own
    wait_until("all nodes have it", lambda: {node.sql(style) for node in cluster.nodes} == {"SQL, DMY"})
    assert all(node.patroni()["state"] == "running" for node in cluster.nodes)
    copies = [node.folder / "postgres/patroni.dynamic.json" for node in cluster.nodes]  # Patroni writes them after its reload
    wait_until("all nodes have saved it", lambda: all("datestyle" in copy.read_text() for copy in copies))
    cluster.kill()
    for node in cluster.nodes:
        node.wipe("etcd")
    cluster.start()
    shared = cluster.wait_healthy().patroni("/config")["postgresql"]["parameters"]
    assert (shared["timezone"], shared["datestyle"]) == ("Asia/Tokyo", "sql, dmy")

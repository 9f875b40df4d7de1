"""Rows come back from tables whose partitions get other rows in another database."""
import pytest

from applications import APP, APP_VARIABLES, make_table
from stores import archive, folder_store, start_with_backup
from waiting import wait_until

LABELS = ", ".join(f"'{letter}'" for letter in "abcdefghijklmnop")
KINDS = "FROM unnest(enum_range(NULL::kind)) kind, generate_series(1, 3) n"
# The name of a table, the type of its key, and a value of that type.
KEYS = {"by_enum": ("kind", "kind"), "by_array": ("kind[]", "ARRAY[kind]"), "by_domain": ("kinds", "ARRAY[kind]"),
        "by_composite": ("pair", "ROW(kind, n)::pair"), "by_range": ("span", "span(kind, NULL)"),
        "by_type": ("regtype", "(ARRAY['kind', 'kinds', 'pair'])[n]::regtype")}
TYPES = f"""CREATE TYPE kind AS ENUM ({LABELS}); CREATE DOMAIN kinds AS kind[]; CREATE TYPE pair AS (kind kind, n int);
CREATE TYPE span AS RANGE (subtype = kind);"""
NESTED = f"""CREATE TABLE nested (n int, key kind) PARTITION BY LIST (n); CREATE TABLE nested_rest PARTITION OF nested DEFAULT;
CREATE TABLE nested_first PARTITION OF nested FOR VALUES IN (1, 2) PARTITION BY HASH (key);
CREATE TABLE nested0 PARTITION OF nested_first FOR VALUES WITH (MODULUS 2, REMAINDER 0);
CREATE TABLE nested1 PARTITION OF nested_first FOR VALUES WITH (MODULUS 2, REMAINDER 1); INSERT INTO nested SELECT n, kind {KINDS};"""
TABLES = [*KEYS, "nested"]


def hashed(table, key, value):
    parts = "".join(f"CREATE TABLE {table}{n} PARTITION OF {table} FOR VALUES WITH (MODULUS 3, REMAINDER {n});" for n in range(3))
    return f"CREATE TABLE {table} (n int, key {key}) PARTITION BY HASH (key); {parts} INSERT INTO {table} SELECT n, {value} {KINDS};"


def rows(node, tables, database="appdb"):
    return {table: node.rows(f"SELECT r::text FROM {table} r ORDER BY 1", dbname=database) for table in tables}


def extract(node, *arguments):
    return node.exec("fluxpgctl", "backup", "extract", "--at=latest", "--database=appdb", *arguments, timeout=900)


@pytest.mark.parametrize("source", ["repository", "dump"])
def test_rows_come_back_although_they_change_their_partition(make_cluster, source):
    cluster = make_cluster(1, start=source == "dump", env=APP_VARIABLES)
    node, = cluster.nodes
    if source == "dump":
        make_table(cluster)
        wait_until("dumps are on", lambda: "dumps" in node.status())
    else:
        folder_store(cluster)
        start_with_backup(cluster)
    node.sql(TYPES + NESTED + "".join(hashed(table, *key) for table, key in KEYS.items()), **APP)
    parts = ["by_enum0", "by_array1", "nested1"]
    before, in_parts = rows(node, TABLES), rows(node, parts)
    node.exec("fluxpgctl", "backup", "now")
    if source == "dump":
        node.exec("fluxpgctl", "backup", "check", "--restore")
    else:
        archive(node)
        node.exec("ln", "-sf", "/bin/false", "/usr/local/bin/pgbackrest-push")  # so `latest` stays before the deletions

    extract(node, "--into=whole")
    assert rows(node, TABLES, "whole") == before
    assert rows(node, parts, "whole") != in_parts, "no row has moved, so this test shows nothing"
    node.sql("CREATE DATABASE loaded")
    node.exec("psql", "-Upostgres", "-dloaded", "-vON_ERROR_STOP=1", input=TYPES + extract(node, "--table=by_array").stdout)
    assert rows(node, ["by_array"], "loaded") == {"by_array": before["by_array"]}

    # Partitions that are named alone get their own rows, and their siblings none.
    node.sql(f"TRUNCATE {', '.join(TABLES)}", **APP)
    command = extract(node, "--into=parts", *(f"--table={part}" for part in parts)).stdout
    node.exec("sh", "-c", command)
    assert rows(node, parts) == in_parts
    assert rows(node, ["by_enum"])["by_enum"] == in_parts["by_enum0"]
    node.sql("ALTER TABLE by_enum DETACH PARTITION by_enum0", **APP)
    assert "by_enum0 is no longer a partition of public.by_enum" in node.exec("sh", "-c", command, check=False).stderr
    node.sql("ALTER TABLE by_enum ATTACH PARTITION by_enum0 FOR VALUES WITH (MODULUS 3, REMAINDER 0)", **APP)

    node.exec("sh", "-c", extract(node, "--into=tables", *(f"--table={table}" for table in TABLES)).stdout)
    assert rows(node, TABLES) == before

    alone = node.ctl("backup", "extract", "--at=latest", "--table=by_enum0", "--column=key")
    if source == "dump":
        assert (alone.returncode, alone.stdout) == (1, "") and "Give public.by_enum to --table, or add --into" in alone.stderr
    else:
        assert sorted(alone.stdout.split()) == sorted(key for key, in node.rows("SELECT key FROM by_enum0", **APP))

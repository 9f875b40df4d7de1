"""A table arrives although its rows get other partitions here."""
from followed import OWNED
from sources import APP, source_beside
from stores import wait_for_status
from waiting import wait_until

LABELS = ", ".join(f"'{letter}'" for letter in "abcdefghijklmnop")
KEYS = {"by_enum": ("kind", "kind"), "by_array": ("kind[]", "ARRAY[kind]")}
# The second partition orders its columns in another way.
HASHED = """CREATE TABLE {table} (n int, key {key}) PARTITION BY HASH (key);
CREATE TABLE {table}0 PARTITION OF {table} FOR VALUES WITH (MODULUS 2, REMAINDER 0);
CREATE TABLE {table}1 (key {key}, n int); ALTER TABLE {table} ATTACH PARTITION {table}1 FOR VALUES WITH (MODULUS 2, REMAINDER 1);
ALTER TABLE {table}0 REPLICA IDENTITY FULL; ALTER TABLE {table}1 REPLICA IDENTITY FULL;
INSERT INTO {table} SELECT n, {value} FROM unnest(enum_range(NULL::kind)) kind, generate_series(1, 3) n;"""


def rows(session, suffix=""):
    with session:
        return [session.rows(f"SELECT n, key::text FROM public.{table}{suffix} ORDER BY 1, 2") for table in KEYS]


def test_table_is_compared_as_a_whole_and_not_followed(make_cluster):
    cluster = make_cluster(1, start=False, env=APP)
    node, = cluster.nodes
    with source_beside(cluster, 0, "-c wal_level=logical") as source:
        source.sql(OWNED)
        tables = "".join(HASHED.format(table=table, key=key, value=value) for table, (key, value) in KEYS.items())
        source.sql(f"CREATE TYPE kind AS ENUM ({LABELS})")
        source.sql(tables)
        node.replace(env={"IMPORT_FROM": source.url(), "IMPORT_FOLLOW": "on"})
        wait_for_status(node, "belong into other partitions here, so they cannot be replicated. Import without IMPORT_FOLLOW")
        node.stop()
        node.replace(env={"IMPORT_FOLLOW": None})
        assert rows(wait_until("the database is there", lambda: node.connect(dbname="appdb"))) == rows(source.connect())
        assert rows(node.connect(dbname="appdb"), "0") != rows(source.connect(), "0"), "no row has moved, so this test shows nothing"
        assert "Equal to the source now" in node.ctl("import", "report").stdout

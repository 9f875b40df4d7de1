"""An import without IMPORT_FOLLOW notices what the source has written since its snapshot."""
import json

from cluster import PGDATA
from followed import OWNED, import_says, refusal
from sources import APP, source_beside
from stores import status_text, wait_for_status
from waiting import wait_until

EQUAL = "Equal to the source"
ERROR = "[import-outdated]"
IMPORT_WAITS = "SELECT count(*) FROM pg_stat_activity WHERE wait_event_type = 'Lock' AND application_name = 'fluxpg-import'"
# Each write, the name that the report must have, and what takes the write back. No sequence moves unless it is named.
WRITES = (("UPDATE customers SET name = name || 'x' WHERE id = 1", "public.customers",
           "UPDATE customers SET name = rtrim(name, 'x') WHERE id = 1"),
          ("INSERT INTO cache VALUES (1)", "public.cache", "TRUNCATE cache"),
          ("CREATE TABLE late ()", "public.late", "DROP TABLE late"),
          ("ALTER TABLE cache RENAME TO other", "public.cache", "ALTER TABLE other RENAME TO cache"),
          ("ALTER TABLE cache ADD more int", "public.cache", "ALTER TABLE cache DROP more"),
          ("GRANT SELECT ON cache TO sales", "rights", "REVOKE ALL ON cache FROM sales"),
          ("SELECT lo_from_bytea(4711, 'x')", "large objects", "SELECT lo_unlink(4711)"),
          ("""SELECT nextval('"Books".invoice')""", '"Books".invoice', """SELECT setval('"Books".invoice', 4711)"""))


def failed_report(node):
    done = node.ctl("import", "report")
    assert done.returncode == 1 and "was imported" in done.stdout and EQUAL not in done.stdout + done.stderr, done
    return done.stderr


def test_write_during_the_copy_is_an_error_until_it_is_acknowledged(make_cluster):
    cluster = make_cluster(1, start=False, env=APP)
    node, = cluster.nodes
    with source_beside(cluster, 0) as source:
        source.sql(OWNED)
        with source.connect() as lock:
            lock.sql("BEGIN; LOCK pg_largeobject")  # pg_dump reads it after the tables
            node.env["IMPORT_FROM"] = source.url()
            node.start()
            wait_until("the copy has its snapshot", lambda: source.sql(IMPORT_WAITS))
            source.sql("UPDATE customers SET name = 'new' WHERE id = 1")
        wait_until("the database is there", lambda: node.sql("SELECT count(*) FROM customers", dbname="appdb"))
        assert "lacks the changes of public.customers. Keep the source" in failed_report(node)
    node.stop()
    node.replace(env={"IMPORT_FROM": None})
    wait_for_status(node, ERROR)
    error, = (each for each in node.status()["conditions"] if each["code"] == "import-outdated")
    assert error["severity"] == "error" and "public.customers" in error["text"]
    assert "IMPORT_FROM is not set" in failed_report(node)
    assert "public.customers" in import_says(node, "acknowledge")
    wait_until("the error has ended", lambda: ERROR not in status_text(node))


def test_report_looks_at_the_source_again(make_cluster):
    cluster = make_cluster(1, start=False, env=APP)
    node, = cluster.nodes
    with source_beside(cluster, 0, "-c autovacuum=off") as source:
        source.sql(OWNED)
        source.sql("CREATE UNLOGGED TABLE cache (n int)")
        node.env["IMPORT_FROM"] = source.url()
        node.start()
        cluster.wait_healthy()
        with source.connect() as lock:
            lock.sql("BEGIN; LOCK customers IN EXCLUSIVE MODE; REINDEX INDEX customers_pkey")  # no query of it can be planned
            assert EQUAL in import_says(node, "report"), "without a finished transaction, it reads no table"
        for write, name, undo in WRITES:
            source.sql(write)
            assert name in failed_report(node), write
            source.sql(undo)
            assert EQUAL in import_says(node, "report"), undo
        source.sql("VACUUM FULL customers")
        assert EQUAL in import_says(node, "report")
    assert "not known whether the source has changed" in failed_report(node)

    record = json.loads(node.exec("cat", f"{PGDATA}/imported.json").stdout)
    del record["baseline"]
    record["checked"] = f"{EQUAL} at the copy: all rows."
    node.exec("sh", "-c", f"cat > {PGDATA}/imported.json", input=json.dumps(record))
    assert "an older release" in refusal(node, "report") and "an older release" in failed_report(node)

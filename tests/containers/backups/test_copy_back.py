"""`backup copy-back` compares both databases, and copies all missing rows or none."""
from concurrent.futures import ThreadPoolExecutor

import pytest

from waiting import wait_until

pytestmark = pytest.mark.xdist_group("copy-back")
ORDERS = """
CREATE EXTENSION lo; CREATE TABLE first (n int); INSERT INTO first VALUES (1);
CREATE TABLE orders (id int PRIMARY KEY, note text, price numeric(8, 2), scan lo, more oid[]);
INSERT INTO orders SELECT n, 'note ' || n, n + 0.25 FROM generate_series(1, 100) n;
UPDATE orders SET scan = lo_from_bytea(5000, repeat('scan', 1100000)::bytea), more = ARRAY[lo_from_bytea(5001, ''), 1259] WHERE id = 100;
ALTER LARGE OBJECT 5000 OWNER TO pg_monitor; GRANT SELECT ON LARGE OBJECT 5000 TO PUBLIC; COMMENT ON LARGE OBJECT 5000 IS '100% ''a'''"""
ROWS = "SELECT (SELECT count(*) FROM first), md5(string_agg(o::text, '' ORDER BY id)) FROM orders o"
OBJECTS = ("SELECT oid, lomowner, lomacl::text, obj_description(oid, 'pg_largeobject'), md5(lo_get(oid)) FROM pg_largeobject_metadata "
           "ORDER BY 1")
TRIGGER = ("CREATE FUNCTION f() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN {}; RETURN NEW; END$$; "
           "CREATE TRIGGER f BEFORE INSERT ON orders FOR EACH ROW EXECUTE FUNCTION f()")


@pytest.fixture
def node(share_cluster):
    """The database `live` has lost 60 orders and the row of `first`, and `earlier` has them."""
    node, = share_cluster(1, env={"BACKUP_TYPE": "posix", "BACKUP_PATH": "/store"}, args=["--tmpfs=/store"]).nodes
    for name in ("earlier", "live"):
        node.sql(f"DROP DATABASE IF EXISTS {name}")
        node.sql(f"CREATE DATABASE {name}")
        node.sql(ORDERS, dbname=name)
    node.sql("DELETE FROM orders WHERE id > 40; DELETE FROM first", dbname="live")
    return node


def copy_back(node, *more):
    return node.ctl("backup", "copy-back", "--from=earlier", "--to=live", "--table=first", "--table=orders", *more)


def success(node, *more):
    done = copy_back(node, *more)
    assert (done.returncode, done.stderr) == (0, "")
    return done.stdout


def refusal(node, *more):
    done = copy_back(node, *more)
    assert (done.returncode, done.stdout, len(done.stderr.splitlines())) == (1, "", 1), done.stderr
    assert node.sql("SELECT count(*) FROM first", dbname="live") == 0
    return done.stderr


def test_columns_must_match_in_both_directions(node):
    change = "ALTER TABLE orders RENAME note TO remark; ALTER TABLE orders ALTER price TYPE numeric(8, 1), ADD paid bool DEFAULT true"
    node.sql(change, dbname="live")
    said = refusal(node)
    for words in ("orders.note is only in earlier", "orders.remark is only in live", "orders.paid is only in live",
                  "orders.price is numeric(8,2) in earlier, but numeric(8,1) in live"):
        assert words in said
    node.sql(change, dbname="earlier")  # as the message advises
    assert "orders: copied 60 rows. The table now has 100 of its 100 earlier rows" in success(node)
    assert node.rows(ROWS, dbname="live") == node.rows(ROWS, dbname="earlier")


def test_large_objects_must_match(node):
    node.sql("SELECT lo_unlink(5000), lo_put(5001, 0, 'other')", dbname="live")
    assert "other contents in live: 5001." in refusal(node, "--large-objects")
    node.sql("SELECT lo_unlink(5001)", dbname="live")
    assert "large objects that live lacks: 5000, 5001." in refusal(node)
    assert "2 large objects: 2 copied" in success(node, "--large-objects")
    for query in (ROWS, OBJECTS):
        assert node.rows(query, dbname="live") == node.rows(query, dbname="earlier")


def test_result_names_rows_with_other_values(node):
    node.sql("UPDATE orders SET note = 'changed' WHERE id = 1;"
             + TRIGGER.format("IF NEW.id = 99 THEN NEW.price = (SELECT max(n) FROM first); END IF"), dbname="live")
    assert "would change 1 row of public.orders" in refusal(node)
    said = success(node, "--no-triggers")
    assert "copied 60 rows. The table now has 99 of its 100 earlier rows with the same values. Values differ in 1 row" in said
    assert "2 found with the same contents" in said and "orders: copied 0 rows" in success(node)


def test_any_obstacle_leaves_all_tables_unchanged(node):
    assert "earlier has no table ordres" in refusal(node, "--table=ordres")
    assert "there is no database nowhere" in refusal(node, "--from=nowhere")
    assert "needs --from" in refusal(node, "--from=live")
    node.sql(TRIGGER.format("IF NEW.id = 99 THEN RETURN NULL; END IF"), dbname="live")
    assert "only 59 of 60 rows" in refusal(node)
    node.sql("ALTER TABLE orders ADD CONSTRAINT small CHECK (id < 50)", dbname="live")
    assert 'violates check constraint "small"' in refusal(node)
    node.sql("DROP TABLE orders", dbname="live")
    assert "the table public.orders is only in earlier" in refusal(node)


def test_second_run_at_the_same_time_doubles_no_row(node):
    """The first run stands for one that was killed while its commit waits for a standby. The table `first` has no key."""
    node.sql("TRUNCATE orders", dbname="earlier")
    node.sql("CREATE FUNCTION f() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN PERFORM pg_sleep(6); RETURN NEW; END$$; "
             "CREATE TRIGGER f BEFORE INSERT ON first FOR EACH ROW EXECUTE FUNCTION f()", dbname="live")
    with ThreadPoolExecutor(1) as thread:
        first = thread.submit(success, node)
        wait_until("it inserts", lambda: node.sql("SELECT 1 FROM pg_stat_activity WHERE wait_event = 'PgSleep'"), step=0.1)
        second = copy_back(node)
        first.result()
    assert node.sql("SELECT count(*) FROM first", dbname="live") == 1
    assert second.returncode == 0 or "another copy-back into live has not ended" in second.stderr

"""The functions, triggers and checks of a database neither block nor change the rows that come back, and gain no rights by it."""
import pytest

from applications import APP, APP_VARIABLES
from manual.reader import Reader, blocks
from test_dumps import backup, refusal
from test_extract_into import dump
from waiting import wait_until

pytestmark = pytest.mark.xdist_group("code-in-database")
LIVE = {**APP, "dbname": "live"}
AWKWARD = """
CREATE EXTENSION vector; CREATE EXTENSION unaccent;
CREATE TABLE orders AS SELECT generate_series(1, 5) AS id;
CREATE TABLE places (v vector(2));
CREATE TRIGGER moved BEFORE UPDATE ON places FOR EACH ROW WHEN (old.v IS DISTINCT FROM new.v)
  EXECUTE FUNCTION suppress_redundant_updates_trigger();
CREATE FUNCTION bare(text) RETURNS text IMMUTABLE LANGUAGE sql AS 'SELECT unaccent($1)';
CREATE FUNCTION key(text) RETURNS text IMMUTABLE LANGUAGE sql AS 'SELECT lower(public.bare($1))';
CREATE TABLE people (name text, short text GENERATED ALWAYS AS (key(name)) STORED); INSERT INTO people VALUES ('Zoë');
CREATE FUNCTION day_of(timestamptz) RETURNS date IMMUTABLE LANGUAGE sql AS 'SELECT $1::date';
CREATE TABLE days (at timestamptz); CREATE UNIQUE INDEX ON days (day_of(at));
INSERT INTO days VALUES ('2026-01-01 12:00Z'), ('2026-01-01 23:30Z');
CREATE FUNCTION plus(days int) RETURNS int LANGUAGE sql AS 'SELECT days + 1';
CREATE FUNCTION next(int) RETURNS int LANGUAGE sql AS 'SELECT public.plus($1)'; CREATE INDEX ON orders (next(id));
CREATE FUNCTION last(int) RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT max(id) FROM orders';
CREATE TABLE early (n int, last int GENERATED ALWAYS AS (last(n)) STORED); INSERT INTO early VALUES (1)"""
BROKEN = """
CREATE TABLE orders AS SELECT generate_series(1, 5) AS id;
CREATE FUNCTION f(int) RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT $1'; CREATE INDEX failing ON orders (f(id));
CREATE TABLE other (n int, m int GENERATED ALWAYS AS (f(n)) STORED); INSERT INTO other VALUES (4711);
CREATE TABLE parent (n int); CREATE TABLE child (m int GENERATED ALWAYS AS (f(1)) STORED) INHERITS (parent);
CREATE TABLE parts (n int) PARTITION BY LIST (n); CREATE TABLE part PARTITION OF parts DEFAULT; INSERT INTO parts VALUES (42);
CREATE OR REPLACE FUNCTION f(int) RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT $1 / 0'"""
COUNTED = """
CREATE TABLE items (id int PRIMARY KEY); CREATE TABLE counters (id int PRIMARY KEY REFERENCES items ON DELETE CASCADE, n int);
CREATE FUNCTION f() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO counters VALUES (new.id, 0); RETURN NULL; END';
CREATE TRIGGER f AFTER INSERT ON items FOR EACH ROW EXECUTE FUNCTION f();
INSERT INTO items SELECT generate_series(1, 40); UPDATE counters SET n = 1000"""
WHO = """
CREATE FUNCTION after_reset() RETURNS text LANGUAGE plpgsql AS 'BEGIN RESET ROLE; RESET SESSION AUTHORIZATION; RETURN current_user; END';
CREATE FUNCTION who(int) RETURNS text IMMUTABLE LANGUAGE sql AS 'SELECT public.after_reset()';
CREATE TABLE seen (name text); CREATE TABLE t (n int, name text GENERATED ALWAYS AS (who(n)) STORED); INSERT INTO t VALUES (1);
CREATE FUNCTION f() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO seen VALUES (after_reset()); RETURN NULL; END';
CREATE TRIGGER early AFTER INSERT ON t FOR EACH ROW EXECUTE FUNCTION f();
CREATE CONSTRAINT TRIGGER late AFTER INSERT ON t INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION f();
CREATE TABLE ruled () INHERITS (seen); CREATE RULE also AS ON INSERT TO t DO ALSO INSERT INTO ruled VALUES (current_user);
CREATE FUNCTION is_app() RETURNS int IMMUTABLE LANGUAGE sql AS $$SELECT 1 / (user = 'app')::int$$;
CREATE INDEX ON t (n) WHERE n > is_app();
REVOKE INSERT ON t FROM app; ALTER TABLE seen ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY"""
VISITS = """
CREATE FUNCTION day_of(timestamptz) RETURNS text IMMUTABLE LANGUAGE sql AS 'SELECT $1::date::text';
CREATE TABLE visits (id int PRIMARY KEY, at timestamptz, day text GENERATED ALWAYS AS (day_of(at)) STORED);
CREATE INDEX ON visits (day_of(at)); INSERT INTO visits VALUES (1, '2026-01-01 20:30Z');
CREATE TABLE keyless (LIKE visits INCLUDING GENERATED); INSERT INTO keyless SELECT id, at FROM visits, generate_series(1, 2)"""
TENANT = """
CREATE SCHEMA {0}; SET search_path = {0};
CREATE FUNCTION prefix() RETURNS text IMMUTABLE LANGUAGE sql AS $$SELECT '{0}-'$$;
CREATE FUNCTION number(n int) RETURNS text IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN prefix() || n; END';
CREATE TABLE invoices (id int, number text GENERATED ALWAYS AS (number(id)) STORED); INSERT INTO invoices VALUES (1);
CREATE TABLE plain (id int);"""
READS_LATER = """
CREATE TABLE words AS SELECT 1 AS id, 'one' AS word;
CREATE FUNCTION word_of(int) RETURNS text IMMUTABLE LANGUAGE sql AS 'SELECT word FROM public.words WHERE id = $1';
CREATE TABLE counted (id int GENERATED ALWAYS AS IDENTITY, word text GENERATED ALWAYS AS (word_of(id)) STORED);
CREATE TABLE fixed (word text GENERATED ALWAYS AS (word_of(1)) STORED);
CREATE FUNCTION only_word(int) RETURNS text IMMUTABLE LANGUAGE sql AS 'SELECT (SELECT word FROM public.words WHERE id >= $1)';
CREATE TABLE failing (id int, word text GENERATED ALWAYS AS (only_word(id)) STORED);
INSERT INTO counted DEFAULT VALUES; INSERT INTO fixed DEFAULT VALUES; INSERT INTO failing VALUES (1); INSERT INTO words VALUES (2, 'two')"""
# The rows of `agents` are refused only by the new database, as if they came from a repository, whose restore computes nothing.
REFERRED_TO = """
CREATE TABLE rates AS SELECT 1 AS id, 2 AS rate;
CREATE FUNCTION rate_of(n int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS
  'DECLARE one int; BEGIN SELECT rate INTO STRICT one FROM public.rates WHERE id = n; RETURN one; END';
CREATE FUNCTION here(int) RETURNS int IMMUTABLE LANGUAGE sql AS $$SELECT $1 / (current_database() = 'live')::int$$;
CREATE TABLE customers (id int PRIMARY KEY, rate int GENERATED ALWAYS AS (rate_of(id)) STORED); INSERT INTO customers VALUES (1);
CREATE TABLE agents (id int PRIMARY KEY, n int GENERATED ALWAYS AS (here(id)) STORED); INSERT INTO agents VALUES (1);
CREATE TABLE orders (customer int REFERENCES customers, agent int REFERENCES agents); INSERT INTO orders VALUES (1, 1)"""
COPY_BACK = ["copy-back", "--from=earlier", "--to=live"]
EXTRACT = ["extract", "--at=latest", "--database=live"]


@pytest.fixture
def node(share_cluster):
    node, = share_cluster(1, env={**APP_VARIABLES, "POSTGRES_SETTINGS": "timezone=Europe/Berlin"}).nodes
    wait_until("dumps are on", lambda: "dumps" in node.status())
    for name in ("earlier", "live", "whole"):
        node.sql(f"DROP DATABASE IF EXISTS {name} WITH (FORCE)")
    node.sql("CREATE DATABASE live OWNER app")
    return node


def test_objects_that_need_a_search_path_or_a_time_zone_come_back(node):
    node.sql(AWKWARD, **LIVE)
    before = dump(node, "live")
    backup(node, "now")
    backup(node, *EXTRACT, "--into=whole")
    assert dump(node, "whole") == before and node.sql("SELECT last FROM early", dbname="whole") == 5
    node.sql("DROP EXTENSION vector CASCADE", **{**APP, "dbname": "whole"})

    node.sql("DROP TABLE people, places", **LIVE)
    own = {"'2026-12-24 17:59:30.123456'": "latest", "--table orders": "--table people --table places --database live", "appdb": "live"}
    Reader().in_node(node, blocks("tasks/get-rows-back", "After a DROP TABLE", own)[1])
    assert dump(node, "live") == before and node.sql("SELECT short FROM people", **LIVE) == "zoe"
    assert "was loaded" in backup(node, "check", "--restore")


def test_object_that_cannot_be_loaded_is_named_and_blocks_no_other(node):
    node.sql(BROKEN, **LIVE)
    backup(node, "now")
    assert "INDEX public failing" in node.exec("fluxpgctl", "backup", *EXTRACT, "--table=orders", "--into=earlier").stderr
    assert "TABLE DATA public other" in refusal(node, *EXTRACT, "--into=whole")
    assert [node.sql("SELECT count(*) FROM orders", dbname=name) for name in ("earlier", "whole")] == [5, 5]
    assert "public.child" in refusal(node, *EXTRACT, "--table=parent") and "\n42\n" in backup(node, *EXTRACT, "--table=parts")
    as_it_is = node.ctl("backup", *EXTRACT, "--table=other")
    assert as_it_is.returncode == 1 and "\n4711\n" in as_it_is.stdout
    assert "INDEX public failing" in refusal(node, "check", "--restore")
    wait_until("status tells it", lambda: "cannot be loaded" in str(node.status()["conditions"]))


def test_rows_come_back_as_they_were_or_not_at_all(node):
    node.sql(COUNTED, **LIVE)
    node.sql("CREATE DATABASE earlier TEMPLATE live")
    node.sql("DELETE FROM items WHERE id > 10", **LIVE)
    both = [*COPY_BACK, "--table=items", "--table=counters"]
    assert "--no-triggers" in refusal(node, *both)
    assert "violates foreign key" in refusal(node, *COPY_BACK, "--table=counters", "--no-triggers")
    assert node.sql("SELECT count(*) FROM items", **LIVE) == 10
    backup(node, *both, "--no-triggers")
    assert dump(node, "live") == dump(node, "earlier")

    node.sql("DELETE FROM items WHERE id > 10; CREATE OR REPLACE FUNCTION f() RETURNS trigger LANGUAGE plpgsql AS "
             "'BEGIN UPDATE counters SET n = n + 1 WHERE id = 1; RETURN NULL; EXCEPTION WHEN others THEN END'", **LIVE)
    assert "would change 1 row of public.counters" in refusal(node, *both)
    node.sql("UPDATE counters SET n = n - 30 WHERE id = 1", **LIVE)
    backup(node, *both)
    assert node.sql("SELECT sum(n) FROM counters", **LIVE) == 40000


def test_code_runs_as_its_owner(node):
    node.sql(WHO, **LIVE)
    backup(node, "now")
    backup(node, *EXTRACT, "--into=earlier")
    assert node.sql("SELECT name FROM t", **{**APP, "dbname": "earlier"}) == "app"
    node.sql("DELETE FROM t", **LIVE)
    assert "Triggers have also written to: public.ruled, public.seen." in backup(node, *COPY_BACK, "--table=t")
    assert node.rows("TABLE seen", dbname="live") == [("app",)] * 3


def test_check_gets_no_rights_of_a_superuser(node):
    node.sql("CREATE DOMAIN d AS int; CREATE TABLE t AS SELECT 1::d AS n", **LIVE)
    node.sql("CREATE DATABASE earlier TEMPLATE live")
    node.sql("ALTER DOMAIN d ADD CHECK (pg_read_file('PG_VERSION') > '') NOT VALID", **LIVE)
    assert "would call pg_read_file()" in refusal(node, *COPY_BACK, "--table=t")


def test_generated_columns_come_back_as_they_were_or_not_at_all(node):
    node.sql("ALTER ROLE app IN DATABASE live SET timezone = 'Asia/Tokyo'; ALTER DATABASE live SET datestyle = 'SQL, DMY'")
    node.sql("SET datestyle = 'SQL, DMY';" + VISITS, **LIVE)  # psycopg2 sets ISO when it connects
    node.sql("CREATE DATABASE earlier TEMPLATE live")
    lose = "DELETE FROM visits; DELETE FROM keyless WHERE ctid = (SELECT min(ctid) FROM keyless)"
    node.sql(lose, **LIVE)
    backup(node, *COPY_BACK, "--table=visits", "--table=keyless")
    assert node.rows("SELECT day FROM visits UNION ALL SELECT day FROM keyless", **LIVE) == [("02/01/2026",)] * 3
    assert node.sql("SET enable_seqscan = off; SELECT count(*) FROM visits WHERE day_of(at) = '02/01/2026'", **LIVE) == 1

    node.sql(f"{lose}; ALTER ROLE app IN DATABASE live RESET timezone", **LIVE)
    for table in ("visits", "keyless"):
        assert f"public.{table}.day would get another value in 1 row" in refusal(node, *COPY_BACK, f"--table={table}")
    assert node.rows("SELECT day FROM visits UNION ALL SELECT day FROM keyless", **LIVE) == [("02/01/2026",)]


def test_dropped_table_comes_back_with_the_functions_of_its_own_schema(node):
    node.sql(TENANT.format("acme") + TENANT.format("zeta"), **LIVE)
    backup(node, "now")
    node.sql("DROP TABLE acme.plain, zeta.invoices", **LIVE)
    tables = "--table acme.plain --table zeta.invoices --database live"
    own = {"'2026-12-24 17:59:30.123456'": "latest", "--table orders": tables, "appdb": "live"}
    Reader().in_node(node, blocks("tasks/get-rows-back", "After a DROP TABLE", own)[1])
    assert node.sql("SELECT number FROM zeta.invoices", **LIVE) == "zeta-1"
    assert "extract these tables separately" in refusal(node, *EXTRACT, "--table=acme.invoices", "--table=zeta.invoices")


def test_generated_column_that_reads_a_later_table_is_computed_or_named(node):
    node.sql(READS_LATER, **LIVE)
    backup(node, "now")
    assert "generated column public.failing.word" in refusal(node, *EXTRACT, "--table=counted", "--table=fixed", "--table=failing",
                                                             "--into=earlier")
    assert node.rows("SELECT counted.word, fixed.word FROM counted, fixed", dbname="earlier") == [("one", "one")]
    assert node.sql("SELECT count(*) FROM pg_trigger", dbname="earlier") == 0


def test_rows_of_a_table_that_was_not_asked_for_block_no_others(node):
    node.sql(REFERRED_TO, **LIVE)
    backup(node, "now")
    said = node.exec("fluxpgctl", "backup", *EXTRACT, "--table=orders", "--into=earlier").stderr
    assert "TABLE DATA public agents (division by zero)" in said and "customers" not in said
    assert node.rows("SELECT agent, rate FROM orders, customers", dbname="earlier") == [(1, 2)]
    assert "whole was not made" in refusal(node, *EXTRACT, "--table=agents", "--into=whole")


def test_partition_that_is_named_beside_its_table_is_copied_once(node):
    node.sql("CREATE TABLE parts (n int PRIMARY KEY) PARTITION BY RANGE (n); CREATE TABLE part PARTITION OF parts DEFAULT; "
             "CREATE TABLE notes (n int REFERENCES part); INSERT INTO parts VALUES (1), (2); INSERT INTO notes VALUES (2)", **LIVE)
    node.sql("CREATE DATABASE earlier TEMPLATE live")
    node.sql("DELETE FROM notes; DELETE FROM parts WHERE n = 2", **LIVE)
    assert "public.parts: copied 1 row" in backup(node, *COPY_BACK, "--table=notes", "--table=part", "--table=parts")
    assert dump(node, "live") == dump(node, "earlier")


def test_database_with_a_default_tablespace_is_loaded(node):
    node.exec("install", "-d", "-o", "postgres", "-m", "700", "/var/lib/postgresql/fast")
    node.sql("""CREATE TABLESPACE "Fast one" LOCATION '/var/lib/postgresql/fast'""")
    node.sql('ALTER DATABASE live SET TABLESPACE "Fast one"')
    node.sql("CREATE TABLE orders AS SELECT 1 AS id", **LIVE)
    backup(node, "now")
    node.sql("DROP DATABASE live WITH (FORCE)")
    node.sql('DROP TABLESPACE "Fast one"')
    backup(node, *EXTRACT, "--table=orders", "--into=earlier")
    assert node.sql("TABLE orders", dbname="earlier") == 1


def test_restore_test_records_a_database_that_does_not_load_and_goes_on(node):
    for name in ("earlier", "whole"):
        node.sql(f"CREATE DATABASE {name}")
        node.sql("INSERT INTO pg_db_role_setting SELECT oid, 0, '{no_such_setting=1}' FROM pg_database WHERE datname = " + f"'{name}'")
    backup(node, "now")
    said = refusal(node, "check", "--restore")
    assert "In earlier: the dump cannot be loaded" in said and "In whole: the dump cannot be loaded" in said
    wait_until("status tells it", lambda: "no_such_setting" in str(node.status()["conditions"]))

"""An upgrade changes no answer and no owner, and keeps the way back."""
import json

import psycopg2
import pytest

from applications import APP, APP_VARIABLES, make_table
from manual.reader import Reader, blocks
from upgrading import upgrade
from waiting import run, wait_until

PROVIDERS = {"libc_c": "LOCALE 'C'", "libc_utf8": "LOCALE 'C.UTF-8'", "libc_en": "LOCALE 'en_US.UTF-8'",
             "icu": "LOCALE_PROVIDER icu ICU_LOCALE 'tr'", "builtin": "LOCALE_PROVIDER builtin BUILTIN_LOCALE 'C.UTF-8'"}
WORDS = ("Österreich österreich STRASSE Straße İstanbul ISPARTA ısparta ΟΔΟΣ οδος Москва МОСКВА 東京 שלום ǅemal "
         "Ᲊᲊ ꟋꟜ Häuser Aerzte running Plain plain").split()
# How the text `w` becomes a value of each type.
VALUES = {"text": "w", "character": "w::bpchar", "character varying": "w::varchar", "name": "w::name", "citext": "w::citext",
          "ltree": "w::ltree", "ltree[]": "ARRAY[w::ltree]", "tsvector": "to_tsvector('german', w)", "tsquery": "to_tsquery('german', w)",
          "hstore": "hstore(w, w)", "jsonb": "jsonb_build_object(w, w)", "anyarray": "ARRAY[w::citext]"}
OPERANDS = {**VALUES, "lquery": "(w || '@')::lquery", "ltxtquery": "w::ltxtquery", "text[]": "ARRAY[w]"}
WITH_CLASSES = """SELECT DISTINCT split_part(file, '--', 1) FROM pg_config, pg_ls_dir(setting || '/extension') file
WHERE name = 'SHAREDIR' AND file ~ 'sql$' AND pg_read_file(setting || '/extension/' || file) ~ 'CREATE OPERATOR CLASS'"""
CLASSES = """SELECT c.oid, amname, opcname, opcintype::regtype::text, ARRAY(
  SELECT ARRAY[oprname::text, oprright::regtype::text] FROM pg_amop JOIN pg_operator o ON o.oid = amopopr
  WHERE amopfamily = opcfamily AND amoplefttype = opcintype AND amoppurpose = 's')
FROM pg_opclass c JOIN pg_am a ON a.oid = opcmethod WHERE opcintype::regtype::text = ANY (%s)"""
OF_APPLICATION = """
CREATE EXTENSION IF NOT EXISTS vector; CREATE UNLOGGED TABLE cache AS SELECT 1;
CREATE TABLE codes AS SELECT 'a' AS code;
CREATE FUNCTION is_code(text) RETURNS bool LANGUAGE sql AS 'SELECT EXISTS (SELECT FROM codes WHERE code = $1)';
CREATE DOMAIN code AS text CHECK (is_code(VALUE));
CREATE TABLE uses AS SELECT n, 'a'::code AS code, '[1]'::vector(1) AS v FROM generate_series(1, 9) n; ANALYZE uses;
CREATE INDEX stays ON uses (n, lower(code)) WHERE n > 0; CREATE INDEX stays_too ON uses USING hnsw (v vector_l2_ops);
CREATE FUNCTION f(int) RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT $1'; CREATE INDEX rebuilt ON uses (f(n));
CREATE OR REPLACE FUNCTION f(int) RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT $1 FROM codes WHERE 1 / (user = ''app'')::int = 1';
SET datestyle = 'ISO, DMY'; ALTER ROLE app SET datestyle = 'ISO, DMY';
CREATE FUNCTION day_of(text) RETURNS date IMMUTABLE LANGUAGE sql AS 'SELECT $1::date';
CREATE TABLE days AS SELECT '01/02/2020' AS typed; CREATE UNIQUE INDEX ON days (day_of(typed));
ALTER DATABASE appdb SET default_transaction_isolation = serializable"""
FILES = "SELECT relname, relfilenode FROM pg_class WHERE relname IN ('stays', 'stays_too', 'rebuilt')"
TENANTS = "".join(f"""
CREATE SCHEMA {tenant}; SET search_path = {tenant};
CREATE FUNCTION prefix() RETURNS text IMMUTABLE LANGUAGE sql AS $$SELECT '{tenant}-'$$;
CREATE FUNCTION number(n int) RETURNS text IMMUTABLE LANGUAGE plpgsql AS $$BEGIN RETURN prefix() || n; END$$;
CREATE TABLE orders (id int); CREATE INDEX ON orders (number(id)); INSERT INTO orders VALUES (7);""" for tenant in ("acme", "zeta"))
# This function is no tenant's, so it finds the `base` on the application's path.
LIBRARY = """
CREATE SCHEMA util; CREATE FUNCTION util.base() RETURNS int IMMUTABLE RETURN 1; CREATE FUNCTION base() RETURNS int IMMUTABLE RETURN 2;
CREATE FUNCTION util.plus(int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN $1 + base(); END';
CREATE TABLE sums (n int); CREATE INDEX ON sums (util.plus(n)); INSERT INTO sums VALUES (0)"""
# Neither writer owns the database. The role `clerk` writes only through the parent of a partition, and with a search path of its own.
WRITERS = """
CREATE ROLE clerk LOGIN; ALTER ROLE clerk SET timezone = 'Asia/Tokyo'; ALTER ROLE clerk SET search_path = late, public;
ALTER ROLE app IN DATABASE other SET timezone = 'Europe/Berlin'; SET timezone = 'Europe/Berlin';
CREATE FUNCTION day_of(timestamptz) RETURNS date IMMUTABLE LANGUAGE sql AS 'SELECT $1::date';
CREATE FUNCTION is_new(timestamptz) RETURNS bool IMMUTABLE LANGUAGE plpgsql AS $$BEGIN RETURN $1 >= '2026-01-02'; END$$;
CREATE FUNCTION same(timestamptz) RETURNS timestamptz IMMUTABLE LANGUAGE sql AS 'SELECT $1';
CREATE TABLE visits AS SELECT timestamptz '2026-01-01 23:30Z' AS at; CREATE INDEX ON visits (day_of(at)); GRANT ALL ON visits TO app;
CREATE TABLE shared AS SELECT timestamptz '2026-01-01 20:00Z' AS at; GRANT ALL ON shared TO app, clerk;
CREATE INDEX agreed ON shared (same(at)); CREATE INDEX disputed ON shared (at) WHERE is_new(at);
CREATE SCHEMA early; CREATE FUNCTION early.shift() RETURNS int IMMUTABLE RETURN 1;
CREATE SCHEMA late; CREATE FUNCTION late.shift() RETURNS int IMMUTABLE RETURN 2; SET search_path = late, public;
CREATE FUNCTION public.shifted(int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN $1 + shift(); END';
CREATE TABLE public.hours (n int) PARTITION BY LIST (n); CREATE TABLE public.all_hours PARTITION OF hours DEFAULT;
CREATE INDEX ON hours (shifted(n)); INSERT INTO hours VALUES (0); GRANT INSERT ON hours TO clerk;
CREATE TABLE public.alerts (query tsquery, many tsvector[], w text, small text GENERATED ALWAYS AS (lower(w)) STORED,
                            n int, twice int GENERATED ALWAYS AS (2 * n) STORED)"""
# A rebuild needs no privilege for `direct`, whose function is stored by its number, and it ignores row security.
PRIVILEGES = """
CREATE ROLE keeper; CREATE SCHEMA extensions; CREATE EXTENSION unaccent SCHEMA extensions; GRANT USAGE ON SCHEMA extensions TO app;
CREATE FUNCTION bare(text) RETURNS text IMMUTABLE LANGUAGE plpgsql AS $$BEGIN RETURN extensions.unaccent('extensions.unaccent', $1); END$$;
CREATE SCHEMA closed; CREATE FUNCTION closed.same(text) RETURNS text IMMUTABLE LANGUAGE plpgsql
  AS $$BEGIN ASSERT user = 'keeper'; RETURN $1; END$$;
CREATE TABLE people AS SELECT 'Zoë' AS name; CREATE INDEX short ON people (bare(name));
ALTER TABLE people OWNER TO keeper, ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
CREATE INDEX direct ON people (closed.same(name))"""
STORED = """
CREATE TABLE names (name text, short text GENERATED ALWAYS AS (bare(name)) STORED); INSERT INTO names VALUES ('Zoë');
CREATE TABLE points AS SELECT '[1,-1]'::vector(2) AS v;
CREATE INDEX stays ON points USING hnsw ((binary_quantize(v)::bit(2)) bit_hamming_ops);
CREATE FUNCTION same(vector) RETURNS vector IMMUTABLE RETURN $1;
CREATE INDEX rebuilt ON points USING hnsw ((same(v)::vector(2)) vector_l2_ops)"""


def make_indexes(session):
    """One table for each operator class, large enough for inner pages. Returns a query for each of its operators."""
    for extension, in session.rows(WITH_CLASSES):
        session.sql(f'CREATE EXTENSION "{extension}" CASCADE')
    session.sql("CREATE TABLE words AS SELECT unnest(%s) w", [WORDS])
    queries = []
    for oid, method, name, kind, operators in session.rows(CLASSES, [list(VALUES)]):
        words = "words WHERE pg_input_is_valid(w, 'ltree')" if "ltree" in kind else "words"
        session.sql(f"CREATE TABLE w{oid} AS SELECT w FROM {words}; CREATE TABLE t{oid} AS SELECT {VALUES[kind]} AS v FROM "
                    f"(SELECT concat(w, nullif(n, 0)) AS w FROM w{oid}, generate_series(0, 39) n) many; "
                    f"CREATE INDEX ON t{oid} USING {method} (v {name})")
        queries += [f"SELECT (SELECT count(*) FROM t{oid} WHERE v {operator} {OPERANDS[right]}) FROM w{oid} -- {name}"
                    for operator, right in operators if right in OPERANDS]
    session.sql("CREATE TABLE texts AS TABLE words")
    for expression in ("lower(w)", "upper(w)", "initcap(w)", "to_tsvector('german', w)", "regexp_replace(w, '\\w', '')"):
        session.sql(f"CREATE INDEX ON texts ({expression})")
        queries.append(f"SELECT (SELECT count(*) FROM texts WHERE {expression} = x) FROM (SELECT {expression} FROM words) found (x)")
    return queries


def differing(session, queries):
    def answer(query, with_index):
        try:
            return session.rows(f"SET jit = off; SET enable_seqscan = {not with_index}; SET enable_indexscan = {with_index}; "
                                f"SET enable_bitmapscan = {with_index}; {query}")
        except psycopg2.ProgrammingError as error:
            return error.pgcode

    answers = {query: (answer(query, True), answer(query, False)) for query in queries}
    assert sum(isinstance(indexed, list) for indexed, _ in answers.values()) > 0.9 * len(queries) > 100
    return {query for query, (indexed, scanned) in answers.items() if indexed != scanned}


def test_each_index_on_text_gives_the_rows_of_a_scan(make_cluster, both_majors):
    cluster = make_cluster(1, image=both_majors)
    node = cluster.wait_healthy()
    queries = {}
    for name, locale in PROVIDERS.items():
        node.sql(f"CREATE DATABASE {name} TEMPLATE template0 ENCODING 'UTF8' {locale}")
        with node.connect(dbname=name) as session:
            queries[name] = make_indexes(session)
    upgrade(cluster)
    for name in PROVIDERS:
        with node.connect(dbname=name) as session:
            wrong = differing(session, queries[name])
            # With regular expressions, pg_trgm differs from a scan for some of these words even with a new index.
            if wrong:
                session.sql("REINDEX SCHEMA public")
                print(name, "differ with new indexes:", own_faults := differing(session, queries[name]))
                assert wrong <= own_faults and all("_trgm_ops" in query for query in wrong)


def test_code_and_owners_outlast_it_and_check_names_the_losses(make_cluster, both_majors):
    cluster = make_cluster(2, image=both_majors, env=APP_VARIABLES)
    make_table(cluster)
    node = cluster.primary()
    node.sql(OF_APPLICATION, **APP)
    node.sql("SELECT pg_replication_origin_create('feed')")
    files = set(node.rows(FILES, **APP))
    verdict = json.loads(cluster.standbys()[0].exec("fluxpgctl", "upgrade", "check", "--json").stdout)
    assert [loss.split()[-1] for loss in verdict["losses"]] == ["public.cache", "feed"] and "public.rebuilt" in str(verdict["pause"])
    node = upgrade(cluster)
    assert [name for name, _ in files - set(node.rows(FILES, **APP))] == ["rebuilt"]
    assert node.sql("SELECT count(*) FROM pg_stats WHERE tablename = 'uses'", **APP) == 3
    assert node.sql("SELECT proconfig FROM pg_proc WHERE proname = 'f'", **APP) is None
    assert node.sql("SET enable_seqscan = off; SELECT count(*) FROM days WHERE day_of(typed) = '2020-02-01'", **APP) == 1
    node.sql("DROP EXTENSION vector CASCADE", **APP)


def test_indexes_are_rebuilt_with_the_settings_of_writers_and_the_rights_of_owners(make_cluster, both_majors):
    def check():
        return json.loads(node.exec("fluxpgctl", "upgrade", "check", "--json", check=False, timeout=200).stdout)

    def by_index(query, database):
        return node.sql(f"SET enable_seqscan = off; {query}", **APP | {"dbname": database})

    cluster = make_cluster(1, image=both_majors, env=APP_VARIABLES)
    node = cluster.wait_healthy()
    node.sql("CREATE DATABASE tenants OWNER app")
    node.sql(TENANTS, **APP | {"dbname": "tenants"})
    node.sql(LIBRARY, **APP | {"dbname": "tenants"})
    node.sql("CREATE DATABASE other TEMPLATE template0 LOCALE_PROVIDER builtin BUILTIN_LOCALE 'C.UTF-8'")
    node.sql(WRITERS, dbname="other")
    node.sql(PRIVILEGES, dbname="appdb")
    node.sql(STORED, **APP)
    files = set(node.rows(FILES, **APP))

    refusal, = check()["refusals"]
    assert all(words in refusal["text"] for words in ('public.short in the database "appdb"', "schema extensions", "GRANT", '"keeper"'))
    node.sql("GRANT USAGE ON SCHEMA extensions TO keeper", dbname="appdb")
    refusal, = check()["refusals"]
    assert all(words in refusal["text"] for words in ("public.disputed", '"other"', "ALTER FUNCTION public.is_new", "TimeZone"))
    node.sql("ALTER FUNCTION is_new SET timezone = 'Asia/Tokyo'", dbname="other")
    verdict = check()
    assert verdict["refusals"] == []
    assert [loss.rpartition(": ")[2] for loss in verdict["losses"]] == [
        "public.names.short", "public.alerts.many, public.alerts.query", "public.alerts.small"]
    assert "HNSW indexes (assuming 0.3 MB/s): public.rebuilt" in str(verdict["pause"])

    node = upgrade(cluster)
    assert [name for name, _ in files - set(node.rows(FILES, **APP))] == ["rebuilt"]
    for tenant in ("acme", "zeta"):
        assert by_index(f"SET search_path = {tenant}; SELECT count(*) FROM orders WHERE number(id) = '{tenant}-7'", "tenants") == 1
    assert by_index("SELECT count(*) FROM sums WHERE util.plus(n) = 2", "tenants") == 1
    assert by_index("SELECT count(*) FROM visits WHERE day_of(at) = '2026-01-02'", "other") == 1
    assert by_index("SELECT count(*) FROM shared WHERE is_new(at)", "other") == 1
    assert node.sql("SET enable_seqscan = off; SET search_path = late, public; SELECT count(*) FROM hours WHERE shifted(n) = 2",
                    dbname="other") == 1
    assert node.sql("SELECT proconfig FROM pg_proc WHERE proname = 'shifted'", dbname="other") is None

    node.sql("CREATE DATABASE back OWNER app")
    reader = Reader()
    for block in blocks("tasks/major-upgrade", "Go back afterwards", {"-d appdb": "-d back"}):
        reader.in_node(node, block, timeout=200)
    assert node.sql("SELECT short FROM names", **APP | {"dbname": "back"}) == "Zoe"
    reader.finish()


@pytest.mark.parametrize("rows, disk", [(235_000, "2000M"), (750_000, "5000M")], ids=["tight", "recommended"])
def test_wrong_update_and_upgrade_are_undone(make_cluster, both_majors, rows, disk):
    """A row takes 2 kB."""
    cluster, reader = make_cluster(1, image=both_majors, env=APP_VARIABLES, disk=disk), Reader()
    make_table(cluster)
    node = cluster.primary()
    total = "SELECT sum(price) FROM orders"
    node.sql("CREATE TABLE orders AS SELECT n AS id, n AS price, repeat('x', 1900) FROM generate_series(1, %s) n; "
             "ALTER TABLE orders ADD PRIMARY KEY (id)", [rows], timeout=600, **APP)
    before = node.sql(total, **APP)
    node.exec("fluxpgctl", "backup", "now")
    node.sql("UPDATE orders SET price = 0", timeout=600, **APP)
    for block in blocks("tasks/get-rows-back", "After an UPDATE", {"'10m ago'": "latest"}):
        reader.in_node(node, block, timeout=900)
    assert node.sql(total, **APP) == before

    node.sql("CHECKPOINT")
    upgrade(cluster)
    wait_until("the dump is still there", lambda: node.status()["dumps"]["copies"] == 1)
    extract, load = blocks("tasks/major-upgrade", "Go back afterwards")
    reader.in_node(node, extract, timeout=900)
    other = make_cluster(1, image=both_majors, env=APP_VARIABLES).wait_healthy()
    run("sh", "-c", f"docker cp {node.container}:/tmp/appdb.sql - | docker cp - {other.container}:/tmp", timeout=900)
    reader.in_node(other, load, timeout=900)
    assert other.sql(total, **APP) == before
    reader.finish()

"""After an import, each role gets the answers and the refusals of the source."""
import psycopg2
import pytest

from sources import APP, AS_APP, source_beside
from stores import wait_for_status
from waiting import run, wait_until

ROLES = ["app", "reader", "owner", "Odd \"one", "quiet"]
SCHEMA = """
BEGIN READ WRITE; SET LOCAL search_path = public;
CREATE ROLE app LOGIN PASSWORD 'password-of-app'; CREATE ROLE reader LOGIN PASSWORD 'reader' IN ROLE "Back Office";
CREATE ROLE owner LOGIN PASSWORD 'owner'; CREATE ROLE "Odd ""one" LOGIN NOINHERIT PASSWORD 'Odd "one' IN ROLE owner;
CREATE ROLE quiet LOGIN PASSWORD 'quiet'; CREATE ROLE rewind; GRANT rewind TO reader; CREATE ROLE outside LOGIN PASSWORD 'outside';
SET password_encryption = md5; CREATE ROLE aged LOGIN PASSWORD 'aged';
REVOKE CONNECT ON DATABASE shop FROM PUBLIC; GRANT CONNECT ON DATABASE shop TO app, reader, owner, "Odd ""one", quiet;
ALTER ROLE app SET search_path = "Books", public; ALTER ROLE quiet SET default_transaction_read_only = on;
ALTER ROLE reader IN DATABASE shop SET my.tenant = '3';
CREATE EXTENSION unaccent;
CREATE FUNCTION plain(text) RETURNS text IMMUTABLE LANGUAGE sql AS 'SELECT unaccent($1)';
CREATE TABLE notes (n int PRIMARY KEY, who name, said text, flat text GENERATED ALWAYS AS (plain(said)) STORED);
CREATE INDEX ON notes (plain(said));
INSERT INTO notes SELECT i, CASE i WHEN 1 THEN 'app' END, 'é' || i FROM generate_series(1, 10) i;
ALTER TABLE notes OWNER TO owner, ENABLE ROW LEVEL SECURITY;
CREATE POLICY own ON notes USING (who = current_user OR n::text = current_setting('my.tenant', true));
GRANT SELECT, UPDATE (said) ON notes TO app; GRANT SELECT (n) ON notes TO reader; GRANT ALL ON notes TO quiet;
CREATE FUNCTION all_notes() RETURNS bigint SECURITY DEFINER LANGUAGE sql AS 'SELECT count(*) FROM public.notes';
ALTER FUNCTION all_notes OWNER TO owner; REVOKE ALL ON FUNCTION all_notes FROM PUBLIC; GRANT EXECUTE ON FUNCTION all_notes TO reader;
ALTER DEFAULT PRIVILEGES FOR ROLE owner GRANT SELECT ON TABLES TO reader;
ALTER DATABASE shop RESET timezone; ALTER DATABASE shop RESET default_transaction_read_only; COMMIT"""
QUESTIONS = ["SELECT array_agg(n ORDER BY n) FROM public.notes", "SELECT min(flat) FROM public.notes", "SELECT public.all_notes()",
             "SELECT count(*) FROM public.customers", "UPDATE public.notes SET said = 'ü' RETURNING n",
             "DELETE FROM public.notes RETURNING 1", "CREATE TABLE public.more ()", 'SELECT count(*) FROM "Books".totals',
             "SET ROLE owner; SELECT count(*) FROM public.notes",
             "SELECT current_schemas(false)::text", "SELECT '2026-07-01 12:00Z'::timestamptz::text || '1 day'::interval",
             "SELECT rolcreatedb FROM pg_roles WHERE rolname = user", "SELECT length(lo_get(min(oid))) FROM pg_largeobject_metadata",
             "SELECT length(pg_read_binary_file('PG_VERSION'))"]


def answers(session):
    found = []
    with session:
        for question in QUESTIONS:
            session.sql("BEGIN")
            try:
                found.append(session.rows(question))
            except psycopg2.Error as error:
                found.append(error.pgcode)
            session.sql("ROLLBACK")
    return found


def import_check(cluster, *arguments):
    return run("docker", "run", "--rm", f"--network={cluster.name}", cluster.image, "fluxpgctl", "import", "check", *arguments, check=False)


def test_each_role_gets_the_same_answers(make_cluster):
    cluster = make_cluster(1, start=False, env={**APP, "POSTGRES_INITDB_ARGS": "--encoding=UTF8"})
    node, = cluster.nodes
    with source_beside(cluster, 1, "-c timezone=Europe/Berlin -c intervalstyle=iso_8601") as source:
        source.sql(SCHEMA)
        checked = import_check(cluster, source.url())
        print(checked.stdout)
        assert checked.returncode == 0 and "Nothing prevents an import" in checked.stdout and "wal_level=logical" in checked.stdout
        node.env["IMPORT_FROM"] = source.url()
        node.start()
        wait_until("the application logs in", lambda: node.sql("SELECT true", **AS_APP))
        for role in ROLES:
            password = AS_APP["password"] if role == "app" else role
            ours = answers(node.connect(dbname="appdb", user=role, password=password))
            assert ours == answers(source.connect(user=role, password=password)), role
            assert role != "app" or ours[0] == [([1],)]
    with pytest.raises(psycopg2.OperationalError, match="permission denied for database"):
        node.connect(dbname="appdb", user="outside", password="outside")
    for zone in ("US/Eastern", "Asia/Calcutta", "Europe/Kiev"):
        node.sql(f"SET timezone = '{zone}'")
    wait_for_status(node, "Read `fluxpgctl import report`")
    report = node.ctl("import", "report").stdout
    print(report)
    assert all(words in report for words in ("aged cannot log in", "source_rewind", "public.plain(text)", "timezone is now"))
    assert "[import-report]" in wait_for_status(node, "HEALTHY")  # the node's first checks end after the first login


def test_source_without_a_superuser_gives_none(make_cluster):
    """As at a managed service: `postgres` is an ordinary role, and the database sorts by a language."""
    cluster = make_cluster(1, start=False, env={**APP, "POSTGRES_INITDB_ARGS": "-E UTF8"})
    node, = cluster.nodes
    with source_beside(cluster, 0) as source:
        source.sql("CREATE ROLE root SUPERUSER; CREATE ROLE keeper LOGIN PASSWORD 'keeper'", database="postgres")
        source.sql("CREATE DATABASE managed OWNER keeper TEMPLATE template0 LOCALE_PROVIDER icu ICU_LOCALE 'en-US'", database="postgres")
        source.sql("SET SESSION AUTHORIZATION root; ALTER ROLE postgres RENAME TO provider; CREATE ROLE postgres ROLE keeper; "
                   "CREATE SCHEMA keeper AUTHORIZATION keeper; CREATE TABLE keeper.t AS SELECT 1 n; ALTER TABLE keeper.t OWNER TO keeper; "
                   "CREATE FUNCTION public.is_super() RETURNS bool SECURITY DEFINER LANGUAGE sql "
                   "AS 'SELECT rolsuper FROM pg_roles WHERE rolname = current_user'; ALTER FUNCTION public.is_super OWNER TO postgres",
                   database="managed")
        node.env["IMPORT_FROM"] = source.url("keeper", "managed").replace("//postgres", "//keeper")
        node.start()
        wait_until("the application logs in", lambda: node.sql("SELECT true", **AS_APP))
        report = node.exec("fluxpgctl", "import", "report").stdout
    assert node.rows("SELECT 'a' < 'B', is_super(), pg_has_role('postgres', 'MEMBER'), n FROM t", **AS_APP) == [(True, False, False, 1)]
    assert node.sql("SELECT pg_get_userbyid(datdba) FROM pg_database WHERE datname = 'appdb'") == "app"
    print(report)
    assert "Equal to the source now" in report
    assert "provider cannot log in" in report and "keeper cannot" not in report and "source_postgres" in report
    assert node.sql("SELECT n FROM t", dbname="appdb", user="keeper", password="keeper") == 1

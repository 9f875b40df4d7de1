"""A database to import, in this machine's own PostgreSQL. On Debian 12 that is version 15."""
import contextlib
import glob
import pathlib
import shutil
import socket
import tempfile

from clients import Session
from waiting import run

BIN = min(pathlib.Path(path).parent for path in glob.glob("/usr/lib/postgresql/*/bin/initdb"))
PASSWORD = "s0urce@pa$$/w:rd#"
APP = {"POSTGRES_DB": "appdb", "POSTGRES_USER": "app", "POSTGRES_PASSWORD": "password-of-app"}
AS_APP = {"dbname": "appdb", "user": "app", "password": "password-of-app"}
ROWS_IN_MEGABYTE = 2850
SHOP = """
CREATE ROLE sales; CREATE ROLE "Back Office";
CREATE EXTENSION pg_trgm;
CREATE SCHEMA "Books" AUTHORIZATION "Back Office";
CREATE TYPE mood AS ENUM ('sad', 'glad');
CREATE TABLE customers (id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY, name text, mood mood, more jsonb);
INSERT INTO customers (name, mood, more) SELECT 'Größe ' || i, 'glad', jsonb_build_object('n', i) FROM generate_series(1, 100) i;
CREATE INDEX ON customers USING gin (name gin_trgm_ops);
ALTER TABLE customers OWNER TO sales, ENABLE ROW LEVEL SECURITY;
CREATE POLICY few ON customers TO "Back Office" USING (id < 5);
GRANT SELECT ON customers TO "Back Office";
CREATE TABLE orders (id bigserial, customer int, note text) PARTITION BY HASH (id);
CREATE TABLE orders_0 PARTITION OF orders FOR VALUES WITH (MODULUS 2, REMAINDER 0);
CREATE TABLE orders_1 PARTITION OF orders FOR VALUES WITH (MODULUS 2, REMAINDER 1);
INSERT INTO orders (customer, note) SELECT 1 + mod(i, 100), repeat(md5(i::text), 9) FROM generate_series(1, %s) i;
ALTER TABLE orders ADD PRIMARY KEY (id), ADD FOREIGN KEY (customer) REFERENCES customers;
CREATE VIEW glad AS SELECT name FROM customers WHERE mood = 'glad';
CREATE MATERIALIZED VIEW "Books".totals AS SELECT customer, count(*) FROM orders GROUP BY 1;
CREATE SEQUENCE "Books".invoice START 4711; SELECT nextval('"Books".invoice');
ALTER DATABASE shop SET search_path = public, "Books";
ALTER DATABASE shop SET timezone = 'Asia/Tokyo';
ALTER DATABASE shop SET default_transaction_read_only = on;
SET ROLE sales; SELECT lo_from_bytea(0, repeat(md5(i::text), 1000)::bytea) FROM generate_series(1, 20) i"""
RELATIONS = "pg_class c JOIN pg_namespace n ON n.oid = relnamespace WHERE nspname !~ '^(pg_|information_schema)'"


def contents(session):
    """A checksum of the rows of each table and view, and the other objects. The same in all versions of PostgreSQL."""
    with session:
        session.sql("SET search_path = pg_catalog")
        tables = session.rows(f"SELECT c.oid::regclass FROM {RELATIONS} AND relkind IN ('r', 'v', 'm')")
        queries = [f"SELECT count(*), sum(hashtextextended(t::text, 0)) FROM {name} t" for name, in tables]
        queries += [f"SELECT nspname, relname, relkind, relispartition FROM {RELATIONS}",
                    "SELECT sequencename, last_value FROM pg_sequences", "SELECT oid, md5(lo_get(oid)) FROM pg_largeobject_metadata",
                    "SELECT conname, pg_get_constraintdef(oid) FROM pg_constraint WHERE connamespace = 'public'::regnamespace "
                    "AND contype <> 'n'",  # only PostgreSQL 18 lists NOT NULL there, so the next query compares it
                    f"SELECT c.oid::regclass, ARRAY(SELECT attname::text FROM pg_attribute WHERE attrelid = c.oid AND attnotnull "
                    f"ORDER BY attnum) FROM {RELATIONS}",
                    "SELECT policyname, roles, qual FROM pg_policies", "SELECT extname FROM pg_extension"]
        return {query: sorted(session.rows(query, timeout=3600)) for query in queries}


class Source:
    def __init__(self, host, port=None):
        """Without a port, it takes a free one of this machine."""
        self.host, self.port = host, port
        if port is None:
            with socket.create_server((host, 0)) as probe:
                self.port = probe.getsockname()[1]

    def url(self, password=PASSWORD, database="shop"):
        return f"postgresql://postgres:{password}@{self.host}:{self.port}/{database}"

    def connect(self, database="shop", user="postgres", password=PASSWORD):
        return Session(host=self.host, port=self.port, user=user, password=password, dbname=database)

    def ours(self):
        """What an import has left here."""
        return self.sql("SELECT ARRAY(SELECT slot_name::text FROM pg_replication_slots UNION ALL SELECT pubname FROM pg_publication)")

    def sql(self, statement, values=None, database="shop"):
        with self.connect(database) as session:
            return session.sql(statement, values, timeout=3600)


@contextlib.contextmanager
def source_beside(cluster, megabytes, options=""):
    """Listens in the cluster's network alone."""
    source = Source(cluster.gateway)
    with tempfile.TemporaryDirectory(dir="/var/tmp") as folder:
        def tool(name, *arguments, **options):
            run("runuser", "-u", "postgres", "--", BIN / name, "-D", f"{folder}/data", *arguments, cwd="/", **options)

        shutil.chown(folder, "postgres")
        pathlib.Path(folder, "password").write_text(PASSWORD)
        tool("initdb", "--no-sync", "--locale=C", "--encoding=UTF8", f"--pwfile={folder}/password")
        pathlib.Path(folder, "data/pg_hba.conf").write_text("host all all samenet scram-sha-256\n")
        try:
            source.control = lambda verb: tool("pg_ctl", verb, "-l", f"{folder}/log", "-t", "20", "-o",
                                               f"-F -h {source.host} -p {source.port} -k {folder} {options}")
            source.control("start")
            source.sql("CREATE DATABASE shop", database="postgres")
            source.sql(SHOP, [megabytes * ROWS_IN_MEGABYTE])
            yield source
        finally:
            tool("pg_ctl", "stop", "-m", "immediate", check=False)

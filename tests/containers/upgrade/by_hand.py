"""Runs the steps of an upgrade as fluxpgd would, on a database with a bit of everything."""
import json
import time

from symptoms import edit_config

DATA = "/var/lib/postgresql/data"
WORK = f"{DATA}/pgsql_tmp.set-aside/pgsql_tmp.upgrade/work"
BEFORE = f"{DATA}/pgsql_tmp.set-aside/pgsql_tmp.before-upgrade"
SPACE = "/var/lib/postgresql/a=space"
ODD = "-it's \"odd\" host=é $(x) %s"
LOGICAL = {"POSTGRES_SETTINGS": "wal_level=logical,max_prepared_transactions=5"}
CONTENT = """
CREATE EXTENSION vector; CREATE EXTENSION pg_trgm; CREATE EXTENSION pg_stat_statements;
CREATE TABLE items TABLESPACE space AS SELECT n, md5(n::text) AS name, ARRAY[n, 1, 2]::vector(3) AS place FROM generate_series(1, 500) n;
CREATE INDEX ON items USING hnsw (place vector_l2_ops);
CREATE INDEX trigrams ON items USING gin (name gin_trgm_ops);
CREATE STATISTICS pairs ON n, name FROM items;
CREATE UNLOGGED TABLE unlogged AS SELECT 1 AS n;
SELECT lo_from_bytea(4711, 'large')"""


def fill(cluster):
    for node in cluster.nodes:
        node.exec("mkdir", SPACE, user="postgres")
    primary = cluster.primary()
    name = '"' + ODD.replace('"', '""') + '"'
    primary.sql(f"CREATE TABLESPACE space LOCATION '{SPACE}'")
    primary.sql(f"CREATE DATABASE {name} TEMPLATE template0 LOCALE_PROVIDER icu ICU_LOCALE 'en'")
    primary.sql(CONTENT, dbname=ODD)
    primary.sql(f"ALTER DATABASE {name} SET default_transaction_read_only = on")
    edit_config(primary, work_mem="7MB")


def command(verb, *arguments):
    return ["env", "-i", "PATH=/usr/local/bin:/usr/bin:/bin", "upgrade-database", "step", verb, DATA, *arguments]


def step(node, verb, *arguments, check=True):
    """Returns its report."""
    began = time.monotonic()
    done = node.exec(*command(verb, *arguments), check=check)
    print(f"{verb} on {node}: {time.monotonic() - began:.1f} s {done.stderr}")
    return json.loads(node.exec("cat", "/run/postgresql/reports/upgrade.json", check=False).stdout or "{}")


def names(node, folder):
    return node.exec("ls", "-A", folder, check=False).stdout.split()


def pids(node, pattern):
    return node.exec("pgrep", "-f", pattern, check=False).stdout.split()

"""Random queries through the pool, from more clients than it has sessions, neither crash nor block anything."""
import concurrent.futures
import itertools
import re
import time

import pytest

from applications import APP, APP_ENVIRONMENT, APP_VARIABLES, LOCAL_READS
from waiting import run

CLIENTS, QUERIES = 10, 300
AS_SMITH = {**APP_ENVIRONMENT, "PGUSER": "smith", "PGPASSWORD": "smith"}
SCHEMA = """
CREATE TABLE t (id serial PRIMARY KEY, note text, at timestamptz, more jsonb, list int[]); CREATE UNLOGGED TABLE u (n numeric, b bytea);
CREATE VIEW v AS SELECT id, note FROM t; INSERT INTO t (note, at) SELECT n::text, now() FROM generate_series(1, 100) n"""


@pytest.mark.alone
@pytest.mark.parametrize("seconds", [150, pytest.param(600, marks=pytest.mark.weekly)])
def test_random_queries_cause_no_crash_and_no_hang(make_cluster, seconds):
    def client(_):
        """Each query has a timeout of one second, so a round that does not end has met a hang."""
        queries = 0
        while time.monotonic() < end:
            done = run("sqlsmith", f"--target=host={node.address} port=6432", f"--seed={next(seeds)}", f"--max-queries={QUERIES}",
                       "--verbose", env=AS_SMITH, timeout=3 * QUERIES, check=False)
            counts = re.findall(r"queries: (\d+)", done.stderr)
            # One client may end the session of another while that reads the schema.
            assert counts or "terminating connection" in done.stderr, done.stderr[-2000:]
            queries += int(counts[-1]) if counts else 0
        return queries

    cluster = make_cluster(env={**APP_VARIABLES, **LOCAL_READS, "POSTGRES_SETTINGS": "max_connections=39,fsync=off"})
    primary, node = cluster.wait_healthy(), cluster.standbys()[0]
    primary.sql("CREATE ROLE smith LOGIN PASSWORD 'smith'")
    primary.sql(f"GRANT CREATE ON SCHEMA public TO smith; SET ROLE smith; {SCHEMA}", dbname=APP["dbname"])
    seeds, end = itertools.count(1), time.monotonic() + seconds
    with concurrent.futures.ThreadPoolExecutor(CLIENTS) as threads:
        counts = list(threads.map(client, range(CLIENTS)))
    print("queries:", sum(counts))
    assert min(counts) > 0 and cluster.wait_healthy() is primary
    cluster.assert_nothing_has_crashed()

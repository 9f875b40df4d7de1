"""The manual's lock for migrations, with two copies of an application."""
import concurrent.futures

import pytest

from reader import blocks
from sources import APP, AS_APP
from waiting import wait_until

# Stands for `python manage.py migrate`. It waits for the gate, and fails if two copies run at the same time.
MIGRATION = """#!/bin/sh -e
mkdir /tmp/busy
until [ -e /tmp/gate ]; do sleep 0.1; done
psql "$DATABASE_URL" -v ON_ERROR_STOP=1 -c 'CREATE INDEX CONCURRENTLY ON orders (id)'
rmdir /tmp/busy
"""
AT_THE_LOCK = "SELECT count(*) FROM pg_stat_activity WHERE query ~ 'advisory_lock' AND usename = 'app' AND state = 'active'"


@pytest.mark.parametrize("port", [5433, 6432])
def test_two_copies_build_an_index_concurrently(make_cluster, port):
    node = make_cluster(1, env=APP).wait_healthy()
    wait_until("the application has a table", lambda: node.sql("CREATE TABLE orders AS SELECT 1 id; SELECT true", **AS_APP))
    node.exec("sh", "-c", "cat > /usr/local/bin/python; chmod +x /usr/local/bin/python", input=MIGRATION)
    with concurrent.futures.ThreadPoolExecutor() as threads:
        def start_copy(number):
            migrate, = blocks("tasks/connect", "Migrations and scheduled jobs", {"/tmp/migrated": f"/tmp/migrated-{number}"})
            address = f"postgresql://app:{AS_APP['password']}@127.0.0.1:{port}/appdb"
            return threads.submit(node.exec, "env", f"DATABASE_URL={address}", "bash", "-ec", migrate.commands, timeout=90)

        first = start_copy(1)
        wait_until("the first copy migrates", lambda: node.exec("test", "-d", "/tmp/busy"))
        second = start_copy(2)
        wait_until("the second copy waits", lambda: node.sql(AT_THE_LOCK))
        node.exec("touch", "/tmp/gate")
        first.result()
        second.result()
    assert node.sql("SELECT count(*) FROM pg_index WHERE indrelid = 'orders'::regclass AND indisvalid", **AS_APP) == 2

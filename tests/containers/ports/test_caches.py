"""A client never meets what a session has cached for another."""
import pytest

from doors import outcome

pytestmark = pytest.mark.xdist_group("few_sessions")
TENANTS = """DROP SCHEMA IF EXISTS north, south CASCADE; CREATE SCHEMA north; CREATE SCHEMA south;
CREATE TABLE north.orders AS SELECT 100 AS net, 19 AS tax; CREATE TABLE south.orders AS SELECT 7 AS tax, 200 AS net;
GRANT USAGE ON SCHEMA north, south TO PUBLIC; GRANT SELECT ON north.orders, south.orders TO PUBLIC; SET LOCAL check_function_bodies = off;
CREATE OR REPLACE FUNCTION net() RETURNS int LANGUAGE plpgsql AS
  'DECLARE found orders%ROWTYPE; BEGIN SELECT * INTO found FROM orders; RETURN found.net; END'"""
RATE = "CREATE OR REPLACE FUNCTION rate() RETURNS int LANGUAGE sql AS 'SELECT {}';"
# The set-up, the migration, and a statement with its outcome afterwards.
MIGRATIONS = {
    "variable": ("CREATE TABLE prices (price numeric(10, 2)); CREATE FUNCTION exact() RETURNS numeric LANGUAGE plpgsql AS "
                 "'DECLARE price prices.price%TYPE = 1.2345; BEGIN RETURN price; END'",
                 "ALTER TABLE prices ALTER price TYPE numeric(12, 4)", "SELECT exact()", "1.2345"),
    "domain": (RATE.format(5) + "CREATE DOMAIN rated AS int CHECK (VALUE < rate())", RATE.format(3), "SELECT 4::rated", "23514"),
    "index": (RATE.format(5) + "CREATE TABLE indexed (n int); CREATE INDEX ON indexed ((n / rate())); GRANT ALL ON indexed TO PUBLIC",
              RATE.format(0), "INSERT INTO indexed VALUES (1)", "22012")}


@pytest.mark.parametrize("cache", MIGRATIONS)
def test_new_client_follows_a_migration_in_the_same_session(node, log_in, cache):
    set_up, migration, statement, expected = MIGRATIONS[cache]
    node.sql(set_up)
    with log_in() as first:
        assert first.sql(statement) != expected
        process = first.sql("SELECT pg_backend_pid()")
        node.sql(migration)
    second = log_in()
    assert outcome(second.sql, statement) == expected
    assert second.sql("SELECT pg_backend_pid()") == process


def test_clients_with_the_same_state_have_their_own_functions(node, log_in):
    node.sql(TENANTS)
    north, south = log_in(), log_in()
    for _ in range(3):
        assert north.sql("SET LOCAL search_path = north, public; SELECT net()") == "100"
        assert south.sql("SET LOCAL search_path = south, public; SELECT net()") == "200"


def test_new_client_gets_the_first_cursor(node, log_in):
    node.sql("CREATE FUNCTION opens(OUT rows refcursor) LANGUAGE plpgsql AS 'BEGIN OPEN rows FOR SELECT; END'")
    for leaves in (True, False, True):
        client = log_in()
        assert client.sql("SELECT opens()") == "<unnamed portal 1>"
        if leaves:
            client.close()


def test_session_does_not_grow_with_its_clients(node, log_in):
    def memory_after(moves):
        for client in clients * moves:
            client.sql("SET LOCAL search_path = north, public; SELECT net(), rate()")
        return int(clients[0].sql("SELECT memory()"))

    node.sql(f"{TENANTS}; {RATE.format(1)} CREATE FUNCTION memory() RETURNS numeric LANGUAGE sql SECURITY DEFINER AS "
             "'SELECT sum(used_bytes) FROM pg_backend_memory_contexts'")
    clients = [log_in(), log_in()]
    memory_after(1)
    before = memory_after(5)
    assert memory_after(1000) < before + 20000

"""Random clients of two tenants, whose schemas change while they work. It varies what a server caches.

After a migration, a plain server's old connections answer from outdated caches, which no application relies on. So such a client
still calls its functions, and fills the pool's sessions with their caches, but only its other answers are compared.
"""
import collections

from doors import outcome
from random_sessions import PASSWORD, SYNC, Player, answer, parse, query, run
from wire import Wire

TENANTS = ["north", "south"]
SET_UP = f"""
CREATE ROLE player LOGIN PASSWORD '{PASSWORD}'; CREATE SCHEMA north; CREATE SCHEMA south;
CREATE TABLE north.orders (net numeric(10, 2), tax numeric(10, 2), who text);
CREATE TABLE south.orders (tax numeric(10, 3), net numeric(10, 3), who text);
CREATE TABLE north.stock AS SELECT 10 AS n; CREATE TABLE south.stock AS SELECT 20 AS n;
CREATE TABLE stamps (created timestamptz DEFAULT now());
CREATE FUNCTION rate() RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT 5';
CREATE FUNCTION who() RETURNS text IMMUTABLE LANGUAGE plpgsql AS $$ BEGIN RETURN current_setting('app.who', true); END $$;
CREATE FUNCTION north.most() RETURNS int STABLE LANGUAGE sql AS 'SELECT 3';
CREATE FUNCTION south.most() RETURNS int STABLE LANGUAGE sql AS 'SELECT 7';
SET check_function_bodies = off;
CREATE FUNCTION fits(n int) RETURNS bool STABLE LANGUAGE sql AS 'SELECT n < most()';
CREATE DOMAIN rated AS int CHECK (VALUE < rate()); CREATE DOMAIN fitting AS int CHECK (fits(VALUE));
CREATE FUNCTION price(given numeric) RETURNS numeric LANGUAGE plpgsql AS 'DECLARE net orders.net%TYPE = given; BEGIN RETURN net; END';
CREATE FUNCTION best() RETURNS numeric STABLE LANGUAGE plpgsql SECURITY DEFINER AS $$
  DECLARE found orders%ROWTYPE; BEGIN SELECT * INTO found FROM orders ORDER BY net DESC, tax; RETURN found.net; END $$;
CREATE FUNCTION field() RETURNS text LANGUAGE plpgsql AS $$
  DECLARE found record; BEGIN SELECT * INTO found FROM stock; RETURN found.n * rate(); END $$;
CREATE FUNCTION total(OUT sum numeric) LANGUAGE plpgsql AS $$
  DECLARE each record; BEGIN sum = 0; FOR each IN SELECT n FROM stock LOOP sum = sum + each.n; END LOOP; END $$;
CREATE FUNCTION day(given text) RETURNS date IMMUTABLE LANGUAGE plpgsql AS $$
  BEGIN RETURN to_date(given, 'YYYY-MM-DD');
  EXCEPTION WHEN OTHERS THEN BEGIN RETURN to_date(given, 'DD.MM.YYYY'); EXCEPTION WHEN OTHERS THEN RETURN NULL; END; END $$;
CREATE FUNCTION has_process() RETURNS bool IMMUTABLE LANGUAGE plpgsql AS $$
  BEGIN RETURN pg_backend_pid() > 0; EXCEPTION WHEN OTHERS THEN RETURN false; END $$;
CREATE FUNCTION wrapped() RETURNS text LANGUAGE plpgsql AS $$ BEGIN RETURN concat(day('30.01.2020'), has_process(), who()); END $$;
CREATE FUNCTION complete() RETURNS trigger LANGUAGE plpgsql AS $$
  DECLARE tax orders.tax%TYPE = NEW.net / 7; BEGIN NEW.tax = tax; NEW.who = who(); RETURN NEW; END $$;
CREATE FUNCTION signature() RETURNS text LANGUAGE plpgsql AS 'BEGIN RETURN who(); END';
CREATE TRIGGER complete BEFORE INSERT ON north.orders FOR EACH ROW EXECUTE FUNCTION complete();
CREATE TRIGGER complete BEFORE INSERT ON south.orders FOR EACH ROW EXECUTE FUNCTION complete();
GRANT USAGE ON SCHEMA north, south TO PUBLIC; GRANT ALL ON ALL TABLES IN SCHEMA north, south, public TO PUBLIC"""

# With their weights.
CALLS = {"SELECT price(1.23456)": 6, "SELECT best()": 6, "SELECT field()": 4, "SELECT total()": 1, "SELECT 4::rated": 2,
         "SELECT 5::fitting": 2, "SELECT day('30.01.2020')": 3, "SELECT day('2020-01-30')": 1, "SELECT has_process()": 2,
         "SELECT wrapped()": 2, "SELECT signature()": 4}
WRITE = "INSERT INTO orders (net) VALUES (price(98.76543)) RETURNING net::text, tax::text, who"
READS = ["SELECT n::text FROM stock", "SELECT count(*), sum(net), sum(tax) FROM orders",
         "SELECT count(*) FROM stamps WHERE created <= now()"]
STAMP = "INSERT INTO stamps DEFAULT VALUES"
HOLDERS = "SELECT string_agg(pid::text, ' ') FROM pg_locks WHERE relation = '{}'::regclass"


class Tenant(Player):
    """A client of one tenant. Some choose it only within each transaction, and so have the same state as clients of the other."""

    def log_in(self):
        self.close()
        self.path = self.random.choice(TENANTS) + ", public"
        self.chooses_each_time = self.random.random() < 0.4
        login = {} if self.chooses_each_time else {"search_path": self.path}
        self.sessions = [Wire(*place, PASSWORD, user="player", database="postgres", **login) for place in self.places]
        self.in_transaction = self.is_outdated = False
        self.prepared = {}
        self.played = [self.path]

    def messages_for(self, text):
        if self.chooses_each_time:
            return [query(f"SET LOCAL search_path = {self.path}; {text}")]
        if text in self.prepared:
            return [*run(self.prepared[text]), SYNC]
        if self.random.random() < 0.5 or self.is_outdated:
            return [query(text)]
        self.prepared[text] = name = f"s{len(self.prepared)}"
        return [parse(name, text), *run(name), SYNC]

    def say(self, text):
        if not self.play(*self.messages_for(text)) and self.in_transaction:
            self.play(query("ROLLBACK"))

    def call(self):
        text, = self.random.choices(list(CALLS), list(CALLS.values()))
        if not self.is_outdated:
            self.say(text)
        elif not self.in_transaction:
            answer(self.sessions[1], self.messages_for(text))

    def discard(self):
        """As a driver's own pool does between two users."""
        target = self.random.choice(["ALL", "ALL", "PLANS"])
        self.play(query(f"DISCARD {target}"))
        self.play(query(f"SET app.who = u{self.random.randrange(3)}"))
        if target == "ALL":
            self.prepared = {}

    def step(self, may_begin):
        is_between = not self.in_transaction
        choices = {self.call: 40, lambda: self.say(self.random.choice(READS)): 25, lambda: self.say(STAMP): 5,
                   lambda: self.say(WRITE): 6 * (not self.is_outdated), self.log_in: 60 if self.is_outdated and is_between else 2,
                   self.discard: 4 * (is_between and not self.chooses_each_time),
                   lambda: self.play(query("BEGIN")): 12 * (may_begin and is_between),
                   lambda: self.play(query(self.random.choice(["COMMIT", "ROLLBACK"]))): 10 * self.in_transaction}
        self.random.choices(list(choices), list(choices.values()))[0]()


class Application:
    """`owners` are sessions of the superuser: one at the plain server, and then any at the cluster."""

    def __init__(self, places, owners, random, clients):
        self.owners, self.random = owners, random
        self.clients = [Tenant(places, random) for _ in range(clients)]
        self.last_time = 0
        self.seen = collections.Counter()

    def close(self):
        for client in self.clients:
            client.close()

    def any_migration(self):
        """Returns the table that it locks against readers, and its text."""
        tenant, number = self.random.choice(TENANTS), self.random.randrange(1, 9)
        orders, stock = f"{tenant}.orders", f"{tenant}.stock"
        return self.random.choice([
            (orders, f"ALTER TABLE {orders} ALTER {self.random.choice(['net', 'tax'])} TYPE numeric(14, {number})"),
            (orders, f"ALTER TABLE {orders} RENAME net TO x; ALTER TABLE {orders} RENAME tax TO net; ALTER TABLE {orders} RENAME x TO tax"),
            (stock, f"ALTER TABLE {stock} ALTER n TYPE {self.random.choice(['int', 'bigint', 'numeric'])} USING n * 7 % 1009"),
            (stock, f"LOCK {stock}; UPDATE {stock} SET n = {number}"),
            (stock, f"DROP TABLE {stock}; CREATE TABLE {stock} AS SELECT {number} AS n; GRANT ALL ON {stock} TO PUBLIC"),
            (orders, f"TRUNCATE {orders}"), ("stamps", "TRUNCATE stamps"),
            (None, f"CREATE OR REPLACE FUNCTION rate() RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT {number}'"),
            (None, f"CREATE OR REPLACE FUNCTION {tenant}.most() RETURNS int STABLE LANGUAGE sql AS 'SELECT {number}'"),
            (None, f"ANALYZE {orders}; GRANT SELECT ON {stock} TO player; ALTER TABLE {stock} SET (fillfactor = 9{number})")])

    def migrate(self):
        """At the pool it waits for the same transactions as on the plain server, or else exactly those fail."""
        table, text = self.any_migration()
        plain, ours = self.owners[0], self.random.choice(self.owners[1:])
        holders = (table and plain.sql(HOLDERS.format(table)) or "").split()
        readers = [client for client in self.clients if str(client.sessions[0].process_id()) in holders]
        error = outcome(ours.sql, f"SET LOCAL lock_timeout = {20 if readers else 20000}; {text}")
        if error:
            assert readers and error == "55P03", (text, error)
            self.seen["migrations that waited"] += 1
            return
        for reader in readers:
            statement = f"SET LOCAL search_path = {reader.path}; " * reader.chooses_each_time + self.random.choice([STAMP, *READS])
            assert outcome(reader.sessions[1].sql, statement) == "40001", (reader.played[-9:], text, statement)
            reader.play(query("ROLLBACK"))
            self.seen["overtaken transactions"] += 1
        plain.sql(text)
        self.seen["migrations"] += 1
        for client in self.clients:
            client.is_outdated = True

    def read_clock(self, client):
        function = self.random.choice(["statement_timestamp()", "clock_timestamp()"] + ["now()"] * (not client.in_transaction))
        condition = self.random.choice(["true", "true", "pg_backend_pid() > 0"])
        time = int(client.sessions[1].sql(f"SELECT (extract(epoch FROM {function}) * 1e6)::bigint WHERE {condition}"))
        assert time >= self.last_time, f"{function} has gone back by {self.last_time - time} microseconds"
        self.last_time = time

    def play(self, steps):
        client = self.clients[0]
        for _ in range(steps):
            # A client's first statement after a move is never local, so it has several turns in a row.
            if self.random.random() < 0.25:
                client = self.random.choice(self.clients)
            client.step(may_begin=sum(each.in_transaction for each in self.clients) < 3)
            if self.random.random() < 0.1:
                self.read_clock(client)
                self.read_clock(client)
            if self.random.random() < 0.02:
                self.migrate()

"""Random sessions of several clients. Each step is played at two servers, which must give the same answers."""
import struct

from wire import Wire, string

PASSWORD = "player"
SET_UP = f"""
CREATE ROLE "Bob"; CREATE ROLE bob; CREATE ROLE player LOGIN PASSWORD '{PASSWORD}' IN ROLE "Bob", bob;
ALTER ROLE player SET timezone = 'UTC'; ALTER ROLE player SET work_mem = '4MB';
CREATE SCHEMA "Ab"; CREATE SCHEMA "aB";
CREATE TABLE public.t AS SELECT 1 AS n; CREATE TABLE "Ab".t AS SELECT 'upper' AS a; CREATE TABLE "aB".t AS SELECT 2.5 AS b, true AS c;
CREATE TABLE ids (id bigint GENERATED ALWAYS AS IDENTITY, n int CHECK (n > 0)); CREATE SEQUENCE s; CREATE SEQUENCE hidden;
CREATE TABLE tenants AS SELECT unnest(ARRAY['a', 'b', 'A']) AS tenant; ALTER TABLE tenants ENABLE ROW LEVEL SECURITY;
CREATE POLICY own ON tenants USING (tenant = current_setting('app.tenant'));
CREATE FUNCTION choose(name text, value text) RETURNS void LANGUAGE plpgsql AS 'BEGIN PERFORM set_config(name, value, false); END';
CREATE FUNCTION draw() RETURNS bigint LANGUAGE sql SECURITY DEFINER SET app.inside = 1 AS $$ SELECT nextval('public.hidden') $$;
GRANT USAGE ON SCHEMA "Ab", "aB" TO PUBLIC; GRANT ALL ON public.t, "Ab".t, "aB".t, ids, tenants, s, ids_id_seq TO PUBLIC"""
SETTINGS = {"app.tenant": ["a", "b", "A", ""], "App.Note": ["it's \\ \"é\"", "x" * 6000], "role": ["Bob", "bob", "none"],
            "search_path": ['"Ab", public', '"aB"', "", "x;DELETE/**/FROM/**/public.t", "public," * 900 + "a"],
            "timezone": ["Asia/Tokyo", "-3"], "datestyle": ["German", "SQL, DMY"], "application_name": ["one", "One"],
            "client_encoding": ["LATIN1", "UTF8"], "enable_seqscan": ["off"], "work_mem": ["7MB", "lots"], "extra_float_digits": ["-3"],
            "random_page_cost": ["1.23456789"], "default_transaction_read_only": ["on", "off"], "temp_file_limit": ["1"],
            "default_transaction_isolation": ["repeatable read"], "standard_conforming_strings": ["off"], "lock_timeout": ["5min"],
            "plpgsql.print_strict_params": ["on"]}
# The last one is a placeholder until a session loads its library, which an earlier client may have done.
SHOWN = [name for name in SETTINGS if name != "plpgsql.print_strict_params"] + ["app.inside"]
STATEMENTS = ["TABLE t", "SELECT 1, 'a\\\\b'", "SELECT now() - now(), current_user", "TABLE public.tenants", "SHOW work_mem", "",
              "INSERT INTO public.ids (n) VALUES (1) RETURNING id", "SELECT lastval()", "SET app.tenant = b",
              "SELECT length('" + "x" * 9000 + "')"]
QUERIES = [*STATEMENTS, "SELECT " + ", ".join(f"current_setting('{name}', true)" for name in SHOWN),
           "SELECT name, setting, reset_val FROM pg_settings WHERE source ~ 'session|client|user' AND name !~ '^(transaction_|pl)'",
           "SELECT name, statement, parameter_types, result_types, from_sql FROM pg_prepared_statements ORDER BY 1",
           "SELECT nextval('public.s')", "SELECT currval('public.s')", "SELECT currval('public.ids_id_seq')", "SELECT public.draw()",
           "INSERT INTO public.ids (n) VALUES (0)", "SELECT lastval()", "SELECT 1 / 0", "NOTIFY news, 'here'",
           "SELECT count(*) FROM mine", "FETCH held", "SELECT pg_listening_channels()", "SELECT pg_advisory_unlock_all()", "UNLISTEN *",
           "CREATE TEMP TABLE brief ON COMMIT DROP AS SELECT 1; TABLE brief; DROP TABLE brief"]
RARE = ["RESET ALL", "DISCARD SEQUENCES", "DEALLOCATE ALL", "DISCARD ALL", "DISCARD TEMP", "CLOSE ALL", "SELECT setval('public.s', 7)"]
PINNING = ["CREATE TEMP TABLE mine AS SELECT 1", "SELECT pg_try_advisory_lock(7)", "LISTEN news", "SELECT setseed(0.5), random()",
           "DECLARE held CURSOR WITH HOLD FOR SELECT generate_series(1, 99)"]
NAMES = ["a", "b", "B"]
SYNC = (b"S", b"")


def query(text):
    return b"Q", string(text)


def parse(name, text):
    return b"P", string(name) + string(text) + bytes(2)


def run(name):
    return [(b"B", b"\0" + string(name) + bytes(6)), (b"D", b"P\0"), (b"E", bytes(5))]


def literal(text):
    return "$v$" + text + "$v$"


def without_tables(description):
    """The ids of tables differ between the servers."""
    rest, columns = description[2:], []
    while rest:
        name, rest = rest.split(b"\0", 1)
        columns.append((name, rest[6:18]))
        rest = rest[18:]
    return columns


def answer(session, messages):
    """All that the server says. Notifications and parameters may come at any point."""
    session.socket.sendall(b"".join(kind + struct.pack("!I", len(body) + 4) + body for kind, body in messages))
    seen, notified = [], []
    for _ in range(sum(kind in b"QS" for kind, _ in messages)):
        while True:
            kind, body = session.receive()
            if kind == b"A":
                notified.append(body[4:])
            elif kind != b"S":
                seen.append((kind, without_tables(body) if kind == b"T" else str(body) if kind in b"EN" else body))
            if kind == b"Z":
                break
    return seen, notified, session.parameters


class Player:
    def __init__(self, places, random):
        self.places, self.random, self.sessions, self.played = places, random, [], []
        self.log_in()

    def log_in(self):
        self.close()
        login = {name: self.random.choice(SETTINGS[name]) for name in self.random.sample(SHOWN[:-1], self.random.randrange(3))}
        login = {name: value for name, value in login.items() if len(value) < 4000 and (name, value) != ("work_mem", "lots")}
        login.pop("temp_file_limit", None)
        if self.random.random() < 0.3:
            login["options"] = "-c app.tenant=b --work_mem=5MB"
        self.sessions = [Wire(*place, PASSWORD, user="player", database="postgres", **login) for place in self.places]
        self.may_be_pinned = self.in_transaction = self.parsed_badly = False
        self.played = [login]

    def close(self):
        for session in self.sessions:
            try:
                session.sql("ROLLBACK; SELECT pg_advisory_unlock_all()")  # a session ends a moment after its client
            except OSError:
                pass
            session.close()

    def play(self, *messages):
        self.played.append([(kind, body[:70]) for kind, body in messages])
        plain, ours = (answer(session, messages) for session in self.sessions)
        assert ours == plain, "\n".join(map(str, [*self.played[-40:], f"PostgreSQL: {plain}", f"The pool:   {ours}"]))
        self.in_transaction = plain[0][-1][1] != b"I"
        return all(kind != b"E" for kind, _ in plain[0])

    def change_setting(self):
        name = self.random.choice(list(SETTINGS))
        value = literal(self.random.choice(SETTINGS[name]))
        if name == "plpgsql.print_strict_params":
            return self.play(query(f"SET {name} = on"))
        self.play(query(self.random.choice([f"SELECT set_config('{name}', {value}, false)", f"SELECT set_config('{name}', {value}, true)",
                                            f"SELECT public.choose('{name}', {value})", f"SET {name} = {value}", f"RESET {name}"])))

    def use_statement(self):
        name, text = self.random.choice(NAMES), self.random.choice(STATEMENTS)
        self.play(*self.random.choice([
            [parse(name, text), SYNC], [parse(name, text), *run(name), SYNC], [*run(name), SYNC], [*run(name), SYNC, *run(name), SYNC],
            [(b"D", b"S" + string(name)), SYNC], [(b"C", b"S" + string(name)), SYNC], [query(f'DEALLOCATE "{name}"')],
            [query(f'SELECT 1; PREPARE "{name}" AS {text}')], [query(f'EXECUTE "{name}"')], [(b"H", b""), *run(name), SYNC]]))

    def use_unnamed(self):
        """Only its own statement works, or none. After a Parse that has failed, the error may be another."""
        if self.parsed_badly or self.random.random() < 0.5:
            text = f"SELECT {self.random.randrange(1000)}, length('{'x' * self.random.choice([1, 9000])}')"
            self.parsed_badly = not self.play(parse("", text), SYNC)
        elif not self.in_transaction:
            self.play(*run(""), SYNC)

    def copy(self):
        row = self.random.choice([b"1\n", b"no number\n"])
        table = self.random.choice(["public.ids", "public.ids", "nowhere"])
        self.play(query(f"COPY {table} (n) FROM STDIN"), (b"d", row), (b"c", b""), query("SELECT 1"))

    def step(self, may_begin, may_pin):
        def end():
            self.play(query(self.random.choice(["COMMIT", "COMMIT", "ROLLBACK"])))

        def pin():
            self.may_be_pinned = True
            self.play(query(self.random.choice(PINNING)))

        choices = {self.change_setting: 15, self.use_statement: 25, self.use_unnamed: 10, self.copy: 2, self.log_in: 2,
                   lambda: self.play(query(self.random.choice(QUERIES))): 35, lambda: self.play(query(self.random.choice(RARE))): 2,
                   lambda: self.play(query("BEGIN")): 5 * (may_begin and not self.in_transaction), end: 40 * self.in_transaction,
                   pin: 3 * (may_pin or self.may_be_pinned)}
        self.random.choices(list(choices), list(choices.values()))[0]()

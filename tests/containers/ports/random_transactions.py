"""Random transactions that mostly only read, so that they move to the primary at any point, or never."""
import collections
import select

from doors import outcome
from random_sessions import SETTINGS, SYNC, Player, answer, literal, parse, query, run

SET_UP = """CREATE TABLE written (n int); GRANT ALL ON written TO PUBLIC;
CREATE FUNCTION limit_files() RETURNS text LANGUAGE sql SECURITY DEFINER AS $$ SELECT set_config('temp_file_limit', '99999', true) $$;
CREATE FUNCTION inside() RETURNS text LANGUAGE sql SET app.tenant = x AS $$ SELECT set_config('app.tenant', 'b', false) $$;
CREATE FUNCTION opens() RETURNS refcursor LANGUAGE plpgsql AS $$ DECLARE c refcursor = 'c'; BEGIN OPEN c FOR SELECT 1; RETURN c; END $$"""
NAMES = ["app.tenant", "App.Note", "role", "search_path", "timezone", "datestyle", "application_name", "extra_float_digits",
         "default_transaction_read_only", "client_encoding", "lock_timeout"]
SHOWN = [*NAMES, "transaction_read_only", "transaction_isolation", "transaction_deferrable"]
STATE = "SELECT " + ", ".join(f"current_setting('{name}', true)" for name in SHOWN)
BEGINS = ["BEGIN"] * 8 + ["BEGIN READ ONLY", "START TRANSACTION READ WRITE, DEFERRABLE", "BEGIN ISOLATION LEVEL READ UNCOMMITTED",
                          "BEGIN ISOLATION LEVEL REPEATABLE READ"]
LOCAL = [STATE, STATE, "TABLE public.t", "SELECT count(*), sum(n) FROM public.written", "SHOW timezone", "", "SAVEPOINT a", "SAVEPOINT b",
         "SAVEPOINT a", "RESET ALL", "SELECT public.limit_files()", "SELECT public.inside()", "DEALLOCATE ALL", "DISCARD SEQUENCES"]
MAY_MOVE = ["ROLLBACK TO a", "ROLLBACK TO a", "ROLLBACK TO b", "RELEASE a", "RELEASE b", "TABLE public.tenants", "SHOW temp_file_limit",
            "SET TRANSACTION READ ONLY", "SET TRANSACTION READ WRITE", "SET TRANSACTION ISOLATION LEVEL REPEATABLE READ", "DISCARD ALL"]
MOVING = [f"{STATE} WHERE pg_backend_pid() > 0"] * 3 + [
    "INSERT INTO public.written VALUES (1)", "INSERT INTO public.written VALUES (2)", "SELECT 1 / 0", "COMMIT AND CHAIN", "FETCH c",
    "SELECT public.opens()", "SET LOCAL SESSION AUTHORIZATION player", "SELECT nextval('public.s')", "SELECT lastval()",
    "SELECT name, statement FROM pg_prepared_statements ORDER BY 1"]
CURSORS = ["FETCH h", "FETCH 3 h", "FETCH BACKWARD 2 h", "MOVE LAST h", "FETCH ABSOLUTE 0 h", "FETCH ALL h", "FETCH RELATIVE 0 h",
           "CLOSE h", "SELECT name, statement, is_holdable, is_binary, is_scrollable FROM pg_cursors WHERE name = 'h'"]
ENDLESS = "SELECT count(*) FROM (SELECT generate_series(1, 1000000000000)) s"


class Reader(Player):
    """`seen` counts where the statements within transactions have run."""
    seen = collections.Counter()

    def any_change(self):
        name = self.random.choice(NAMES)
        value = literal(self.random.choice(SETTINGS[name]))
        return self.random.choice([f"SET {name} = {value}", f"SET LOCAL {name} = {value}", f"RESET {name}", f"SET LOCAL {name} TO DEFAULT",
                                   f"SELECT set_config('{name}', {value}, true)", f"SELECT public.choose('{name}', {value})"])

    def any_statement(self):
        kinds = [LOCAL, [self.any_change()], MAY_MOVE, MOVING, ["COMMIT", "COMMIT", "ROLLBACK"], BEGINS]
        return self.random.choice(self.random.choices(kinds, [40, 28, 10, 7, 14, 1 if self.in_transaction else 120])[0])

    def talk(self):
        texts = [self.any_statement() for _ in range(self.random.choice([1, 1, 1, 2, 3]))]
        name = self.random.choice(["", "", "", f"s{self.random.randrange(99)}"])
        extended = [each for text in texts for each in ((b"C", b"S%s\0" % name.encode()), parse(name, text), *run(name))]
        is_simple = self.random.random() < 0.5
        if not self.play(*([query(";".join(texts))] if is_simple else [*extended, SYNC])):
            self.play(query(self.random.choice(["ROLLBACK", "COMMIT", "ROLLBACK TO a"])))
        elif not is_simple and self.random.random() < 0.15:
            moves = [(b"c", b"")] * self.random.randrange(2)
            self.play(*moves, (b"D", b"P\0"), (b"E", bytes(5)), SYNC)

    def use_cursor(self):
        if not self.in_transaction:
            kind, rows = self.random.choice(["SCROLL", "SCROLL", "NO SCROLL", "BINARY"]), self.random.choice([0, 1, 5, 5])
            self.play(query(f"DECLARE h {kind} CURSOR WITH HOLD FOR SELECT generate_series(1, {rows}), NULL, repeat('x', 999)"))
        for _ in range(6):
            first = self.random.choice(["", "", "SELECT pg_backend_pid() > 0;", "BEGIN;"])
            self.play(*self.random.choice([[query(first + self.random.choice(CURSORS))]] * 5 + [[(b"D", b"Ph\0"), SYNC]]))
        self.play(query("ROLLBACK; CLOSE ALL"))

    def note_server(self):
        """SHOW takes no snapshot, so it changes nothing."""
        seen, _, _ = answer(self.sessions[1], [query("SHOW fluxpg.server")])
        answer(self.sessions[0], [query("SHOW timezone")])
        self.seen.update(body[6:].decode() for kind, body in seen if kind == b"D")

    def cancel(self):
        """A cancel is repeated, because on a busy machine it can come before its statement."""
        found = []
        for session in self.sessions:
            session.begin(ENDLESS)
            wait = 0.2
            while not select.select([session.socket], [], [], wait)[0]:
                session.cancel()
                wait = 3
            found.append(outcome(session.result))
        assert found[0] == found[1] and found[0] in ("57014", "25P02")
        self.play(query(STATE))

    def step(self):
        self.random.choices([self.talk, self.log_in, self.use_cursor, self.cancel], [100, 3, 4, 0.7])[0]()
        if self.in_transaction:
            self.note_server()

"""Random sequences of protocol messages, legal or not. Each one goes to a plain server and to the pool, which must answer alike."""
import re
import struct

from random_sessions import without_tables
from wire import Refused, Wire, message, string

PASSWORD = "talker"
ROLES = ["talker", "talker2", "talker3"]
SET_UP = "".join(f"CREATE ROLE {role} LOGIN PASSWORD '{PASSWORD}'; ALTER ROLE {role} SET work_mem = '4MB';" for role in ROLES) + """
CREATE TABLE copied (n int CHECK (n > 0)); CREATE TABLE three AS SELECT generate_series(1, 3) n; GRANT ALL ON copied, three TO PUBLIC;
CREATE FUNCTION run(statement text, OUT answer text) LANGUAGE plpgsql AS 'BEGIN EXECUTE statement INTO answer; END'"""
MANY = [f"a{number}" for number in range(30)]  # together they are more than a move takes along
PADDING = f" /* {'x' * 300} */"
PLAIN_STATEMENTS = ["SELECT current_user", "TABLE three", "SELECT $1::int + 1", "SELECT 1 / (n - 2) FROM three", "SHOW work_mem", "",
                    "SET work_mem = '5MB'", "nonsense", "TABLE nowhere", "SELECT 1; SELECT 2", "COPY copied FROM STDIN",
                    "COPY three TO STDOUT", "DO 'BEGIN RAISE NOTICE ''%'', current_user; END'", f"SELECT length('{'x' * 20000}')",
                    "COMMIT", "ROLLBACK", "SAVEPOINT s", "ROLLBACK TO s"]
# A statement that executes another gets a name that none of them uses. In a circle they would crash the plain server.
ABOUT_STATEMENTS = ["EXECUTE {}", "EXECUTE {}", "DEALLOCATE {}", "PREPARE {} AS SELECT 'again'", "EXPLAIN (COSTS off) EXECUTE {}",
                    "SELECT run('EXECUTE {}')", "SELECT name, md5(statement), from_sql FROM pg_prepared_statements ORDER BY 1"]
PORTALS = ["", "", "", "p"]
SYNC, FLUSH, COPY_DONE, COPY_FAIL = message(b"S"), message(b"H"), message(b"c"), message(b"f", string("no more"))
NO_FUNCTION, PI = 4000000000, 1610
LAST_TYPE = 424242


def query(text):
    return message(b"Q", string(text))


def parse(name, text):
    return message(b"P", string(name) + string(text) + bytes(2))


def bind(portal, name, values=()):
    packed = b"".join(struct.pack("!I", len(value)) + value for value in values)
    return message(b"B", string(portal) + string(name) + struct.pack("!HH", 0, len(values)) + packed + bytes(2))


def execute(portal, rows=0):
    return message(b"E", string(portal) + struct.pack("!I", rows))


# It leaves nothing behind, also in a failed transaction, and no other answer is like its own.
MARKER = message(b"P", string("marker") + string("") + struct.pack("!HI", 1, LAST_TYPE)) + message(b"D", b"Smarker\0") \
    + message(b"C", b"Smarker\0") + SYNC
END_OF_MARKER = [(b"1", b""), (b"t", struct.pack("!HI", 1, LAST_TYPE)), (b"n", b""), (b"3", b"")]
# PostgreSQL 18.6 misses the commit if a query comes between an Execute and its Sync, and then fails the next message.
OWN_FAULT = (b"E", "XX000 StartTransactionCommand: unexpected state STARTED")


def text_of(error):
    """A message that breaks off a COPY may have one of the pool's own ahead of it."""
    return re.sub("message type 0x.. during COPY", "message during COPY", str(error))


def read_until(session, is_complete):
    """Returns the answers. The last one is a fatal error if that has ended the session."""
    seen = []
    try:
        while not is_complete(seen):
            kind, body = session.receive()
            if kind != b"S":
                seen.append((kind, without_tables(body) if kind == b"T" else text_of(body) if kind in b"EN" else body))
    except Refused as error:
        seen.append(("ended", error.state))
    return seen


def read_with_marker(session):
    """Returns what comes before the marker's answer."""
    try:
        session.socket.sendall(MARKER)
    except OSError:
        pass
    seen = read_until(session, lambda seen: seen[-5:-1] == END_OF_MARKER or OWN_FAULT in seen)
    return seen[:-5] if seen[-5:-1] == END_OF_MARKER else seen


class Talker:
    faults_of_plain = 0  # steps that were not compared

    def __init__(self, places, random):
        self.places, self.random, self.sessions = places, random, []
        self.log_in()

    def log_in(self):
        self.close()
        role = self.random.choice(ROLES)
        self.sessions = [Wire(*place, PASSWORD, user=role, database="postgres") for place in self.places]
        self.played, self.in_transaction, self.unnamed_is_sure = [role], False, True
        names = self.random.sample(MANY, self.random.choice([2, len(MANY), len(MANY)]))
        self.play(*(parse(name, f"SELECT {self.random.randrange(3)}, '{name}'{PADDING}") for name in names), SYNC)

    def close(self):
        for session in self.sessions:
            session.close()

    def play(self, *messages):
        """The pool gets the marker only after its answers, so that a read can be local."""
        self.played.append([each[:80] for each in messages[-12:]])
        plain, ours = self.sessions
        plain.socket.sendall(b"".join(messages))
        expected = read_with_marker(plain)
        ours.socket.sendall(b"".join(messages))
        if OWN_FAULT in expected:
            Talker.faults_of_plain += 1
            return self.log_in()
        try:
            found = read_until(ours, lambda seen: len(seen) >= len(expected))
            has_ended = bool(expected) and expected[-1][0] == "ended"
            found += [] if has_ended else read_with_marker(ours)
        except TimeoutError:
            found = "no answer"
        assert found == expected, "\n".join(map(str, [*self.played[-8:], f"PostgreSQL: {expected}", f"The pool:   {found}"]))
        if has_ended:
            return self.log_in()
        assert ours.parameters == plain.parameters
        self.in_transaction = expected[-1][1] != b"I"
        # After a move, the pool does not know which unnamed statement an error has left: see docs/reference/ports.md.
        if any(kind == b"E" for kind, _ in expected):
            self.unnamed_is_sure = False

    def any_name(self):
        return self.random.choice(MANY[:8] + ["outer", "nothing"] + [""] * 3 * self.unnamed_is_sure)

    def any_statement(self):
        if self.random.random() < 0.4:
            return self.random.choice(ABOUT_STATEMENTS).format(self.random.choice(MANY[:8]))
        return "DEALLOCATE ALL" if self.random.random() < 0.01 else self.random.choice(PLAIN_STATEMENTS)

    def any_message(self):
        choose, name, portal, text = self.random.choice, self.any_name(), self.random.choice(PORTALS), self.any_statement()
        target = choose([b"S" + string(name), b"P" + string(portal)])
        own_name = choose(["", "outer"]) if "EXECUTE" in text else choose(["", name])
        # In a transaction block, a failed query leaves its unnamed portal behind, and PostgreSQL reads freed memory to execute that.
        old_portal = "p" if self.in_transaction else portal
        whole = choose([
            bind(portal, name) + execute(portal), bind(portal, name) + execute(portal), parse("", text) + bind("", "") + execute(""),
            parse(own_name, text), bind(portal, name, choose([(), (b"1",), (b"x",)])), execute(old_portal, choose([0, 1])),
            message(b"D", target), message(b"C", target), query(text), query(text), SYNC, SYNC, FLUSH,
            message(b"d", choose([b"1\n", b"0\n", b"x" * 9000])), choose([COPY_DONE, COPY_FAIL]),
            message(b"F", struct.pack("!IHHH", choose([PI, NO_FUNCTION]), 0, 0, 0))])
        if whole[:1] in b"QPC":  # it may replace the unnamed statement, or be skipped
            self.unnamed_is_sure = False
        if self.random.random() < 0.02:
            size, = struct.unpack_from("!I", whole, 1)
            return message(whole[:1], whole[5:1 + size][:self.random.randrange(12)])
        return whole

    def talk(self):
        """The end gets the server out of any COPY, and makes it answer."""
        self.play(*(self.any_message() for _ in range(self.random.choice([1, 1, 2, 3, 8]))), COPY_FAIL, SYNC)

    def read(self):
        self.play(*self.random.choice([[bind("", self.random.choice(MANY[8:])), execute(""), SYNC], [query("TABLE three")]]))

    def parse_unnamed(self):
        self.unnamed_is_sure = True
        self.play(parse("", f"SELECT {self.random.randrange(1000)}"), SYNC)

    def cancel(self, is_running):
        """`is_running` waits until the statement has begun at that place."""
        for place, session in zip(self.places, self.sessions):
            session.begin("SELECT pg_sleep(60)")
            is_running(place)
            session.cancel()
        expected, found = (read_with_marker(session) for session in self.sessions)
        assert found == expected and "57014" in str(expected)
        self.in_transaction = expected[-1][1] != b"I"

    def vanish(self):
        """In the middle of a statement, a pipeline, a COPY or a message."""
        last = self.random.choice([query("SELECT pg_sleep(600)"), parse("", "SELECT pg_sleep(600)") + bind("", "") + execute(""),
                                   query("COPY copied FROM STDIN") + message(b"d", b"1"), query("BEGIN; TABLE three") + query("x")[:4]])
        if not self.in_transaction:
            self.sessions[1].socket.sendall(last)
        self.sessions[1].socket.close()
        self.log_in()

    def step(self, may_begin, is_running):
        choices = {self.talk: 60, self.read: 20, self.parse_unnamed: 15, self.vanish: 1, self.log_in: 1,
                   lambda: self.cancel(is_running): 1 * (not self.in_transaction),
                   lambda: self.play(query("BEGIN")): 6 * (may_begin and not self.in_transaction),
                   lambda: self.play(query(self.random.choice(["COMMIT", "ROLLBACK"]))): 30 * self.in_transaction}
        self.random.choices(list(choices), list(choices.values()))[0]()

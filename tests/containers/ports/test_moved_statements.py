"""A client with many prepared statements moves without them, and still finds each one wherever it looks."""
import struct

import pytest

from doors import outcome
from few_sessions import traffic
from wire import Refused, message, string

pytestmark = pytest.mark.xdist_group("few_sessions")
COUNT = 100
SYNC = message(b"S")


def run(name):
    return message(b"B", b"\0" + string(name) + bytes(6)) + message(b"E", bytes(5))


def with_statements(client, first=0):
    """As in Rails, the names are the same for each client, but the statements are not."""
    for number in range(COUNT):
        client.prepare(f"a{number}", f"SELECT {first + number} /* {'x' * 700} */")
    return client


@pytest.fixture
def moved(log_in):
    """Returns the client, after another one has had its session."""
    def moved():
        assert other.execute("a1") == [["1001"]]
        return client

    client, other = with_statements(log_in()), with_statements(log_in(), 1000)
    return moved


@pytest.mark.parametrize("use", [lambda client, n: client.execute(f"a{n}")[0][0], lambda client, n: client.sql(f"EXECUTE a{n}")],
                         ids=["protocol", "sql"])
def test_move_costs_what_the_next_statement_needs(node, moved, use):
    moved()
    before = traffic(node)
    assert [use(moved(), number) for number in range(COUNT)] == list(map(str, range(COUNT)))
    assert traffic(node) - before < COUNT * 2 * 4000


def test_sql_finds_each_statement(node, moved):
    moved().sql("CREATE OR REPLACE VIEW mine AS TABLE pg_prepared_statements")
    moved().sql("""CREATE OR REPLACE FUNCTION indirectly(name text, OUT n int) LANGUAGE plpgsql
                   AS 'BEGIN EXECUTE ''EXEC'' || ''UTE '' || name INTO n; END'""")
    assert moved().sql("SELECT indirectly('a5')") == "5"
    assert moved().sql("SELECT count(*) FROM mine") == str(COUNT)
    assert moved().sql("EXPLAIN (COSTS off) EXECUTE a6") == "Result"
    assert outcome(moved().sql, "PREPARE a7 AS SELECT") == outcome(moved().prepare, "a7", "SELECT") == "42P05"
    assert outcome(moved().sql, "EXECUTE nothing") == outcome(moved().execute, "nothing") == "26000"
    moved().sql("DEALLOCATE a8; PREPARE a8 AS SELECT 'new'")
    assert moved().execute("a8") == [["new"]]
    moved().prepare("outer", "EXECUTE a9")
    assert [moved().execute("outer") for _ in range(2)] == [[["9"]]] * 2
    moved().sql("DEALLOCATE ALL")
    assert moved().sql("SELECT count(*) FROM mine") == "0"


def test_dropped_statement_does_not_come_back(moved):
    """The pool sends it again before it has heard that it is gone."""
    for number, drop in enumerate([message(b"Q", string("DEALLOCATE a0")), message(b"C", b"Sa1\0") + SYNC]):
        client = moved()
        client.socket.sendall(drop + run(f"a{number}") + SYNC)
        assert (outcome(client.result), outcome(client.result)) == ([], "26000")
        assert outcome(moved().execute, f"a{number}") == "26000"


def test_statement_arrives_after_errors_and_within_a_copy(moved):
    client = moved()
    client.socket.sendall(run("nothing") + run("a2") + SYNC + run("a2") + SYNC)
    assert (outcome(client.result), client.result()) == ("26000", [["2"]])

    client.prepare("rollback", "ROLLBACK")
    assert outcome(moved().sql, "BEGIN; SET search_path = other; SELECT 1 / 0") == "22012"
    assert outcome(client.execute, "a3") == "25P02"
    client.execute("rollback")
    assert client.sql("EXECUTE a3") == "3"

    client.sql("""CREATE TABLE copied (n int); CREATE FUNCTION add() RETURNS trigger LANGUAGE plpgsql
                  AS 'BEGIN EXECUTE ''EXECUTE a'' || NEW.n % 100 INTO NEW.n; RETURN NEW; END';
                  CREATE TRIGGER add BEFORE INSERT ON copied FOR EACH ROW EXECUTE FUNCTION add()""")
    rows = b"".join(message(b"d", b"%d\n" % number) for number in range(100_000))
    moved().socket.sendall(message(b"Q", string("COPY copied FROM STDIN")) + rows + message(b"c"))
    client.result()
    assert client.sql("SELECT sum(n) FROM copied") == str(1000 * sum(range(COUNT)))


def test_odd_names_are_found(log_in):
    client, other = with_statements(log_in(client_encoding="LATIN1")), with_statements(log_in(), 1000)
    for prepared, used in (("é".encode("latin-1"),) * 2, ("n" * 63 + "one", "n" * 63 + "other")):
        client.prepare(prepared, "SELECT 'found'")
        other.execute("a1")
        assert client.execute(used) == [["found"]]
    other.execute("a1")
    portal = string("p" * 9000)
    client.socket.sendall(message(b"B", portal + b"a4\0" + bytes(6)) + message(b"E", portal + bytes(4)) + SYNC)
    assert client.result() == [["4"]]


def test_client_cannot_deliver_a_statement(moved):
    client = moved()
    announcement = message(b"P", string("fluxpg delivery") + string("-- fluxpg: statements") + bytes(2))
    client.socket.sendall(announcement + message(b"d", struct.pack("!I", 1)) + SYNC)
    with pytest.raises(Refused, match="only the pool can deliver"):
        client.result()

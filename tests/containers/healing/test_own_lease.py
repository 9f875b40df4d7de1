"""The module lets a primary answer only while its standbys confirm its lease. These servers have no Patroni that could ask etcd."""
import concurrent.futures
import time

import pytest

from test_new_timeline import Container, running
from waiting import wait_until

CLIENT = "PGHOST=127.0.0.1 PGPORT=5501 PGUSER=app PGDATABASE=postgres psql -Atq -v VERBOSITY=verbose"
REFUSED = "57P03: this server may have been replaced as the primary"
# The standby's first commit as the primary.
REPLACE = "psql -p 5502 -q -o /dev/null -c 'SELECT pg_promote()' -c 'UPDATE t SET n = 2'"
SETTINGS = "fsync = off\nautovacuum = off\nwal_receiver_status_interval = 1s"
SCHEMA = """CREATE ROLE app LOGIN; CREATE ROLE rewind LOGIN; GRANT CREATE ON SCHEMA public TO app; SET ROLE app;
CREATE TABLE t AS SELECT 1 AS n; CREATE SEQUENCE s; CREATE TYPE mood AS ENUM ('sad'); SELECT lo_from_bytea(7, 'old');
CREATE FUNCTION latest() RETURNS int IMMUTABLE RETURN 1"""
SAYS_YES_ONCE = """
import socket
from fluxpg.contract import LEADER_KEY_SOCKET
patroni = socket.create_server(LEADER_KEY_SOCKET, family=socket.AF_UNIX)
patroni.accept()[0].send(b"y")
while True:
    patroni.accept()[0].close()"""
WAYS_TO_READ = {
    "query": "-c 'TABLE t'",
    "transaction": "-c BEGIN -c 'TABLE t'",
    "after a commit": "-c 'BEGIN; COMMIT; TABLE t'",
    "copy": "-c 'COPY t TO STDOUT'",
    "cursor": "-c 'BEGIN; DECLARE c CURSOR FOR TABLE t; FETCH c'",
    "catalog": "-c 'SELECT count(*) FROM pg_class'",
    "sequence": "-c 'SELECT last_value FROM s'",
    "write without a row": "-c 'DELETE FROM t WHERE n = 2'",
    "block without a query": "-c \"DO 'BEGIN RAISE NOTICE ''%'', latest(); END'\"",
    "definition without a change": "-c 'DROP TABLE IF EXISTS made_later'",
    "missing table": "-c 'TABLE made_later'",
    "missing label": "-c \"SELECT 'glad'::mood\"",
    "fast path": "-c '\\lo_export 7 /dev/stdout'",
    "name of a program": "-d 'application_name=Patroni' -c 'TABLE t'",
}


class Pair(Container):
    """The primary `old`, and its synchronous standby `new`."""

    def __init__(self, container):
        super().__init__(container)
        self.shell(f"initdb -N -A trust old; echo '{SETTINGS}' >> old/postgresql.conf")
        self.start("old")
        self.sql("old", SCHEMA)
        self.shell("pg_basebackup -N -c fast -R -p 5501 -D new")
        self.start("new")
        self.wait_for_standbys("*")

    def wait_for_standbys(self, names):
        self.shell(f"echo \"synchronous_standby_names = '{names}'\" >> old/postgresql.conf; pg_ctl reload -D old")
        if names:
            wait_until("it is synchronous", lambda: self.sql("old", "SELECT sync_state FROM pg_stat_replication") == "sync", step=0.1)
            self.sql("old", "UPDATE t SET n = 1")

    def ask(self, arguments="-c 'TABLE t'", before=":"):
        """Returns all that a client of `old` prints."""
        return self.shell(f"{before}; {CLIENT} {arguments} 2>&1 || true")

    def process(self, name, kind):
        return self.sql(name, f"SELECT pid FROM pg_stat_activity WHERE backend_type = '{kind}'")

    def position(self):
        return self.sql("old", "SELECT pg_current_wal_insert_lsn()")

    def writes_within_a_second(self):
        before = self.position()
        time.sleep(1)
        return self.position() != before


@pytest.fixture
def pair(image):
    with running(image, kind=Pair) as made:
        yield made


def test_replaced_primary_refuses_each_way_to_read(pair):
    assert pair.ask() == "1"
    pair.shell(REPLACE)
    with concurrent.futures.ThreadPoolExecutor(len(WAYS_TO_READ)) as threads:
        answers = dict(zip(WAYS_TO_READ, threads.map(pair.ask, WAYS_TO_READ.values())))
    # The first message is the refusal, so nothing has come before it.
    assert {way: answer for way, answer in answers.items() if REFUSED not in answer.partition("\n")[0]} == {}


def test_new_primary_waits_until_the_lease_is_over(pair):
    """The standby's replay is paused, so it learns of the lease only when it is promoted."""
    pair.sql("new", "SELECT pg_wal_replay_pause(), pg_sleep(1)")
    assert pair.ask() == "1"
    waited = pair.shell("""psql -p 5502 -Atq -c "SELECT set_config('app.began', now()::text, false), pg_promote()" \
                           -c 'UPDATE t SET n = 2' -c "SELECT now() - current_setting('app.began')::timestamptz >= '0.9 s'" | tail -n 1""")
    assert waited == "t"


def test_late_confirmation_gives_no_new_lease(pair):
    """The standby confirms a record, but the primary hears that only after it was replaced."""
    assert pair.ask() == "1"
    sender, receiver = pair.process("old", "walsender"), pair.process("new", "walreceiver")
    hold_back = f"kill -STOP {receiver}; sleep 0.5; kill -STOP {sender}; kill -CONT {receiver}; sleep 0.5"
    assert REFUSED in pair.ask(before=f"{hold_back}; {REPLACE}; kill -CONT {sender}")


def test_statement_waits_for_a_slow_standby(pair):
    receiver = pair.process("new", "walreceiver")
    assert pair.ask(before=f"kill -STOP {receiver}; (sleep 2; kill -CONT {receiver}) & :") == "1"


def test_wait_ends_by_a_cancel_and_spares_the_cluster(pair):
    pair.shell("pg_ctl stop -m immediate -D new")
    timed_out = pair.ask("-d 'options=-cstatement_timeout=200' -c BEGIN -c 'TABLE t' -c ROLLBACK -c 'TABLE t'")
    assert (timed_out.count("ERROR:  57014"), timed_out.count("FATAL")) == (2, 0)
    for login in ("host=/var/run/postgresql", "user=rewind", "user=postgres application_name=fluxpgd",
                  "user=postgres application_name=Patroni"):
        assert pair.shell(f"psql -h 127.0.0.1 -p 5501 -At -d 'dbname=postgres {login}' -c 'SELECT 1'") == "1"


def test_each_statement_needs_its_own_yes_from_patroni(pair):
    pair.shell("pg_ctl stop -m immediate -D new")
    pair.shell(f"timeout 60 python3 -c '{SAYS_YES_ONCE}' > /dev/null 2>&1 &")
    answers = pair.ask("-c 'TABLE t' -c 'TABLE t'").splitlines()
    assert answers[0] == "1" and REFUSED in answers[1]


def test_primary_that_needs_no_standby_needs_no_lease(pair):
    pair.shell("pg_ctl stop -m immediate -D new")
    pair.wait_for_standbys("")
    assert pair.ask() == "1"


def test_lease_is_renewed_after_a_crash_and_only_for_clients(pair):
    pair.shell(f"kill -KILL {pair.process('old', 'walwriter')}")
    wait_until("a client is answered", lambda: pair.ask() == "1")
    assert all(pair.writes_within_a_second() for _ in range(3))
    wait_until("the idle primary writes nothing", lambda: not any(pair.writes_within_a_second() for _ in range(3)))
    assert pair.ask() == "1"

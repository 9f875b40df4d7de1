"""With LOCAL_READS=on, two servers with their own plans, timeouts and clocks answer as one."""
import time

import pytest

from applications import LOCAL_READS
from clocks import Clocks
from doors import SUPERUSER, Door, outcome
from local_reads import SERVER, reads_locally, stays_local
from waiting import wait_until

together = pytest.mark.xdist_group("local_reads")
ENDLESS = "SELECT count(*) FROM (SELECT generate_series(1, 1000000000000)) s"


@together
def test_refusal_that_a_function_handles_stays_in_no_plan(door):
    door.admin("""CREATE FUNCTION day(given text) RETURNS date IMMUTABLE LANGUAGE plpgsql AS $$
        BEGIN RETURN to_date(given, 'YYYY-MM-DD'); EXCEPTION WHEN OTHERS THEN
        BEGIN RETURN to_date(given, 'DD.MM.YYYY'); EXCEPTION WHEN OTHERS THEN RETURN NULL; END; END $$""", door.database)
    session = door.connect()
    session.prepare("count", "SELECT count(*) FROM t WHERE day('30.01.2020') < '2021-01-01'")
    for _ in range(6):
        assert reads_locally(session).execute("count") == [["1"]]
        time.sleep(0.5)  # until the router tries it again


@together
@pytest.mark.parametrize("discard, where", [("ALL", "pg_backend_pid() > 0"), ("PLANS", "true")], ids=["primary", "standby"])
def test_discard_reaches_the_other_server(door, discard, where):
    door.admin("CREATE FUNCTION chosen() RETURNS text IMMUTABLE LANGUAGE sql AS 'SELECT n::text FROM t'; "
               "CREATE FUNCTION tenant() RETURNS text LANGUAGE plpgsql AS 'BEGIN RETURN chosen(); END'", door.database)
    session = door.connect()
    for tenant in "2345":
        session.sql(f"UPDATE t SET n = {tenant}")
        reads_locally(session).sql(f"DISCARD {discard}")
        assert session.sql(f"SELECT tenant() WHERE {where}") == tenant


@together
def test_try_takes_only_a_share_of_the_timeout(door):
    door.admin("CREATE FUNCTION busy() RETURNS void LANGUAGE plpgsql AS "
               "$$ BEGIN WHILE clock_timestamp() < now() + '0.6 s' LOOP END LOOP; END $$", door.database)
    session = reads_locally(door.connect(statement_timeout="4s"))
    stays_local(door.node, lambda: session.sql("SELECT 1 / (current_setting('statement_timeout') = '4s')::int"))
    assert session.sql(f"SELECT {SERVER}, busy()") == "primary"
    session.sql("SET statement_timeout = 700")
    began = time.monotonic()
    assert outcome(session.sql, ENDLESS) == "57014"
    print("seconds:", time.monotonic() - began)


@together
@pytest.mark.parametrize("target", ["ROLE {role}", "DATABASE {database}", "ROLE {role} IN DATABASE {database}"])
def test_asynchronous_default_holds_at_once(door, target):
    changer = door.connect(SUPERUSER, user="postgres", direct=True, synchronous_commit="off")
    reads_locally(door.connect()).close()
    for value in range(20):
        changer.sql(door.text(f"ALTER {target} SET app.x = {value}"))
        assert door.sql("SHOW app.x") == str(value)


def test_time_never_runs_backwards(make_cluster, tmp_path):
    def has_many_local_reads():
        answers = []
        for writer in [session, elsewhere] * 25:
            writer.sql("UPDATE times SET created = now(), updated = now()")
            session.sql("BEGIN")
            answers.append(session.sql(f"SELECT {SERVER} FROM times WHERE created <= now()"))
            session.sql("UPDATE times SET updated = now(); COMMIT")
            assert answers[-1] and writer.sql("UPDATE times SET created = updated, updated = now() RETURNING true")
        return answers.count("standby") > 25

    clocks = Clocks(tmp_path)
    cluster = make_cluster(env={**LOCAL_READS, "POSTGRES_SETTINGS": "fsync=off"}, args=clocks.args)
    primary, node = cluster.wait_healthy(), cluster.standbys()[0]
    with Door(node.address, 6432, primary.address) as door:
        door.prepare()
        session, elsewhere = wait_until("the pool answers", door.connect), door.connect(direct=True)
        session.sql("CREATE TABLE times AS SELECT now() created, now() updated; ALTER TABLE times ADD CHECK (updated >= created)")
        for milliseconds in (-15, 15):
            clocks.shift(node, milliseconds)
            reads_locally(session)
            assert any(has_many_local_reads() for _ in range(5))

"""A client's state is its own. Each case returns what it saw."""
import struct
import time

from doors import outcome, soon
from symptoms import on_one_server


def tenants_read_their_own_rows(door):
    door.admin("CREATE TABLE rows AS SELECT unnest('{{a,b}}'::text[]) AS tenant; ALTER TABLE rows ENABLE ROW LEVEL SECURITY; "
               "CREATE POLICY own ON rows USING (tenant = current_setting('app.tenant')); GRANT SELECT ON rows TO PUBLIC", door.database)
    with door.connect() as one, door.connect() as other:
        one.sql("SET app.tenant = a")
        other.sql("SET app.tenant = b")
        seen = [one.sql("TABLE rows"), other.sql("TABLE rows")]
    return seen, outcome(door.sql, "TABLE rows"), door.sql("SELECT current_setting('app.tenant', true)")


def path_stays_text(door):
    session = door.connect()
    session.sql("BEGIN")
    session.sql("SELECT set_config('search_path', 'x;DELETE/**/FROM/**/public.t', false)")
    session.sql("COMMIT")
    return door.sql("TABLE t"), session.sql("SHOW search_path"), session.sql("TABLE public.t")


def long_and_odd_paths_work(door):
    return [door.sql("SHOW search_path", search_path=path) for path in ("my-schema", "a," * 3000 + "a")]


def lock_has_one_holder_and_ends_with_it(door):
    one, other = door.connect(), door.connect()
    one.sql("SELECT pg_advisory_lock(7)")
    held = other.sql("SELECT pg_try_advisory_lock(7)")
    other.begin("SELECT pg_advisory_lock(7) IS NULL")
    one.close()
    return held, other.result()


def statement_is_deallocated_in_its_transaction(door):
    session = door.connect()
    session.sql("BEGIN")
    session.prepare("pdo_stmt_1", "INSERT INTO t VALUES (2)")
    session.execute("pdo_stmt_1")
    return outcome(session.sql, "DEALLOCATE pdo_stmt_1"), session.sql("COMMIT"), door.sql("SELECT count(*) FROM t")


def last_value_is_the_clients(door):
    door.sql("CREATE TABLE ids (id serial)")
    with door.connect() as one, door.connect() as other:
        for session in (one, other):
            session.sql("INSERT INTO ids DEFAULT VALUES")
        seen = one.sql("SELECT lastval()"), other.sql("SELECT currval('ids_id_seq')")
    return seen, outcome(door.sql, "SELECT lastval()")


def nothing_is_inherited(door):
    with door.connect() as session:
        session.sql("SET enable_seqscan = off; PREPARE mine AS SELECT")
    with door.connect() as session:
        session.sql("CREATE TEMP TABLE mine (); DECLARE mine CURSOR WITH HOLD FOR SELECT; LISTEN mine")
    return [session.sql("SELECT (current_setting('enable_seqscan'), to_regclass('mine'), EXISTS (SELECT pg_listening_channels()), "
                        "EXISTS (TABLE pg_prepared_statements), EXISTS (SELECT FROM pg_cursors WHERE name = 'mine'))")
            for session in [door.connect() for _ in range(3)]]


def driver_knows_its_process(door):
    session = door.connect()
    return struct.unpack("!I", session.key[:4])[0] == int(session.sql("SELECT pg_backend_pid()"))


def logins_fail_with_their_codes(door):
    return [outcome(door.connect, **login) for login in ({"password": "wrong"}, {"database": "nowhere"}, {"work_mem": "lots"},
                                                         {"no_such_setting": "1"}, {"options": "-c log_statement=all"})]


def login_trigger_fires_for_each_client(door):
    door.admin("CREATE FUNCTION count_login() RETURNS event_trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO public.t VALUES (2); END'; "
               "CREATE EVENT TRIGGER counts ON login EXECUTE FUNCTION count_login()", door.database)
    return [door.sql("SELECT count(*) FROM t") for _ in range(3)]


def reset_leads_to_the_login(door):
    return door.sql("RESET statement_timeout; SHOW statement_timeout", statement_timeout="7s")


def new_default_reaches_connected_clients(door):
    session = door.connect()
    session.sql("SELECT")
    door.admin(on_one_server("lock_timeout", "7min"))
    try:
        door.admin("SELECT pg_reload_conf()")
        assert soon("7min", lambda: door.sql("SHOW lock_timeout")) == "7min"
        time.sleep(1)  # with local reads, the guarantees allow a reload this long to reach a client that only reads
        return session.sql("SHOW lock_timeout")
    finally:
        door.admin(on_one_server("lock_timeout"))
        door.admin("SELECT pg_reload_conf()")


def idle_client_keeps_its_database(door):
    door.connect().sql("SELECT")
    return outcome(door.admin, "DROP DATABASE {database}")


def prepared_before_migration(door):
    session = door.connect()
    session.prepare("all", "TABLE t")
    door.admin("ALTER TABLE t ADD x int", door.database)
    return outcome(session.execute, "all")


def prepared_in_two_schemas(door):
    door.admin("SET ROLE {role}; CREATE SCHEMA a; CREATE TABLE a.t AS SELECT 1 AS n, 2 AS x", door.database)
    one, other = door.connect(), door.connect(search_path="a")
    one.prepare("all", "TABLE t")
    other.prepare("all", "TABLE t")
    return outcome(other.execute, "all")


CASES = [tenants_read_their_own_rows, path_stays_text, long_and_odd_paths_work, lock_has_one_holder_and_ends_with_it,
         statement_is_deallocated_in_its_transaction, last_value_is_the_clients, nothing_is_inherited, driver_knows_its_process,
         logins_fail_with_their_codes, login_trigger_fires_for_each_client, reset_leads_to_the_login, idle_client_keeps_its_database,
         prepared_before_migration, prepared_in_two_schemas, new_default_reaches_connected_clients]

"""What applications and their migrations do. Each case returns what it saw."""
import time

from doors import outcome, soon

SETTINGS = {"search_path": "a, public", "statement_timeout": "7s", "lock_timeout": "8s", "idle_in_transaction_session_timeout": "9min",
            "idle_session_timeout": "10min", "transaction_timeout": "11min", "default_transaction_isolation": "repeatable read",
            "default_transaction_deferrable": "on", "synchronous_commit": "off", "work_mem": "7MB", "timezone": "Asia/Tokyo",
            "intervalstyle": "iso_8601", "datestyle": "German, DMY", "extra_float_digits": "-2", "bytea_output": "escape",
            "client_min_messages": "error", "row_security": "off", "check_function_bodies": "off", "xmloption": "document",
            "application_name": "mine"}


def values(session, names):
    return {name: session.sql(f"SHOW {name}") for name in names}


def settings_stay_with_their_client(door):
    settings = {**SETTINGS, "default_transaction_read_only": "on", "role": "pg_monitor"}
    door.admin("GRANT pg_monitor TO {role}")
    setter, earlier = door.connect(), door.connect()
    before = values(earlier, settings)
    for name, value in settings.items():
        setter.sql(f"SELECT set_config('{name}', '{value}', false)")
    seen = [values(earlier, settings) == before, values(door.connect(), settings) == before]
    seen.append(values(setter, settings))
    setter.sql("DISCARD ALL")
    return seen, values(setter, settings) == before


def settings_of_one_transaction_end_with_it(door):
    session = door.connect()
    session.sql("BEGIN; SET LOCAL default_transaction_read_only = on; SET LOCAL search_path = a; COMMIT")
    outcome(session.sql, "SET statement_timeout = 7000; SELECT 1 / 0")
    return values(session, ["default_transaction_read_only", "search_path", "statement_timeout"])


def settings_can_be_given_at_login(door):
    before = values(door.connect(), SETTINGS)
    options = " ".join(f"-c{name}={value}".replace(" ", "\\ ") for name, value in SETTINGS.items())
    sessions = [door.connect(options=options), door.connect(**SETTINGS)]
    return ([values(session, SETTINGS) for session in sessions], values(door.connect(), SETTINGS) == before,
            outcome(door.sql, "SELECT pg_sleep(20)", options="--statement_timeout=100"))


def any_search_path_stays_with_its_client(door):
    door.admin("SET ROLE {role}; " + "; ".join(f"CREATE SCHEMA {name}" for name in ('"Ab"', '"aB"', '"a-b"', '"user"', '"""Ä\\X"')),
               door.database)
    sessions = {path: door.connect() for path in ("", "$user, public", '"Ab"', '"aB"', "a-b", "user", '"""Ä\\X", "", public')}
    for path, session in sessions.items():
        session.sql(f"SELECT set_config('search_path', '{path}', false)")
    return {path: session.sql("SELECT pg_catalog.current_schemas(false)") for path, session in sessions.items()}, door.sql("TABLE t")


def defaults_reach_new_clients(door):
    busy, seen = door.connect(), []
    for holder, name, value in (("ROLE {role}", "timezone", "Asia/Tokyo"), ("DATABASE {database}", "statement_timeout", "7s"),
                                ("ROLE {role} IN DATABASE {database}", "enable_seqscan", "off")):
        door.admin(f"ALTER {holder} SET {name} = '{value}'")
        seen.append(soon(value, lambda: busy.sql("SELECT") or door.sql(f"SHOW {name}")))
    return seen, busy.sql("SHOW timezone") == "Asia/Tokyo"


def prepared_statements_follow_migrations(door):
    def prepared(statement):
        with door.connect() as session:
            session.prepare("all", statement)
            return session.execute("all")

    door.admin("SET ROLE {role}; CREATE VIEW v AS SELECT 1", door.database)
    seen = []
    for statement, migration, rows in (("TABLE t", "ALTER TABLE t ADD x int", [["1", None]]),
                                       ("TABLE t", "DO $$ BEGIN ALTER TABLE t ALTER n TYPE bool USING true; END $$", [["t", None]]),
                                       ("TABLE v", "CREATE OR REPLACE VIEW v AS SELECT 1, 2 AS b", [["1", "2"]])):
        prepared(statement)
        door.admin(migration, door.database)
        seen.append(soon(rows, lambda: prepared(statement)))
    return seen


def databases_come_and_go(door):
    new, seen = f"new_{door.role}", []
    for ending in (f"DROP DATABASE {new} WITH (FORCE)", f"DROP DATABASE {new}", f"CREATE DATABASE copy_{new} TEMPLATE {new}",
                   f"ALTER DATABASE {new} RENAME TO was_{new}"):
        if not door.admits(database=new):
            door.sql(f"CREATE DATABASE {new}")
            seen.append(soon(True, lambda: door.admits(database=new)))
        seen.append(soon(None, lambda: door.sql(ending)))
    return seen


def database_may_set_the_role(door):
    door.admin("CREATE ROLE group_{role} ROLE {role}; ALTER DATABASE {database} SET role group_{role}")
    return door.sql("SELECT current_user = 'group_{role}'")


def statements_can_be_cancelled(door):
    session = door.connect()
    session.begin(door.text("SELECT pg_sleep(100), '{role}'"))
    session.socket.settimeout(0.5)
    while True:
        session.cancel()
        try:
            return outcome(session.result), session.sql("SELECT 1")
        except TimeoutError:
            pass


def procedure_that_commits_can_time_out(door):
    session = door.connect(statement_timeout="300")
    return outcome(session.sql, "DO $$ BEGIN LOOP INSERT INTO t VALUES (2); COMMIT; END LOOP; END $$"), session.sql("SELECT 1")


def failed_commit_leaves_a_session_mortal(door):
    session = door.connect(statement_timeout="300")
    seen = [outcome(session.sql, statement) for statement in ("BEGIN; SAVEPOINT a", "COMMIT PREPARED 'none'", "ROLLBACK TO a")]
    began = time.monotonic()
    return seen, outcome(session.sql, "SELECT pg_sleep(50)"), time.monotonic() - began < 50


def statements_that_execute_each_other_fail(door):
    session = door.connect()
    for name, text in {"own": "EXECUTE own", "one": "EXECUTE other", "other": "EXECUTE one", "first": "EXECUTE last",
                       "last": "SELECT count(*) FROM t"}.items():
        session.prepare(name, text)
    seen = [outcome(session.execute, name) for name in ("own", "one", "first")]
    seen += [outcome(session.sql, text) for text in ("EXECUTE other", "BEGIN", "EXECUTE own", "ROLLBACK", "EXECUTE first")]
    return seen


def statement_can_execute_one_that_writes(door):
    session = door.connect()
    session.prepare("first", "EXECUTE last")
    session.prepare("last", "INSERT INTO t VALUES (2)")
    return outcome(session.execute, "first"), session.sql("SELECT count(*) FROM t")


def two_phase_commit(door):
    door.sql("BEGIN; INSERT INTO t VALUES (2); PREPARE TRANSACTION '{role}'")
    return door.sql("SELECT count(*) FROM t"), door.sql("COMMIT PREPARED '{role}'"), door.sql("SELECT count(*) FROM t")


READING = [settings_stay_with_their_client, settings_of_one_transaction_end_with_it, settings_can_be_given_at_login,
           any_search_path_stays_with_its_client, defaults_reach_new_clients, prepared_statements_follow_migrations,
           database_may_set_the_role, statements_can_be_cancelled, statements_that_execute_each_other_fail]
ON_THE_PRIMARY = [databases_come_and_go, procedure_that_commits_can_time_out, failed_commit_leaves_a_session_mortal, two_phase_commit,
                  statement_can_execute_one_that_writes]

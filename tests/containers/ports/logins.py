"""Who gets in. Each case returns what it saw."""
from doors import PASSWORD, SUPERUSER, outcome, soon
from waiting import wait_until

LOCKS = {  # how to forbid a login, and how to allow it again
    "NOLOGIN": ("ALTER ROLE {role} NOLOGIN", "ALTER ROLE {role} LOGIN"),
    "expired": ("ALTER ROLE {role} VALID UNTIL '2001-01-01'", "ALTER ROLE {role} VALID UNTIL 'infinity'"),
    "no password": ("ALTER ROLE {role} PASSWORD NULL", "ALTER ROLE {role} PASSWORD $p$" + PASSWORD + "$p$"),
    "MD5": ("ALTER ROLE {role} PASSWORD 'md5" + "0" * 32 + "'", "ALTER ROLE {role} PASSWORD $p$" + PASSWORD + "$p$"),
    "role's limit": ("ALTER ROLE {role} CONNECTION LIMIT 0", "ALTER ROLE {role} CONNECTION LIMIT -1"),
    "CONNECT": ("REVOKE CONNECT ON DATABASE {database} FROM PUBLIC, {role}", "GRANT CONNECT ON DATABASE {database} TO {role}"),
    "closed": ("ALTER DATABASE {database} ALLOW_CONNECTIONS false", "ALTER DATABASE {database} ALLOW_CONNECTIONS true"),
    "database's limit": ("ALTER DATABASE {database} CONNECTION LIMIT 0", "ALTER DATABASE {database} CONNECTION LIMIT -1"),
    "renamed": ("ALTER ROLE {role} RENAME TO was_{role}", "ALTER ROLE was_{role} RENAME TO {role}")}


def unusual_logins(door):
    tries = [{}, {"tls": True}, {"database": None}, {"version": (3, 7)}, {"_pq_.unknown": "1"}, {"user": door.role + "\0x"},
             {"user": "postgres", "password": SUPERUSER}, {"version": (2, 0)}, {"user": None}, {"user": ""}, {"user": "x" * 200},
             {"user": b"\xff\xfe"}, {"user": door.role.upper()}, {"database": "x" * 200}, {"database": "template0"},
             {"database": "nowhere"}, {"no_such_setting": "1"}, {"options": "-c statement_timeout=soon"},
             {"options": "-c role=postgres"}, {"session_authorization": "postgres", "password": ""}, {"replication": "true"},
             {"replication": "database"}, {"fluxpg.login": "0" * 32, "password": "wrong"}]
    tries += [{"answer": answer} for answer in ("plain", "query", "SCRAM-SHA-256-PLUS", "SCRAM-SHA-1", "")]
    tries += [{"user": user, "database": database, "password": password}
              for user in (door.role, "postgres", "nobody", "fluxpg_pool", "fluxpgd", "pgbouncer", "fluxpg_last_superuser_password")
              for database in (door.database, "postgres", "pgbouncer", "fluxpg_logins") for password in ("", "md5")]
    tries += [{"database": database} for database in ("pgbouncer", "fluxpg_logins")]
    return {str(login).replace(door.role, "ROLE").replace(door.role.upper(), "Role"): door.admits(**login) for login in tries}


def names_and_passwords_with_any_characters(door):
    name = f"zoë's \"{door.role}\" \\"
    quoted = '"' + name.replace('"', '""') + '"'
    door.admin(f"CREATE ROLE {quoted} LOGIN PASSWORD 'a \\$$ü'")
    door.admin(f"CREATE DATABASE {quoted}")
    return door.sql("SELECT user || current_database()", user=name, database=name, password="a \\$$ü") == name * 2


def locks_hold_at_once_and_end_soon(door):
    seen = {}
    for name, (forbid, allow) in LOCKS.items():
        assert door.admits()
        door.admin(forbid)
        seen[name] = [door.admits(), door.admits(password=""), door.admits(user="postgres", password="")]
        door.admin(allow)
        seen[name].append(soon(True, door.admits))
    return seen


def changed_password_holds_at_once(door):
    assert door.admits()
    door.admin("ALTER ROLE {role} PASSWORD 'new'")
    old, new = door.admits(), door.connect("new")
    door.admin("ALTER ROLE {role} NOCREATEDB")
    return old, [new.sql("SELECT pg_sleep(0.5) IS NULL") for _ in range(6)]


def old_password_ends_with_its_sessions(door):
    """Also if another client has shown the new one, if a login is half done, or if a client has prepared for it."""
    plain, cunning, calling = door.connect(), door.connect(), door.connect()
    function = int(plain.sql("SELECT 'pg_backend_pid'::regproc::oid"))
    outcome(cunning.sql, f"SET fluxpg.login = '{'0' * 200}'")
    late = outcome(door.connect, before_proof=lambda _: door.admin("ALTER ROLE {role} PASSWORD 'new'"))
    door.admin("SELECT pg_terminate_backend(pid, 10000) FROM pg_stat_activity WHERE usename = '{role}'")
    ended = []
    for act in (lambda: plain.sql("SELECT 'in'"), lambda: cunning.sql("RESET fluxpg.login; SELECT 'in'"),
                lambda: calling.call(function) or "in", lambda: late if isinstance(late, str) else late.sql("SELECT 'in'")):
        assert soon(True, lambda: door.admits(password="new"))
        ended.append(outcome(act) != "in")
    return ended


def role_changes_its_own_password(door):
    session = door.connect()
    for statement in ("BEGIN", "ALTER ROLE {role} PASSWORD 'own'", "SELECT 1", "COMMIT"):
        session.sql(door.text(statement))
    return door.admits(), soon(True, lambda: door.admits(password="own"))


def unknown_role_looks_like_any(door):
    def salt(user):
        salts = []
        outcome(door.connect, "wrong", user=user, before_proof=salts.append)
        return salts[0]
    return len(salt("unknown_1")), salt("unknown_1") == salt("unknown_1"), salt("unknown_1") == salt("unknown_2")


def limits_leave_room_when_clients_have_left(door):
    seen = []
    for holder in ("ROLE {role}", "DATABASE {database}"):
        door.admin(f"ALTER {holder} CONNECTION LIMIT 2")
        one, other = (wait_until("an earlier session has ended", door.connect, quiet=True) for _ in range(2))
        one.sql("BEGIN; SELECT")
        other.sql("BEGIN; SELECT")
        seen.append(door.admits(direct=True))
        for session in (one, other):
            session.sql("COMMIT")
            session.close()
        seen.append(soon(True, lambda: door.admits(direct=True)))
        door.admin(f"ALTER {holder} CONNECTION LIMIT -1")
    return seen


def limit_counts_direct_sessions(door):
    assert door.admits()
    door.admin("ALTER ROLE {role} CONNECTION LIMIT 1")
    assert soon(True, lambda: bool(door.connect(direct=True))) is True
    return door.admits()


def login_option_gives_no_rights(door):
    return outcome(door.sql, "SELECT current_user", options="-c search_path=public;SET\\ ROLE\\ postgres") == "postgres"


READING = [unusual_logins, names_and_passwords_with_any_characters, locks_hold_at_once_and_end_soon, changed_password_holds_at_once,
           unknown_role_looks_like_any, login_option_gives_no_rights]
ON_THE_PRIMARY = [old_password_ends_with_its_sessions, role_changes_its_own_password, limits_leave_room_when_clients_have_left,
                  limit_counts_direct_sessions]

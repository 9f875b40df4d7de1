"""Carries roles, their memberships and their rights on the database over.

The dump is restored with the source's names. Afterwards the roles get their names here, so that every reference follows.
"""
import contextlib
import hashlib
from collections.abc import Collection, Iterable, Iterator
from typing import Any, NamedTuple

from psycopg2.extensions import encrypt_password

from ..common import catalog, owners
from ..common.session import Session
from ..common.text import some
from .incomplete import Missing

BOOTSTRAP = "fluxpg_import_superuser"  # our `postgres`, while a role of the source needs that name
ATTRIBUTES = {"rolsuper": "SUPERUSER", "rolinherit": "INHERIT", "rolcreaterole": "CREATEROLE", "rolcreatedb": "CREATEDB",
              "rolcanlogin": "LOGIN", "rolreplication": "REPLICATION", "rolbypassrls": "BYPASSRLS"}
GRANTEE = f"concat({catalog.role('grantee')}, CASE WHEN is_grantable THEN ' WITH GRANT OPTION' END)"
# An ordinary role could use these to act as a superuser, or may not own them.
TAKE_BACK = """
SELECT format('ALTER ROUTINE %%s OWNER TO CURRENT_USER', oid::regprocedure) FROM pg_proc
  WHERE proowner = (TABLE given) AND prolang IN (SELECT oid FROM pg_language WHERE NOT lanpltrusted) AND prokind <> 'a'
    AND NOT EXISTS (SELECT FROM pg_depend WHERE classid = 'pg_proc'::regclass AND objid = pg_proc.oid AND deptype = 'i')
UNION ALL SELECT format('ALTER FOREIGN DATA WRAPPER %%I OWNER TO CURRENT_USER', fdwname) FROM pg_foreign_data_wrapper
  WHERE fdwowner = (TABLE given)
UNION ALL SELECT format('ALTER EVENT TRIGGER %%I OWNER TO CURRENT_USER', evtname) FROM pg_event_trigger
  WHERE evtowner = (TABLE given)"""
OWN_AS_SUPERUSERS = """SELECT pg_get_userbyid(evtowner) FROM pg_event_trigger UNION SELECT pg_get_userbyid(fdwowner)
FROM pg_foreign_data_wrapper UNION SELECT pg_get_userbyid(pubowner) FROM pg_publication WHERE pubname !~ '^fluxpg_import_'"""
OWNERS = "SELECT DISTINCT pg_get_userbyid(refobjid) FROM pg_shdepend WHERE deptype = 'o' AND dbid <> 0"
OF_SUPERUSERS = f"""
SELECT format('GRANT ALL ON %s TO ', what) FROM (
  SELECT CASE relkind WHEN 'S' THEN 'SEQUENCE ' ELSE 'TABLE ' END || {catalog.NAME}, relowner FROM {catalog.RELATIONS}
    AND relkind IN ('r', 'p', 'v', 'm', 'f', 'S')
  UNION ALL SELECT 'SCHEMA ' || quote_ident(nspname), nspowner FROM pg_namespace n
    WHERE {catalog.USERS} AND {catalog.not_of_extension('pg_namespace', 'n.oid')}) found (what, owner)
WHERE owner IN (SELECT oid FROM pg_roles WHERE rolsuper)"""


class Names(NamedTuple):
    renamed: dict[str, str]
    dropped: set[str]  # those of another fluxpg
    replaced: str  # the owner whose place POSTGRES_USER takes

    def here(self, role: str) -> str:
        return self.renamed.get(role, role)


def is_reserved(role: str) -> bool:
    return role in ("postgres", "replicator", "rewind") or role.startswith("fluxpg_")


def choose_names(superusers: dict[str, bool], owner: str, user: str) -> Names:
    """Only a superuser stays `postgres`, and no role of the source becomes one of the cluster's."""
    replaced = owner if user not in (*superusers, "postgres") and owner in superusers else ""
    own = {role for role in superusers if is_reserved(role) and role != "postgres"}
    dropped = own if "fluxpg_last_replication_password" in own else set()
    renamed = {replaced: user} if replaced else {}
    for role in sorted(filter(is_reserved, superusers.keys() - dropped - {replaced})):
        if role != "postgres" or not superusers[role]:
            renamed[role] = next(name for name in (f"source_{role}"[:55] + "_" * n for n in range(9)) if name not in (*superusers, user))
    return Names(renamed, dropped, replaced)


def is_md5_of(stored: str | None, role: str, password: str) -> bool:
    return stored == "md5" + hashlib.md5((password + role).encode(), usedforsecurity=False).hexdigest()


class Roles:
    def __init__(self, source: Session, owner: str, user: str, notes: list[str], password: str,
                 renamed: dict[str, str] | None = None) -> None:
        """`password` is that of the source's URL. With `renamed`, the import has chosen the names already."""
        self.source, self.user, self.notes, self.password = source, user, notes, password
        self.reads_passwords = source.value("SELECT has_table_privilege('pg_authid', 'SELECT')")
        self.rows: dict[str, dict[str, Any]] = {row["rolname"]: row for row in source.column(
            f"SELECT to_json(r) FROM {'pg_authid' if self.reads_passwords else 'pg_roles'} r WHERE rolname !~ '^pg_' ORDER BY rolname")}
        self.names = choose_names({name: row["rolsuper"] for name, row in self.rows.items()}, owner, user)
        if renamed is not None:
            self.names = Names(renamed, self.names.dropped, next((old for old, new in renamed.items() if new == user), ""))
        self.bootstrap = BOOTSTRAP if "postgres" in self.names.renamed else "postgres"

    def _options(self, role: str) -> str:
        row = self.rows[role]
        return " ".join([*("NO" * (not row[column]) + word for column, word in ATTRIBUTES.items()),
                         f"CONNECTION LIMIT {row['rolconnlimit']}",
                         *([f"VALID UNTIL {self.source.literal(row['rolvaliduntil'])}"] if row["rolvaliduntil"] else [])])

    def create(self, target: Session) -> None:
        if self.bootstrap != "postgres":
            _rename(target, "postgres", self.bootstrap)
        for role in self.rows.keys() - {self.bootstrap}:
            target.rows(f"CREATE ROLE {target.identifier(role)} {self._options(role)}")
        _add_members(target, self.source.rows(catalog.MEMBERSHIPS))

    @contextlib.contextmanager
    def lent_power(self, target: Session) -> Iterator[None]:
        """Only a superuser can be given some objects, but it keeps them when it is no longer one."""
        owning = self.source.column(OWN_AS_SUPERUSERS)
        roles = [target.identifier(role) for role in owning if not self.rows.get(role, {"rolsuper": 1})["rolsuper"]]
        for role in roles:
            target.rows(f"ALTER ROLE {role} SUPERUSER")
        yield
        for role in roles:
            target.rows(f"ALTER ROLE {role} NOSUPERUSER")

    @contextlib.contextmanager
    def as_in_source(self, target: Session, memberships: list[list[Any]]) -> Iterator[None]:
        """Within a transaction after the copy, all roles exist and have the source's names. It had `memberships` before."""
        steps = []
        for number, (old, new) in enumerate(self.names.renamed.items()):
            if target.value("SELECT to_regrole(%s)", target.identifier(old)):
                steps.append((old, f"fluxpg_import_aside_{number}"))
            steps.append((new, old))
        for old, new in steps:
            _rename(target, old, new)
        added = {role for role in self.rows if not is_reserved(role)} - set(target.column("SELECT rolname FROM pg_roles"))
        for role in added:
            target.rows(f"CREATE ROLE {target.identifier(role)} {self._options(role)}")
        now = self.source.rows(catalog.MEMBERSHIPS)
        before: set[tuple[Any, ...]] = {tuple(each) for each in memberships}
        for role, member, *_ in before - set(now):
            target.attempt(f"REVOKE {target.identifier(role)} FROM {target.identifier(member)} CASCADE")
        _add_members(target, set(now) - before)
        was = self.names.replaced or self.user
        demoted = self.user != "postgres" and self.rows.get(was, {}).get("rolsuper")
        target.rows(f"ALTER ROLE {target.identifier(was)} SUPERUSER" if demoted else "SELECT")
        with self.lent_power(target):
            yield
        for new, old in reversed(steps):
            _rename(target, old, new)
        if demoted:
            self._demote(target)
        self._give_passwords(target, added)

    def grant(self, target: Session) -> None:
        """What a dump of one database lacks."""
        database = target.identifier(target.value("SELECT current_database()"))
        target.rows(f"REVOKE ALL ON DATABASE {database} FROM PUBLIC")
        for right, grantee in self.source.rows(f"SELECT privilege_type, {GRANTEE} FROM pg_database, aclexplode(coalesce(datacl, "
                                               "acldefault('d', datdba))) WHERE datname = current_database()"):
            target.rows(f"GRANT {right} ON DATABASE {database} TO {grantee}")
        parameters = f"SELECT privilege_type, parname, {GRANTEE} FROM pg_parameter_acl, aclexplode(paracl)"
        for right, name, grantee in self.source.rows(parameters) if self.source.major >= 15 else ():
            target.rows(f"GRANT {right} ON PARAMETER {target.identifier(name)} TO {grantee}")
        # An owner may restore its own dump. The extension's objects stay the superuser's.
        owners.give_extensions(target, self.source.pairs("SELECT extname, pg_get_userbyid(extowner) FROM pg_extension "
                                                         "WHERE extname <> 'plpgsql'"))

    def rename(self, target: Session) -> None:
        for role in self.names.dropped:
            target.rows("REASSIGN OWNED BY {0} TO CURRENT_USER; DROP OWNED BY {0}; DROP ROLE {0}".format(target.identifier(role)))
        for old, new in self.names.renamed.items():
            _rename(target, old, new)
            self.notes.append(f"{new} has taken the place of the database's owner {old}, with its objects and rights."
                              if old == self.names.replaced else
                              f"The role {old} is called {new} here, because the cluster needs its name.")
        if self.bootstrap != "postgres":
            _rename(target, self.bootstrap, "postgres")
        if self.user != "postgres":
            self._make_user(target)
        self._give_passwords(target, self.rows)
        if supers := [role for role, row in self.rows.items() if row["rolsuper"] and not is_reserved(role) and role != self.user]:
            self.notes.append(f"These are superusers as in the source, so they can log in only from TRUSTED_NETWORKS: {some(supers)}.")

    def _make_user(self, target: Session) -> None:
        before, user = self.names.replaced or self.user, target.identifier(self.user)
        if before not in self.rows:
            target.rows(f"CREATE ROLE {user}")
            return
        if self.rows[before]["rolsuper"]:
            self.notes.append(self._demote(target))
        if self.names.replaced and not is_reserved(before):
            target.rows(f"CREATE ROLE {target.identifier(before)} {self._options(before).replace('NOINHERIT', 'INHERIT')} IN ROLE {user}")
        target.rows(f"ALTER ROLE {user} NOLOGIN")  # set-up-database lets it in, with its password

    def _demote(self, target: Session) -> str:
        """POSTGRES_USER is no superuser, but still reaches all rows. Returns the note."""
        user = target.identifier(self.user)
        target.run_results("WITH given AS (SELECT %s::regrole::oid) " + TAKE_BACK, user)
        secured: bool = target.value("SELECT EXISTS (SELECT FROM pg_class WHERE relrowsecurity)")
        target.rows(f"ALTER ROLE {user} NOSUPERUSER NOCREATEROLE NOREPLICATION INHERIT CREATEDB {'NO' * (not secured)}BYPASSRLS")
        for role in target.column(f"SELECT rolname FROM pg_roles WHERE rolname IN ({OWNERS}) AND rolname <> %s AND NOT EXISTS (SELECT FROM "
                                  "pg_roles s WHERE s.rolsuper AND pg_has_role(pg_roles.oid, s.oid, 'MEMBER'))", self.user):
            target.attempt(f"GRANT {target.identifier(role)} TO {user}")  # that role may be a member of this one
        for statement in target.column(OF_SUPERUSERS):
            target.rows(statement + user)
        return (f"{self.user} is no superuser here. It may use all tables, and is a member of their other owners"
                + ", and row-level security does not apply to it" * secured + ".")

    def _has_our_password(self, role: str) -> bool:
        """An MD5 hash cannot be used here, but it shows whether a password that we know is the role's."""
        if self.reads_passwords:
            return is_md5_of(self.rows[role]["rolpassword"], role, self.password)
        login = self.source.connection.info
        return bool(self.password and role == login.user and login.used_password)

    def _give_passwords(self, target: Session, roles: Collection[str]) -> None:
        reason = "its password is in the old form MD5" if self.reads_passwords else "the source's user may not read passwords"
        for role, row in self.rows.items():
            name = role if role == self.names.replaced else self.names.here(role)
            if name == self.user or is_reserved(name) or role not in roles:
                continue
            secret = row["rolpassword"] or ""
            if self._has_our_password(role):  # libpq computes the secret, so that no log gets the password
                secret = encrypt_password(self.password, name, target.connection, "scram-sha-256")  # type: ignore[no-untyped-call]
            if secret.startswith("SCRAM-"):
                target.rows(f"ALTER ROLE {target.identifier(name)} PASSWORD {target.literal(secret)}")
            elif row["rolcanlogin"] and secret:
                self.notes.append(Missing(f"{name} cannot log in until you run ALTER ROLE with PASSWORD, because {reason}."))


def _add_members(target: Session, memberships: Iterable[tuple[Any, ...]]) -> None:
    for role, member, admin, inherit, may_set in memberships:
        options = f"WITH ADMIN {admin}, INHERIT {inherit}, SET {may_set}" if target.major >= 16 else "WITH ADMIN OPTION" * admin
        if role != "pg_database_owner":
            target.rows(f"GRANT {target.identifier(role)} TO {target.identifier(member)} {options}")


def _rename(session: Session, old: str, new: str) -> None:
    """ALTER ROLE refuses the session's own user, and our module refuses `postgres`."""
    session.rows("UPDATE pg_authid SET rolname = %s WHERE rolname = %s", new, old)

"""Changes the restored database in the scratch server, so that its dump has what is wanted and loads into the running cluster."""
import re
from collections import defaultdict

from ...common.session import Session
from .matching import OID_TYPES

Object = tuple[str, int]  # a catalog, and the number in it

# An object needs what it depends on. It also needs its own parts, such as indexes and partitions, and the tables that inherit from it.
NEEDS = """
SELECT classid::regclass::text, objid, refclassid::regclass::text, refobjid FROM pg_depend WHERE objid >= 16384
UNION SELECT refclassid::regclass::text, refobjid, classid::regclass::text, objid FROM pg_depend WHERE objid >= 16384 AND deptype <> 'n'
UNION SELECT 'pg_class', inhparent, 'pg_class', inhrelid FROM pg_inherits"""
RELATIONS = "pg_class WHERE oid >= 16384 AND relkind IN ('r', 'p', 'v', 'm', 'f', 'S') AND relpersistence <> 't'"
NAMES = f"SELECT relname, 'pg_class', oid FROM {RELATIONS} UNION ALL SELECT proname, 'pg_proc', oid FROM pg_proc WHERE oid >= 16384"


def _needed(session: Session, tables: list[str]) -> set[Object]:
    """PostgreSQL does not record what the body of a function uses, so each name in it counts."""
    needs: dict[Object, list[Object]] = defaultdict(list)
    named: dict[str, list[Object]] = defaultdict(list)
    for catalog, oid, other_catalog, other in session.rows(NEEDS):
        needs[catalog, oid].append((other_catalog, other))
    for name, catalog, oid in session.rows(NAMES):
        named[name].append((catalog, oid))
    for oid, body in session.rows("SELECT oid, prosrc FROM pg_proc WHERE oid >= 16384"):
        words = {*re.findall(r"[\w$]+", body.lower()), *(word.replace('""', '"') for word in re.findall(r'"((?:[^"]|"")+)"', body))}
        needs["pg_proc", oid] += [each for word in words for each in named.get(word, ())]
    waiting = [("pg_class", oid) for oid in session.column("SELECT unnest(%s::text[])::regclass::oid", tables)]
    waiting += [("pg_extension", oid) for oid in session.column("SELECT oid FROM pg_extension")]
    found: set[Object] = set()
    while waiting:
        if (each := waiting.pop()) not in found:
            found.add(each)
            waiting += needs[each]
    return found


def needed_relations(session: Session, tables: list[str]) -> list[int]:
    return [oid for catalog, oid in _needed(session, tables) if catalog == "pg_class"]


def keep_only(session: Session, tables: list[str]) -> None:
    """Drops the other tables, views and sequences, with all that depends on them. What has no rows costs no room, and stays."""
    session.run_results("SELECT format('DROP PUBLICATION %I', pubname) FROM pg_publication "
                        "UNION ALL SELECT format('DROP EVENT TRIGGER %I', evtname) FROM pg_event_trigger "
                        "WHERE oid NOT IN (SELECT objid FROM pg_depend WHERE classid = 'pg_event_trigger'::regclass AND deptype = 'e')")
    kept = needed_relations(session, tables)
    session.run_results(f"SELECT format('DROP %%s IF EXISTS %%s CASCADE', type, identity) FROM (SELECT oid, relkind FROM {RELATIONS}) r, "
                        "pg_identify_object('pg_class'::regclass, oid, 0) WHERE oid <> ALL (%s::oid[]) ORDER BY relkind = 'S'", kept)
    if not session.value(f"SELECT 1 FROM pg_attribute WHERE attrelid = ANY (%s::oid[]) AND attnum > 0 AND atttypid IN ({OID_TYPES})", kept):
        session.rows("SET allow_system_table_mods = on; TRUNCATE pg_largeobject, pg_largeobject_metadata; "
                     "DELETE FROM pg_shdepend WHERE classid = 'pg_largeobject'::regclass")


def detach(session: Session) -> list[str]:
    """Ends what would block a DROP, and returns what the new database will lack. pg_cron can be in only one database of a cluster."""
    lacking = session.column("SELECT format('the subscription %I', subname) FROM pg_subscription JOIN pg_database d ON d.oid = subdbid "
                             "WHERE datname = current_database() UNION ALL SELECT 'pg_cron' FROM pg_extension WHERE extname = 'pg_cron' "
                             "UNION ALL SELECT format('the prepared transaction %L', gid) FROM pg_prepared_xacts "
                             "WHERE database = current_database()")
    session.run_results("SELECT format('ROLLBACK PREPARED %L', gid) FROM pg_prepared_xacts WHERE database = current_database()")
    session.rows("DELETE FROM pg_subscription_rel; DROP EXTENSION IF EXISTS pg_cron CASCADE")
    return lacking


def replace_roles(session: Session, existing: list[str]) -> list[str]:
    """Returns the roles that are gone and had something here. No function or view may gain a superuser's rights by its new owner."""
    gone = session.rows("SELECT rolname, rolsuper FROM pg_roles WHERE rolname <> ALL (%s) AND oid IN (SELECT refobjid FROM pg_shdepend, "
                        "pg_database d WHERE datname = current_database() AND (dbid = d.oid OR classid = d.tableoid AND objid = d.oid) "
                        "UNION SELECT setrole FROM pg_db_role_setting JOIN pg_database d ON d.oid = setdatabase "
                        "WHERE datname = current_database()) ORDER BY 1", existing)
    session.run_results("SELECT format('ALTER DATABASE %%I OWNER TO postgres', datname) FROM pg_database "
                        "WHERE datname = current_database() AND pg_get_userbyid(datdba) <> ALL (%s)", existing)
    for role, was_superuser in gone:
        session.rows(f"REASSIGN OWNED BY {session.identifier(role)} TO {'postgres' if was_superuser else 'pg_database_owner'}; "
                     f"DROP OWNED BY {session.identifier(role)}")
        session.rows("DELETE FROM pg_db_role_setting WHERE pg_get_userbyid(setrole) = %s", role)
    return [role for role, _ in gone]

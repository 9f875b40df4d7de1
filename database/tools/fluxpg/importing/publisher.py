"""What following makes in the source: one publication and one slot, of the same name."""
import hashlib
import re
import secrets
import subprocess
import time
from pathlib import Path

import psycopg2
import psycopg2.extras

from ..common.errors import Failed
from ..common.session import Session, identifier
from . import catalog
from .arguments import Address
from .errors import first_error, some

PREFIX = "fluxpg_import_"
IN_USE = "55006"
PUBLISHED = f"SELECT {catalog.NAME} FROM {catalog.RELATIONS} AND relkind = 'r' AND relpersistence = 'p'"
WITHOUT_IDENTITY = PUBLISHED + """ AND relreplident <> 'f' AND NOT EXISTS (SELECT FROM pg_index WHERE indrelid = c.oid AND indisvalid
  AND indimmediate AND CASE relreplident WHEN 'd' THEN indisprimary WHEN 'i' THEN indisreplident END) ORDER BY 1"""
WITHOUT_EQUALITY = PUBLISHED + """ AND relreplident = 'f' AND EXISTS (SELECT FROM pg_attribute WHERE attrelid = c.oid AND NOT attisdropped
  AND atttypid = ANY('{json,json[],xml,point,polygon,box,circle,line,lseg,path,jsonpath}'::regtype[])) ORDER BY 1"""
FIRES_TWICE = PUBLISHED + " AND EXISTS (SELECT FROM pg_trigger WHERE tgrelid = c.oid AND tgenabled IN ('A', 'R')) ORDER BY 1"
SERVER = """
SELECT NOT pg_is_in_recovery(), current_setting('wal_level') = 'logical',
  (SELECT bool_or(rolsuper OR rolreplication OR rolname = 'rds_replication') FROM pg_roles
   WHERE rolname = current_user OR (rolname = 'rds_replication' AND pg_has_role(oid, 'USAGE'))),
  has_database_privilege(current_database(), 'CREATE'), current_setting('max_wal_senders')::int > 0 AND
  (SELECT count(*) FROM pg_replication_slots WHERE NOT starts_with(slot_name, %s)) < current_setting('max_replication_slots')::int"""
CURES = ["it is a standby: name its primary, or add target_session_attrs=primary", "set wal_level=logical there, and restart it",
         "its user needs ALTER ROLE ... REPLICATION", "its user needs GRANT CREATE ON DATABASE, for the publication",
         "it has no free slot: raise max_replication_slots and max_wal_senders"]


def prefix(source: Session, app: str) -> str:
    """Each attempt of a cluster has it, so that one can remove what another has left."""
    return PREFIX + hashlib.sha256(f"{app} {source.value('SELECT current_database()')}".encode()).hexdigest()[:8] + "_"


def obstacles(source: Session, own: str) -> list[str]:
    found = [f"the source cannot be followed: {cure}" for holds, cure in zip(source.rows(SERVER, own)[0], CURES) if not holds]
    for query, sentence in (
            (WITHOUT_IDENTITY, "following would make updates of {} fail in the source: add a primary key, or run ALTER TABLE ... "
                               "REPLICA IDENTITY FULL"),
            (WITHOUT_EQUALITY, "updates of {} cannot be followed, because a column has no equality: add a primary key, and run "
                               "ALTER TABLE ... REPLICA IDENTITY DEFAULT"),
            (FIRES_TWICE, "triggers of {} would fire here again: change their ENABLE ALWAYS or ENABLE REPLICA to ENABLE"),
            (PUBLISHED + " AND NOT pg_has_role(relowner, 'USAGE') ORDER BY 1",
             "the source's user may not publish {}: make it a member of their owners")):
        if tables := source.column(query):
            found.append(sentence.format(some(tables)))
    return found


def require_alone(source: Session, own: str) -> None:
    if not source.value("SELECT pg_try_advisory_lock(hashtextextended(%s, 0))", own) or source.value(
            "SELECT active FROM pg_replication_slots WHERE starts_with(slot_name, %s) AND active", own):
        raise Failed("another cluster with this APP_NAME follows the source")


def begin(source: Session, address: Address, own: str) -> str:
    """Returns the name. `source` is then in a transaction that sees exactly what the slot will not send."""
    remove(source, own)
    name, tables = own + secrets.token_hex(4), source.column(catalog.LOGGED_TABLES)
    # Not FOR ALL TABLES: updates of a later table without a key would fail.
    source.rows(f"SET LOCAL lock_timeout = '10s'; CREATE PUBLICATION {name}" + " FOR TABLE " * bool(tables)
                + ", ".join(f"ONLY {table}" for table in tables))
    slot = psycopg2.connect(address.url, password=address.password, connection_factory=psycopg2.extras.LogicalReplicationConnection)
    try:
        cursor = slot.cursor()
        cursor.execute(f"CREATE_REPLICATION_SLOT {name} LOGICAL pgoutput" + " (FAILOVER)" * (source.major >= 17))
        source.rows("BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY; SET TRANSACTION SNAPSHOT %s", cursor.fetchall()[0][2])
    finally:
        slot.close()
    if source.column(catalog.LOGGED_TABLES) != tables:
        raise Failed("the source's tables have changed while the slot was made")
    return name


def remove(source: Session, start: str, ends_senders: bool = True) -> list[str]:
    """The slots and publications of this database whose names begin so. Returns their names."""
    slots = "FROM pg_replication_slots WHERE starts_with(slot_name, %s) AND database = current_database()"
    in_use = [] if ends_senders else source.column(f"SELECT slot_name {slots} AND active", start)
    names = sorted({*source.column(f"SELECT slot_name {slots}", start),
                    *source.column("SELECT pubname FROM pg_publication WHERE starts_with(pubname, %s)", start)} - set(in_use))
    for name in names:
        for attempt in range(200):
            try:
                source.rows(f"SELECT pg_drop_replication_slot(slot_name) {slots}", name)
                break
            except psycopg2.OperationalError as error:
                if error.pgcode != IN_USE or attempt == 199:
                    raise
                if attempt % 20 == 19:
                    source.rows(f"SELECT pg_terminate_backend(active_pid) {slots}", name)
                time.sleep(0.05)
        source.rows(f"DROP PUBLICATION IF EXISTS {identifier(name)}")
    return names


def schema(programs: Path, address: Address, snapshot: str = "") -> dict[str, str]:
    """A digest of each definition."""
    done = subprocess.run([programs / "pg_dump", "--schema-only", "--no-password", "--no-publications", "--no-subscriptions",
                           "--lock-wait-timeout=20000", *([f"--snapshot={snapshot}"] if snapshot else []), f"--dbname={address.url}"],
                          env={"PGPASSWORD": address.password}, capture_output=True, text=True, errors="replace")
    if done.returncode != 0:
        raise Failed(f"the source's schema cannot be read: {first_error(done.stderr)}")
    parts = re.split(r"^-- Name: (.*?); Type: (.*?); Schema: (.*?); Owner: .*\n", done.stdout, flags=re.M)
    found: dict[str, str] = {}
    for name, kind, place, text in zip(*(parts[start::4] for start in range(1, 5))):
        if "LARGE OBJECT" not in name and not kind.startswith("BLOB"):
            key = f"{kind.lower()} {place + '.' if place != '-' else ''}{name}"
            statements = re.sub(r"(?m)^(--.*|\\unrestrict .*|SET default_table.*)?\n", "", text)
            found[key] = hashlib.sha256((found.get(key, "") + statements).encode()).hexdigest()[:16]
    return found

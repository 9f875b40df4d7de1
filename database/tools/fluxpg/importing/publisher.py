"""What following makes in the source: one publication and one slot, of the same name."""
import contextlib
import hashlib
import time

import psycopg2
import psycopg2.extras

from ..common import catalog
from ..common.errors import Failed
from ..common.session import Session
from ..common.text import some
from .arguments import Address
from .errors import first_error

PREFIX = "fluxpg_import_"
IN_USE, NO_OPERATOR = "55006", "42883"
PUBLISHED = f"SELECT {catalog.NAME} FROM {catalog.RELATIONS} AND relkind = 'r' AND relpersistence = 'p'"
WITHOUT_IDENTITY = PUBLISHED + """ AND relreplident <> 'f' AND NOT EXISTS (SELECT FROM pg_index WHERE indrelid = c.oid AND indisvalid
  AND indimmediate AND CASE relreplident WHEN 'd' THEN indisprimary WHEN 'i' THEN indisreplident END) ORDER BY 1"""
# Since PostgreSQL 18, a published table refuses updates if a generated column is among those that identify its rows.
GENERATED_IDENTITY = PUBLISHED + """ AND current_setting('server_version_num')::int >= 180000 AND EXISTS (
  SELECT FROM pg_attribute WHERE attrelid = c.oid AND attgenerated <> '' AND (relreplident = 'f' OR EXISTS (
    SELECT FROM pg_index WHERE indrelid = c.oid AND attnum = ANY (indkey[0:indnkeyatts - 1])
    AND CASE relreplident WHEN 'd' THEN indisprimary WHEN 'i' THEN indisreplident END))) ORDER BY 1"""
FIRE_TWICE = (f"SELECT {catalog.NAME} FROM {catalog.RELATIONS} AND relkind = 'r' "
              "AND c.oid IN (SELECT tgrelid FROM pg_trigger WHERE tgenabled IN ('A', 'R')) ORDER BY 1")
FIRES_TWICE = "triggers of {} would fire here again: change their ENABLE ALWAYS or ENABLE REPLICA to ENABLE"
# One column of each type in tables without a key.
COMPARED = f"""
SELECT format('SELECT FROM ONLY %s GROUP BY %I LIMIT 0', (array_agg(name))[1], (array_agg(attname))[1]), array_agg(name)
FROM ({catalog.KEYLESS}) keyless (name, id) JOIN pg_attribute ON attrelid = id AND attnum > 0 AND NOT attisdropped
WHERE attgenerated = '' GROUP BY atttypid"""
SLOTS = "FROM pg_replication_slots WHERE starts_with(slot_name, %s) AND database = current_database()"
TABLES_AT_ONCE = 40  # each takes a lock
SERVER = """
SELECT NOT pg_is_in_recovery(), current_setting('wal_level') = 'logical',
  (SELECT bool_or(rolsuper OR rolreplication OR rolname = 'rds_replication') FROM pg_roles
   WHERE rolname = current_user OR (rolname = 'rds_replication' AND pg_has_role(oid, 'USAGE'))),
  has_database_privilege(current_database(), 'CREATE'), current_setting('max_wal_senders')::int > 0 AND
  (SELECT count(*) FROM pg_replication_slots WHERE NOT starts_with(slot_name, %s)) < current_setting('max_replication_slots')::int"""
CURES = ["it is a standby: name its primary, or add target_session_attrs=primary",
         "set wal_level=logical there (under Patroni with `patronictl edit-config`), and restart it",
         "its user needs ALTER ROLE ... REPLICATION", "its user needs GRANT CREATE ON DATABASE, for the publication",
         "it has no free slot: raise max_replication_slots and max_wal_senders"]


def prefix(source: Session, app: str) -> str:
    """Each attempt of a cluster has it, so that one can remove what another has left."""
    return PREFIX + hashlib.sha256(f"{app} {source.value('SELECT current_database()')}".encode()).hexdigest()[:8] + "_"


def obstacles(source: Session, own: str) -> list[str]:
    found = [f"the source cannot be replicated: {cure}" for holds, cure in zip(source.rows(SERVER, own)[0], CURES) if not holds]
    for query, sentence in (
            (WITHOUT_IDENTITY, "replication would make updates of {} fail in the source: add a primary key, or run ALTER TABLE ... "
                               "REPLICA IDENTITY FULL"),
            (GENERATED_IDENTITY, "replication would make updates of {} fail in the source, because a generated column is part of the "
                                 "replica identity: choose a key without one, with ALTER TABLE ... REPLICA IDENTITY USING INDEX"),
            (FIRE_TWICE, FIRES_TWICE),
            (PUBLISHED + " AND NOT pg_has_role(relowner, 'USAGE') ORDER BY 1",
             "the source's user may not publish {}: make it a member of their owners")):
        if tables := source.column(query):
            found.append(sentence.format(some(tables)))
    if tables := _without_equality(source):
        found.append(f"updates of {some(tables)} cannot be replicated, because a column has no equality: add a primary key")
    return found


def _without_equality(source: Session) -> list[str]:
    """PostgreSQL needs the same of a type to group by it as to find a row by it."""
    return sorted({table for query, tables in source.rows(COMPARED)
                   if (error := source.attempt(f"PREPARE compared AS {query}; DEALLOCATE compared")) and error.pgcode == NO_OPERATOR
                   for table in tables})


def published(source: Session, name: str) -> list[str]:
    return source.column(f"SELECT {catalog.NAME} FROM pg_publication_rel JOIN pg_publication p ON p.oid = prpubid "
                         "JOIN pg_class c ON c.oid = prrelid JOIN pg_namespace n ON n.oid = relnamespace WHERE pubname = %s", name)


def release_keyless(source: Session, name: str) -> list[str]:
    """A table that has lost its key could not be updated while we publish it. Returns those tables."""
    keyless = {*source.column(WITHOUT_IDENTITY), *source.column(GENERATED_IDENTITY)}
    return [table for table in keyless and keyless & set(published(source, name))
            if not source.attempt(f"SET LOCAL lock_timeout = '1s'; ALTER PUBLICATION {name} DROP TABLE ONLY {table}")]


def take_lock(source: Session, own: str) -> bool:
    """An attempt to copy holds this lock to its end."""
    return bool(source.value("SELECT pg_try_advisory_lock(hashtextextended(%s, 0))", own))


def require_alone(source: Session, own: str) -> None:
    if not take_lock(source, own) or source.value(f"SELECT active {SLOTS} AND active", own):
        raise Failed("another cluster with this APP_NAME replicates from the source")


def _replication(address: Address) -> "contextlib.closing[psycopg2.extras.LogicalReplicationConnection]":
    return contextlib.closing(psycopg2.connect(address.url, password=address.password,
                                               connection_factory=psycopg2.extras.LogicalReplicationConnection))


def require_replication(address: Address) -> None:
    try:
        with _replication(address) as connection:
            connection.cursor().execute("IDENTIFY_SYSTEM")
    except psycopg2.Error as error:
        raise Failed(f"the source refuses a connection for replication ({first_error(str(error))}): allow it, and use the direct "
                     "address of PostgreSQL") from None


def begin(source: Session, address: Address, name: str) -> None:
    """`source` is then in a transaction that sees exactly what the slot will not send."""
    tables = source.column(catalog.LOGGED_TABLES)
    # Not FOR ALL TABLES: updates of a later table without a key would fail.
    source.rows(f"CREATE PUBLICATION {name}")
    for start in range(0, len(tables), TABLES_AT_ONCE):
        source.rows(f"SET LOCAL lock_timeout = '10s'; ALTER PUBLICATION {name} ADD TABLE "
                    + ", ".join(f"ONLY {table}" for table in tables[start:start + TABLES_AT_ONCE]))
    with _replication(address) as slot:
        cursor = slot.cursor()
        cursor.execute(f"CREATE_REPLICATION_SLOT {name} LOGICAL pgoutput" + " (FAILOVER)" * (source.major >= 17))
        source.rows("BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY; SET TRANSACTION SNAPSHOT %s", cursor.fetchall()[0][2])
    if source.column(catalog.LOGGED_TABLES) != tables:
        raise Failed("the source's tables have changed while the slot was made")


def present(source: Session, start: str, also_in_use: bool = True) -> list[str]:
    """The slots and publications of this database whose names begin so."""
    in_use = [] if also_in_use else source.column(f"SELECT slot_name {SLOTS} AND active", start)
    return sorted({*source.column(f"SELECT slot_name {SLOTS}", start),
                   *source.column("SELECT pubname FROM pg_publication WHERE starts_with(pubname, %s)", start)} - set(in_use))


def remove(source: Session, start: str, ends_senders: bool = True) -> list[str]:
    """Those that present() finds. Returns their names."""
    names = present(source, start, ends_senders)
    for name in names:
        for attempt in range(200):
            try:
                source.rows(f"SELECT pg_drop_replication_slot(slot_name) {SLOTS}", name)
                break
            except psycopg2.OperationalError as error:
                if error.pgcode != IN_USE or attempt == 199:
                    raise
                if attempt % 20 == 19:
                    source.rows(f"SELECT pg_terminate_backend(active_pid) {SLOTS}", name)
                time.sleep(0.05)
        tables = published(source, name)
        for first in range(0, len(tables), TABLES_AT_ONCE):  # DROP PUBLICATION would lock all of its entries at once
            source.attempt(f"SET LOCAL lock_timeout = '1s'; ALTER PUBLICATION {source.identifier(name)} DROP TABLE "
                           + ", ".join(f"ONLY {table}" for table in tables[first:first + TABLES_AT_ONCE]))
        source.rows(f"DROP PUBLICATION IF EXISTS {source.identifier(name)}")
    return names

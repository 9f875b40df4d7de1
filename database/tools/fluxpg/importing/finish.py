"""`fluxpgctl import finish`: brings the last changes over, and opens the database."""
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor

from ..common.errors import Failed
from ..common.session import Session, identifier
from . import catalog, comparison, following, publisher, record
from .errors import megabytes, some
from .node import Node, open_source
from .record import SUBSCRIPTION, Progress, Record

STANDS_STILL = 30  # seconds without progress after which the wait for the last change ends
WATCH_FOR_WRITES = 0.5
COUNT_UP_TO = 300_000_000  # bytes, so that the pause stays short
APPLIED = f"SELECT remote_lsn FROM pg_replication_origin_status, pg_subscription s WHERE external_id = 'pg_' || s.oid AND {following.OWN}"
WRITERS = """SELECT (SELECT count(*) FROM pg_stat_activity WHERE datname = current_database() AND backend_xid IS NOT NULL
  AND usesysid IS NOT NULL) + (SELECT count(*) FROM pg_prepared_xacts WHERE database = current_database())"""
LARGE_OBJECTS = """SELECT oid, md5(lo_get(oid)), pg_get_userbyid(lomowner), ARRAY(SELECT ARRAY[privilege_type, CASE grantee WHEN 0 THEN ''
  ELSE pg_get_userbyid(grantee)::text END] FROM aclexplode(lomacl) WHERE grantee <> lomowner ORDER BY 1) FROM pg_largeobject_metadata"""
STILL_WRITTEN = "the source is still written to. Stop the application, then type this again"


def _await_last_change(origin: Session, target: Session) -> None:
    """A commit of our own makes the source flush and send all earlier ones."""
    last = origin.value("SELECT pg_logical_emit_message(true, 'fluxpg', '')::text")
    received, moved, told = None, time.monotonic(), time.monotonic()
    while True:
        now = target.value(following.RECEIVED)
        if now and (behind := int(target.value("SELECT %s::pg_lsn - %s", last, now))) <= 0:
            return
        if now and now != received:
            received, moved = now, time.monotonic()
        if now and time.monotonic() - told > 3:
            told = time.monotonic()
            print(f"Waiting for the last change: {megabytes(behind)} behind.", flush=True)
        if time.monotonic() - moved > STANDS_STILL:
            raise Failed(f"the source's changes do not arrive: {following.last_error() or 'see `fluxpgctl status`'}")
        time.sleep(0.01)


def _copy_table(origin: Session, target: Session, table: str) -> None:
    columns = origin.value("SELECT '(' || string_agg(quote_ident(attname), ', ') || ')' FROM pg_attribute WHERE attrelid = %s::regclass "
                           "AND attnum > 0 AND NOT attisdropped AND attgenerated = ''", table) or ""
    with tempfile.TemporaryFile() as rows:
        origin.connection.cursor().copy_expert(f"COPY {table} {columns} TO STDOUT", rows)
        rows.seek(0)
        target.rows(f"DELETE FROM ONLY {table}")
        target.connection.cursor().copy_expert(f"COPY {table} {columns} FROM STDIN", rows)


def _copy_large_objects(origin: Session, target: Session, renamed: dict[str, str]) -> int:
    theirs = {oid: (digest, renamed.get(owner, owner), sorted([right, renamed.get(role, role)] for right, role in rights))
              for oid, digest, owner, rights in origin.rows(LARGE_OBJECTS)}
    ours = {oid: (digest, owner, sorted(rights)) for oid, digest, owner, rights in target.rows(LARGE_OBJECTS)}
    changed = [oid for oid in theirs.keys() | ours.keys() if theirs.get(oid) != ours.get(oid)]
    for oid in changed:
        if oid in ours:
            target.rows("SELECT lo_unlink(%s::oid)", oid)
        if oid in theirs:
            target.rows("SELECT lo_from_bytea(%s::oid, %s)", oid, origin.value("SELECT lo_get(%s::oid)", oid))
            target.rows(f"ALTER LARGE OBJECT {oid} OWNER TO {identifier(theirs[oid][1])}")
            for right, role in theirs[oid][2]:
                target.rows(f"GRANT {right} ON LARGE OBJECT {oid} TO {identifier(role) if role else 'PUBLIC'}")
    return len(changed)


def _copy_the_rest(origin: Session, target: Session, imported: Record, sequences: dict[str, str]) -> list[str]:
    """What logical replication does not carry."""
    published = origin.column("SELECT format('%%I.%%I', schemaname, tablename) FROM pg_publication_tables WHERE pubname = %s",
                              imported.slot)
    followed = set(published) & set(target.column("SELECT srrelid::regclass::text FROM pg_subscription_rel"))
    others = [table for table in origin.column(catalog.TABLES) if table not in followed]
    target.rows("SET LOCAL session_replication_role = replica")
    for table in others:
        _copy_table(origin, target, table)
    objects = _copy_large_objects(origin, target, imported.renamed)
    target.rows("SELECT setval(name, (state::text[])[1]::bigint, (state::text[])[2]::bool) "
                "FROM unnest(%s::text[], %s::text[]) given (name, state)", list(sequences), list(sequences.values()))
    views = comparison.differing(imported.views, comparison.versions(origin, origin.column(catalog.FILLED_VIEWS)))
    for view in views:
        target.rows(f"REFRESH MATERIALIZED VIEW {view}")
    return [sentence for sentence, applies in (
        (f"Copied at the finish, because they were not followed: {some(others)}.", others),
        (f"{objects} large objects had changed, and were copied at the finish.", objects),
        (f"Computed anew at the finish, because the source had refreshed them: {some(views)}.", views)) if applies]


def _count(origin: Session, target: Session) -> str:
    tables = origin.column(catalog.TABLES)
    small = target.column("SELECT name FROM (SELECT name, sum(pg_relation_size(name)) OVER (ORDER BY pg_relation_size(name), name) total "
                          "FROM unnest(%s::text[]) name) sizes WHERE total <= %s", tables, COUNT_UP_TO)
    rows = comparison.require_equal_counts(origin, target, small)
    large = [table for table in tables if table not in set(small)]
    return (f"Equal to the source at the finish: all sequences, and the numbers of rows in {len(small)} tables ({rows:,} in all)."
            + f" Too large to count again: {some(large)}." * bool(large))


def _require_same_schema(now: dict[str, str], origin: Session, imported: Record) -> None:
    changed = sorted(name for name in now.keys() | imported.schema.keys() if now.get(name) != imported.schema.get(name))
    changed += ["the memberships of roles"] * (list(map(list, origin.rows(catalog.MEMBERSHIPS))) != imported.memberships)
    if changed:
        raise Failed(f"the source's schema has changed since the copy: {some(changed)}. Make the same changes here, with "
                     "`psql -U postgres` in this container, and add --accept-schema. Or cancel, and begin again")


def unsubscribe(target: Session) -> None:
    target.rows(f"ALTER SUBSCRIPTION {SUBSCRIPTION} DISABLE; ALTER SUBSCRIPTION {SUBSCRIPTION} SET (slot_name = NONE)")


def finish(node: Node, target: Session, imported: Record, accepts_schema: bool) -> None:
    """One transaction opens the database, so after a failure or a failover the source is still followed."""
    following.require_own(node)
    address = node.source(target)
    with open_source(address) as origin, ThreadPoolExecutor(1) as thread:
        following.require_slot(origin, imported)
        schema = thread.submit(publisher.schema, node.programs, address)
        _await_last_change(origin, target)
        began, applied, names = time.monotonic(), target.value(APPLIED), origin.column(catalog.SEQUENCES)
        sequences = comparison.sequences(origin, names)

        def require_quiet() -> None:
            time.sleep(max(began + WATCH_FOR_WRITES - time.monotonic(), 0))
            _await_last_change(origin, target)
            if origin.value(WRITERS) or target.value(APPLIED) != applied or comparison.sequences(origin, names) != sequences:
                raise Failed(STILL_WRITTEN)

        if not accepts_schema:
            _require_same_schema(schema.result(), origin, imported)
        target.rows("BEGIN")
        try:
            notes = _copy_the_rest(origin, target, imported, sequences) + ["The schema was not compared at the finish."] * accepts_schema
            checked = _count(origin, target)
        except Exception:
            target.rows("ROLLBACK")
            require_quiet()  # the likelier cause
            raise
        require_quiet()
        unsubscribe(target)
        target.rows(f"DROP SUBSCRIPTION {SUBSCRIPTION}")
        record.set_progress(target, Progress("finished", False, notes, checked))
        target.rows("SET LOCAL synchronous_commit = on; COMMIT")
        print(f"{checked}\nThe database {imported.database} takes writes now. Connect the application.", flush=True)
        following.remove_from_source(node, target, imported, origin)

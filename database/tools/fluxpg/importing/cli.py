"""Brings a database in. docs/importing.md is the manual.

As `fluxpgctl import ...`, for people:
  import check [--follow] [URL]    what would prevent an import of URL or IMPORT_FROM; changes nothing, and needs no cluster
  import report                    what the import has checked, changed and left out
  import finish [--accept-schema]  with IMPORT_FOLLOW=on, after the application's last write: opens this database
  import cancel [URL]              ends the import, and removes its slot and publication from the source. With URL: without a cluster

For fluxpgd:
  import look                      keeps following, and prints what `status` shows
"""
import json
import os
import sys
from pathlib import Path

import psycopg2

from ..common.errors import Failed
from ..common.host import become_postgres
from ..common.session import Session
from . import catalog, finish, following, publisher, record, source
from .arguments import address, initdb_options
from .errors import first_error, megabytes, some
from .node import Node, open_source
from .record import SUBSCRIPTION, Progress, Record

OPTIONS = {"check": "--follow", "finish": "--accept-schema", "cancel": "", "report": "", "look": ""}
ON = ("on", "true", "yes", "y", "1")


def check(url: str, follows: bool) -> int:
    origin = address(url or os.environ.get("IMPORT_FROM") or Path(os.environ.get("IMPORT_FROM_FILE", "/dev/null")).read_text())
    with open_source(origin) as session:
        session.rows("BEGIN READ ONLY")
        found, major = source.examine(session), int(os.environ["PG_MAJOR"])
        print(f"{origin.place}: PostgreSQL {found.major}, {megabytes(found.size)} in {len(session.column(catalog.TABLES))} tables. "
              f"Each node needs {megabytes(found.size * 4 // 3)} free.")
        print(f"Encoding {found.encoding}, locale {found.row['datcollate']}, extensions: {some(found.extensions)}.")
        of_import = source.obstacles(session, found, major, initdb_options(os.environ.get("POSTGRES_INITDB_ARGS", "")).chosen)
        of_following = publisher.obstacles(session, publisher.PREFIX)
        for what, obstacles in (("An import", of_import), ("IMPORT_FOLLOW=on", of_following)):
            print(f"{what} is prevented:" if obstacles else f"Nothing {'else ' * bool(of_import)}prevents {what.replace('An', 'an')}.",
                  *(f"\n  - {sentence}" for sentence in obstacles), sep="")
        if not session.value("SELECT has_table_privilege('pg_authid', 'SELECT')"):
            print("This user may not read passwords, so other roles than POSTGRES_USER will need new ones.")
        if not of_following and session.value("SELECT current_setting('max_slot_wal_keep_size') = '-1'"):
            print("While it is followed, the source keeps its WAL for this cluster without a limit. Consider max_slot_wal_keep_size.")
    return int(bool(of_import or (follows and of_following)))


def report(node: Node, imported: Record) -> None:
    with node.session("postgres") as session:
        now = record.progress(session)
    state = f" The source is {'followed' if now.state == 'following' else f'no longer followed: the import was {now.state}'}."
    print(f"{imported.place} was imported as the database {imported.database}." + state * bool(imported.slot))
    print("\n".join(filter(None, (imported.checked, now.checked))))
    notes = imported.notes + now.notes
    print("Changed or left out:" if notes else "Nothing was changed or left out.", *(f"\n  - {note}" for note in notes), sep="")


def _take_turn(target: Session) -> Progress:
    if target.value("SELECT pg_is_in_recovery()"):
        raise Failed("Type this on the primary. `fluxpgctl status` names it")
    target.rows("SELECT pg_advisory_lock(hashtext(%s))", SUBSCRIPTION)
    return record.progress(target)


def end(node: Node, imported: Record, verb: str, accepts_schema: bool) -> None:
    if not imported.slot:
        raise Failed("This import is complete: without IMPORT_FOLLOW=on, it has made nothing in the source")
    with node.session(imported.database) as target:
        now = _take_turn(target)
        if now.state == "following" and verb == "finish":
            finish.finish(node, target, imported, accepts_schema)
        elif now.state not in ("following", {"finish": "finished", "cancel": "cancelled"}[verb]):
            raise Failed(f"The import was {now.state} already")
        else:
            following.require_own(node)
            if now.state == "following":
                target.rows("BEGIN; SET LOCAL synchronous_commit = on")
                finish.unsubscribe(target)
                record.set_progress(target, Progress("cancelled"))
                target.rows("COMMIT")
            print(f"The import is {record.progress(target).state}.", flush=True)
            if not now.is_removed:
                following.remove_from_source(node, target, imported)
    print("The source has nothing of ours any more.")


def remove_leftovers(url: str) -> None:
    """Without APP_NAME, those of any cluster, unless it is connected."""
    with open_source(address(url)) as origin:
        app = os.environ.get("APP_NAME")
        if origin.value("SELECT true FROM pg_stat_activity WHERE application_name = 'fluxpg-import' AND state <> 'idle' "
                        "AND datname = current_database() AND pid <> pg_backend_pid()"):
            raise Failed("A cluster still imports this database. Type `fluxpgctl import cancel` in one of its nodes")
        names = publisher.remove(origin, publisher.prefix(origin, app) if app else publisher.PREFIX, ends_senders=False)
    print(f"Removed from the source: {some(names)}." if names else "The source has no unused slot or publication of ours.")


def cancel_copy(node: Node) -> None:
    if not node.wish.get("import_from") or (node.data / "PG_VERSION").exists():
        raise Failed("There is no import to cancel")
    node.cancel_copy()
    print("The import is cancelled. The cluster stays without a database until you change IMPORT_FROM or IMPORT_FOLLOW.", flush=True)
    with open_source(address(node.wish["import_from"])) as origin:
        publisher.remove(origin, publisher.prefix(origin, node.app))
    print("The source has nothing of ours any more.")


def _run(verb: str, options: set[str], url: str) -> int:
    if verb == "check":
        return check(url, bool(options) or os.environ.get("IMPORT_FOLLOW", "").strip().lower() in ON)
    if url:
        remove_leftovers(url)
        return 0
    node = Node()
    imported = record.read(node.data)
    if not imported and verb == "cancel":
        cancel_copy(node)
    elif not imported:
        raise Failed("This node has no imported database yet" if node.wish.get("import_from") and not (node.data / "PG_VERSION").exists()
                     else "This database was not imported, or by a release without a report")
    elif verb == "look":
        print(json.dumps(following.look(node, imported).fields()))
    elif verb == "report":
        report(node, imported)
    else:
        end(node, imported, verb, bool(options))
    return 0


def main(arguments: list[str]) -> int:
    verb, *rest = arguments or [""]
    options, urls = {word for word in rest if word.startswith("-")}, [word for word in rest if not word.startswith("-")]
    if {"-h", "--help"} & {verb, *options}:
        print(__doc__)
        return 0
    if verb not in OPTIONS or options - {OPTIONS[verb]} or len(urls) > (verb in ("check", "cancel")):
        print(__doc__, file=sys.stderr)
        return 64
    if verb != "check":
        become_postgres()
    try:
        return _run(verb, options, "".join(urls))
    except (Failed, OSError, psycopg2.Error) as error:
        print(f"import {verb}: {first_error(str(error), 1000)}.", file=sys.stderr)
    except KeyboardInterrupt:
        return 130
    return 1

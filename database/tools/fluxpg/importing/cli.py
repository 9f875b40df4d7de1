"""Brings a database in. docs/tasks/move-in.md is the manual.

As `fluxpgctl import ...`, for people:
  import check [--follow] [URL]    rehearses an import of URL or IMPORT_FROM; changes nothing there, and needs no cluster
  import report                    what the import has checked, changed and left out; fails if the source has changed since
  import acknowledge               ends the warning about what the import could not carry over
  import finish                    with IMPORT_FOLLOW=on: proves that this database equals the source, and opens it
    --wait                         compare while the application still runs, then wait for Enter
    --end-clients                  compare while it still runs, then make the source read-only and end its clients
    --ignore-clients               go on although other clients are connected to the source
    --accept-schema                repeat here what has changed in the source's schema
  import retry [--accept-schema]   goes on after an error that has stopped the import
  import open                      opens this database although the source is lost
  import cancel [URL]              ends the import, and removes its slot and publication from the source. With URL: without a cluster

For fluxpgd:
  import look                      keeps following, and prints what `status` shows
"""
import json
import os
import signal
import sys
import time

import psycopg2

from ..common.errors import Failed
from ..common.host import become_postgres
from ..common.session import Session
from ..common.text import some
from . import check, comparison, failed_attempts, finish, following, incomplete, leftovers, opening, publisher, record
from .arguments import source_address
from .errors import first_error
from .node import Node, open_source
from .record import SUBSCRIPTION, Progress, Record

OPTIONS = {"check": "--follow", "finish": "--accept-schema --wait --end-clients --ignore-clients", "retry": "--accept-schema", "open": "",
           "cancel": "", "report": "", "acknowledge": "", "look": ""}
ENDS = {"finish": "finished", "cancel": "cancelled", "open": "opened"}
COPY_ENDS_WITHIN = 20  # seconds after it was cancelled


def _require_unchanged_source(node: Node, imported: Record) -> None:
    """People delete the source after this answer, so it must hold now."""
    unknown = "It is not known whether the source has changed since the copy, because"
    if not imported.baseline:
        raise Failed(f"{unknown} an older release has made that copy")
    if not node.variables.get("import_from"):
        raise Failed(f"{unknown} IMPORT_FROM is not set")
    try:
        source = source_address(node.variables["import_from"])
        # Another server may have the same snapshot by chance.
        change = comparison.later_writes(source, imported.baseline | ({} if source.place == imported.place else {"snapshot": None}))
    except Failed as error:
        raise Failed(f"{unknown} {error}") from None
    if change:
        raise Failed(change)
    print("Equal to the source now: its tables, sequences, large objects and rights have not changed since the copy.")


def report(node: Node, imported: Record) -> None:
    with node.session("postgres") as session:
        now, missing, unread = record.progress(session), incomplete.listed(session, imported), incomplete.unread(session, imported)
    state = f" The source is {'followed' if now.state == 'following' else f'no longer followed: the import was {now.state}'}."
    print(f"{imported.place} was imported as the database {imported.database}." + state * bool(imported.slot))
    for checked in filter(None, (imported.checked, now.checked)):
        print(checked.replace("Equal to the source at", "Compared with the source at", 1))  # it may have changed since
    if lost := [note for note in missing if note != now.checked]:
        print("Not carried over, or not proved to be here:", *(f"\n  - {note}" for note in lost), sep="")
    if notes := [note for note in imported.notes + now.notes if note not in missing]:
        print("Changed or left out:", *(f"\n  - {note}" for note in notes), sep="")
    print("No import copies pg_hba.conf, or the server's settings that do not change the results of queries.")
    if unread:
        print("When you have dealt with what is missing, run `fluxpgctl import acknowledge` on the primary.")
    if not imported.slot:
        sys.stdout.flush()  # the look may take as long as reading all rows
        _require_unchanged_source(node, imported)


def acknowledge(node: Node, imported: Record) -> None:
    with node.session("postgres") as session:
        _require_primary(session)
        notes = incomplete.acknowledge(session, imported)
    print("Acknowledged, so `status` no longer warns of this:" if notes else "There is nothing to acknowledge.",
          *(f"\n  - {note}" for note in notes), sep="")


def _require_primary(session: Session) -> None:
    if session.value("SELECT pg_is_in_recovery()"):
        raise Failed("Run this on the primary. `fluxpgctl status` names it")


def _take_lock(target: Session) -> Progress:
    _require_primary(target)
    target.rows("SELECT pg_advisory_lock(hashtext(%s))", SUBSCRIPTION)
    return record.progress(target)


def _retry(node: Node, target: Session, imported: Record, accepts_schema: bool) -> None:
    try:
        finish.catch_up(node, target, imported, accepts_schema)
    except (Failed, psycopg2.Error) as error:
        if not accepts_schema:
            following.stop(target, first_error(str(error)))
        raise
    following.resume(target)
    print("Replication from the source has resumed." if following.has_resumed(target) else
          "Replication is enabled again, but nothing has arrived yet. `fluxpgctl status` shows whether it runs.")


def _cancel(node: Node, target: Session) -> None:
    following.require_own(node)
    with target.transaction():
        target.rows("SET LOCAL synchronous_commit = on")
        following.unsubscribe(target)
        record.set_progress(target, Progress("cancelled"))


def _state_of_source(node: Node, target: Session, imported: Record) -> str:
    """The import has ended, so a source that cannot be read is no failure of the command."""
    try:
        origin = open_source(node.source(target))
    except Failed as error:
        return f"The source was not checked for anything of ours: {error}."
    with origin:
        return leftovers.sentence(origin, imported.slot)


def act(node: Node, imported: Record, verb: str, options: set[str]) -> None:
    if not imported.slot:
        raise Failed("This import is complete: without IMPORT_FOLLOW=on, it has made nothing in the source")
    with node.session(imported.database) as target:
        now = _take_lock(target)
        if verb == "open" and target.value(f"SELECT true FROM pg_subscription WHERE {following.OWN}"):
            return opening.open_without_source(node, target, imported, now)
        if now.state == "following" and verb == "retry":
            return _retry(node, target, imported, bool(options))
        if now.state == "following" and verb == "finish":
            finish.finish(node, target, imported, options)
        elif now.state not in ("following", ENDS.get(verb)):
            raise Failed(f"The import was {now.state} already")
        else:
            if now.state == "following":
                _cancel(node, target)
            print(f"The import is {record.progress(target).state}.", flush=True)
            following.clean_up(node, target, imported)
        print(_state_of_source(node, target, imported))


def remove_leftovers(url: str) -> None:
    """Without APP_NAME, those of any cluster, unless it is connected."""
    with open_source(source_address(url)) as origin:
        app = os.environ.get("APP_NAME")
        if origin.value("SELECT true FROM pg_stat_activity WHERE application_name = 'fluxpg-import' AND state <> 'idle' "
                        "AND datname = current_database() AND pid <> pg_backend_pid()"):
            raise Failed("A cluster still imports this database. Run `fluxpgctl import cancel` in one of its nodes")
        start = publisher.prefix(origin, app) if app else publisher.PREFIX
        names = leftovers.remove(origin, start, ends_senders=False)
        print(f"Removed from the source: {some(names)}." if names else "The source has no unused slot or publication of ours.")
        in_use = publisher.present(origin, start)
        print(f"These stay, because a cluster uses them: {some(in_use)}." if in_use else leftovers.sentence(origin, start))


def cancel_copy(node: Node) -> None:
    if not node.variables.get("import_from") or (node.data / "PG_VERSION").exists():
        raise Failed("There is no import to cancel")
    node.cancel_copy()
    print("The import is cancelled. The cluster stays without a database until you change IMPORT_FROM or IMPORT_FOLLOW.", flush=True)
    with open_source(source_address(node.variables["import_from"])) as origin:
        own, end = publisher.prefix(origin, node.app), time.monotonic() + COPY_ENDS_WITHIN
        while not publisher.take_lock(origin, own) and time.monotonic() < end:  # the copy may be just about to make its slot
            leftovers.remove(origin, own)
            time.sleep(0.5)
        leftovers.remove(origin, own)
        print(leftovers.sentence(origin, own))


def _run(verb: str, options: set[str], url: str) -> int:
    if verb == "check":
        return check.check(url, bool(options))
    if url:
        remove_leftovers(url)
        return 0
    node = Node()
    imported = record.read(node.data)
    if not imported and verb == "cancel":
        cancel_copy(node)
    elif verb == "retry" and node.variables.get("import_from") and not (node.data / "PG_VERSION").exists():
        failed_attempts.lift(node)
        print("The import is tried again. `fluxpgctl status` shows its progress.")
    elif not imported:
        is_awaited = node.variables.get("import_from") and not (node.data / "PG_VERSION").exists()
        raise Failed("This node has no imported database yet" if is_awaited
                     else "This database was not imported, or by a release without a report")
    elif verb == "look":
        print(json.dumps(following.look(node, imported).fields()))
    elif verb == "report":
        report(node, imported)
    elif verb == "acknowledge":
        acknowledge(node, imported)
    else:
        act(node, imported, verb, options)
    return 0


def main(arguments: list[str]) -> int:
    verb, *rest = arguments or [""]
    options, urls = {word for word in rest if word.startswith("-")}, [word for word in rest if not word.startswith("-")]
    if {"-h", "--help"} & {verb, *options}:
        print(__doc__)
        return 0
    if verb not in OPTIONS or options - set(OPTIONS[verb].split()) or len(urls) > (verb in ("check", "cancel")):
        print(__doc__, file=sys.stderr)
        return 64
    for number in (signal.SIGTERM, signal.SIGHUP):  # so that a read-only source takes writes again
        signal.signal(number, signal.default_int_handler)
    try:
        url = "".join(urls) or (check.source_of_environment() if verb == "check" else "")
        become_postgres()
        return _run(verb, options, url)
    except (Failed, OSError, psycopg2.Error) as error:
        print(f"import {verb}: {first_error(str(error), 1000)}.", file=sys.stderr)
    except KeyboardInterrupt:
        return 130
    return 1

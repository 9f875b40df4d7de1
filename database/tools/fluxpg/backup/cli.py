"""Backups with pgBackRest, and nightly dumps. docs/reference/backups.md and dumps.md tell how to use them.

As `fluxpgctl backup ...`, for people:
  backup now [full]         makes a backup, on the primary
  backup list               the complete backups, and which moments can be restored
  backup list --drops       when tables and databases were dropped or truncated
  backup extract --at TIME [--database NAME] [--table NAME]... [--scratch FOLDER] [--into NAME]
                            writes what pg_dump would have at that time: '2026-12-24 18:00:00' in UTC, with a zone, '10m ago' or latest
                            --into makes a new database instead, and prints the command that copies missing rows back
                            --column NAME... writes only these values of one table, as COPY does
  backup copy-back --from NAME --to NAME --table NAME... [--large-objects] [--no-triggers]
                            that command: compares the tables of both databases, and inserts the rows that --to lacks
  backup check [--restore]  tests the archive; with --restore also RESTORE=latest, in a scratch directory
  backup activate           in a restored cluster: turns on subscriptions, scheduled jobs and alerts
  backup take-over          the same, and it gets the repository of a cluster that is gone
Without a repository, or with --dumps, the commands now, list, extract and check work with the nightly dumps, on any node.

For supervisord and Patroni:
  backup run                on every node: the primary starts each backup when it is due
  backup prove              the weekly restore test
  backup restore            makes the data of a new cluster from the repository
  backup timeline           the highest timeline in the repository, for the first promotion after a recovery

For fluxpgd:
  backup look [--first]     what the repository holds, while there is no primary. --first forgets the earlier looks
  backup look --end         notes for the next looks how far a restore would come
  backup give-up-wal        discards the WAL that the repository does not take, because the disk needs the space
  backup make-dump          makes a nightly dump
  backup copy-dump TIME     copies one from another node
  backup verify-dump TIME   reads its checksums
"""
import contextlib
import functools
import getopt
import os
import signal
import subprocess
import sys
from collections.abc import Callable
from pathlib import Path

from ..common.host import become_postgres
from ..contract import SUPERVISOR_SOCKET
from . import commands, extract, restorable, restore, restore_test, service, settings, wal_queue
from .dumps import commands as dump_commands
from .dumps import copies, making, on_disk
from .errors import Failed
from .into import copy_back, loading

Verb = Callable[[settings.Settings], None]
VERBS: dict[str, Verb] = {
    "run": service.run, "restore": restore.restore, "check": commands.check, "prove": restore_test.run,
    "check --restore": commands.check_restore, "now": functools.partial(commands.now, kind="diff"), "timeline": commands.show_timeline,
    "give-up-wal": lambda _: wal_queue.make_room(settings.WAL), "activate": commands.activate, "take-over": commands.take_over,
    "look": restorable.look, "look --first": functools.partial(restorable.look, is_first=True), "look --end": restorable.read_end,
    **{f"now {kind}": functools.partial(commands.now, kind=kind) for kind in ("full", "diff", "incr")}}
ON_A_NODE = Path(SUPERVISOR_SOCKET)


def _request(arguments: list[str]) -> extract.Request:
    try:
        options, rest = getopt.gnu_getopt(arguments, "d:t:", ["at=", "database=", "table=", "scratch=", "into=", "column="])
    except getopt.GetoptError as error:
        sys.exit(f"backup extract: {error}. It takes --at, --database, --table, --column, --scratch and --into")
    given = {{"-d": "--database", "-t": "--table"}.get(name, name): value for name, value in options}
    if "--into" in given:
        try:
            loading.require_name(given["--into"])
        except Failed as error:
            sys.exit(str(error))
        if not ON_A_NODE.exists():
            sys.exit("--into makes a database in a running cluster, so run this in the container of a node")
    if rest or not all(value for _, value in options) or "--at" not in given:
        sys.exit("backup extract needs --at TIME, and a value for each option. Put a value with blanks in quotes: --at '10m ago'")
    tables = [value for name, value in options if name in ("-t", "--table")]
    columns = [value for name, value in options if name == "--column"]
    if columns and (len(tables) != 1 or "--into" in given):
        sys.exit("--column needs exactly one --table, and does not work with --into")
    return extract.Request(given["--at"], given.get("--database", ""), tables, Path(given.get("--scratch", settings.HOME)).absolute(),
                           given.get("--into", ""), columns)


def _copy_back(arguments: list[str]) -> Verb:
    try:
        options, rest = getopt.gnu_getopt(arguments, "t:", ["from=", "to=", "table=", "large-objects", "no-triggers"])
    except getopt.GetoptError as error:
        sys.exit(f"backup copy-back: {error}. It takes --from, --to, --table, --large-objects and --no-triggers")
    given, typed = dict(options), [value for name, value in options if name in ("-t", "--table")]
    if rest or not typed or not all([*typed, given.get("--from"), given.get("--to")]) or given["--from"] == given["--to"]:
        sys.exit("backup copy-back needs --from DATABASE, --to with another database, and --table NAME for each table")
    return functools.partial(copy_back.copy_back, new=given["--from"], old=given["--to"], typed=typed,
                             with_large_objects="--large-objects" in given, with_triggers="--no-triggers" not in given)


def _reader(arguments: list[str], conf: str) -> Verb | None:
    """These only read the repository, so they also run in a container that is no node."""
    if arguments[:1] == ["extract"]:
        return functools.partial(extract.extract, conf=conf, request=_request(arguments[1:]))
    if arguments == ["reach"]:
        return functools.partial(commands.reach_repository, conf=conf)
    if arguments in (["list"], ["list", "--drops"]):
        return functools.partial(commands.show_list, conf=conf, of_drops=len(arguments) == 2)
    return None


def _of_dumps(arguments: list[str]) -> Verb:
    match arguments:
        case ["make-dump"] | ["now"] | ["now", "full"]:
            return making.make
        case ["copy-dump", time] if time.isdecimal():
            return functools.partial(copies.fetch, time=int(time))
        case ["verify-dump", time] if time.isdecimal():
            return functools.partial(dump_commands.verify, times=[int(time)])
        case ["check"]:
            return functools.partial(dump_commands.verify, times=sorted(on_disk.sizes()))
        case ["check", "--restore"]:
            return dump_commands.check_restore
        case ["list"]:
            return dump_commands.show_list
        case ["extract", *options]:
            return functools.partial(dump_commands.extract, request=_request(options))
    if (verb := " ".join(arguments)) in (*VERBS, "list --drops"):
        sys.exit(f"`backup {verb}` works only with a repository, which BACKUP_URL or BACKUP_TYPE names, and not with nightly dumps.")
    sys.exit(__doc__)


def _settings_for_dumps() -> settings.Settings:
    policy = on_disk.policy()
    if not ON_A_NODE.exists() and not on_disk.sizes():
        sys.exit("This container is no node, so it cannot ask the cluster: run this command in a node's container. "
                 "Outside a node, it can only read a repository that BACKUP_URL names.")
    if not policy.is_on and not on_disk.sizes():
        sys.exit("This node has no nightly dumps: set DUMPS=on." if settings.OWN.exists() else
                 "This node has no backups: neither BACKUP_URL nor BACKUP_TYPE is set, and it keeps no nightly dumps (DUMPS=on).")
    settings.forget_variables_of_clients()
    return settings.Settings(**policy.settings) if policy.settings else settings.Settings("", "")


def main(given: list[str]) -> None:
    arguments = [word for word in given if word != "--dumps"]
    verb, is_alone = " ".join(arguments), not ON_A_NODE.exists()
    if {"-h", "--help"} & set(arguments[:2]):
        print(__doc__)
        return
    reads_old_versions = is_alone and bool(os.environ.get("RESTORE_AS_OF"))
    reader = _reader(arguments, settings.AS_OF if reads_old_versions else settings.SOURCE if is_alone else settings.CONF)
    if reader and is_alone and not settings.OWN.exists():
        if os.geteuid() != 0:
            sys.exit("In a container that is no node, this command must start as root.")
        subprocess.run(["fluxpgd", "--run", "/usr/local/bin/set-up-backups"], stdout=sys.stderr)
    become_postgres()
    os.chdir("/")
    if verb == "run" and not settings.OWN.exists():
        return
    is_for_dumps = "--dumps" in given or arguments[:1] in (["make-dump"], ["copy-dump"], ["verify-dump"]) or not settings.OWN.exists()
    own = _settings_for_dumps() if is_for_dumps else settings.load()
    work: Verb | None
    if arguments[:1] == ["copy-back"]:  # it reads neither a repository nor a dump
        work = _copy_back(arguments[1:])
    elif is_for_dumps:
        work = _of_dumps(arguments)
    else:
        work = reader or VERBS.get(verb)
    if not work:
        sys.exit(__doc__)
    completed = functools.partial(dump_commands.with_other_way, verb="" if is_for_dumps else arguments[0])
    if own.problem and arguments[0] not in ("run", "restore", "copy-back"):
        sys.exit(completed(own.problem))
    if reads_old_versions and not own.as_of:
        sys.exit(own.restore_problem or "RESTORE_AS_OF works only with a bucket, which BACKUP_URL names")
    if verb not in ("run", "restore"):  # these clean up at their next start
        for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
            signal.signal(number, lambda number, _: sys.exit(128 + number))
    try:
        work(own)
        if verb == "list" and (advice := completed("")):
            print(advice, file=sys.stderr)
    except (Failed, OSError) as error:
        sys.exit(completed(str(error)))
    finally:
        with contextlib.suppress(OSError):
            if verb != "give-up-wal" and not is_for_dumps:
                service.LOOK_NOW.touch()

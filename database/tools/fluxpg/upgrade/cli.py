"""The command line. Each step imports only its own modules, because clients wait while most of them run."""
import argparse
import contextlib
import importlib
import os
import pwd
import sys
from pathlib import Path
from typing import NoReturn

from .. import contract
from ..common import host, majors, report
from ..common.errors import Failed
from ..common.text import printable
from ..data_directory import IN_USE
from . import lock, processes, programs, progress, sentences
from .layout import Layout

# The module and the function of each step, and its arguments after the data directory.
STEPS: dict[str, tuple[str, str, list[str]]] = {
    "check": ("check", "check", ["major"]),
    "stop": ("stop", "stop", ["major"]),
    "build": ("build", "build", ["major"]),
    "fetch": ("fetch", "fetch", ["major", "address", "port"]),
    "seal": ("seal", "seal", []),
    "switch": ("switch", "switch", []),
    "discard": ("work", "discard", []),
    "retire": ("old_copy", "retire", ["system_id"]),
    "delete-old": ("old_copy", "delete", []),
}
KEEP_REPORT = ("discard", "delete-old")  # it may tell why the attempt has failed
ENVIRONMENT = {"PATH": "/usr/bin:/bin", "LANG": "C.UTF-8", "TZ": "UTC", "PGUSER": "postgres", "PGAPPNAME": "upgrade-database",
               "PGOPTIONS": programs.SESSION}


class _Parser(argparse.ArgumentParser):
    def error(self, message: str) -> NoReturn:
        self.exit(os.EX_USAGE, f"{self.format_usage()}{printable(message)}\n")


def _parser_of_users() -> _Parser:
    parser = _Parser(prog="fluxpgctl upgrade")
    commands = parser.add_subparsers(dest="command", required=True)
    check = commands.add_parser("check", help="rehearse an upgrade while the application runs")
    check.add_argument("--to", type=int, metavar="MAJOR", help="by default the newest version in the image")
    check.add_argument("--json", action="store_true", help="print the result as JSON")
    extract = commands.add_parser("extract", help="print this node's data from before the upgrade as SQL")
    extract.add_argument("--database", metavar="NAME", help="by default all databases and roles")
    return parser


def _parser_of_steps() -> _Parser:
    parser = _Parser(prog="upgrade-database step")
    verbs = parser.add_subparsers(dest="verb", required=True)
    for verb, (_, _, names) in STEPS.items():
        step = verbs.add_parser(verb)
        step.add_argument("data", type=lambda text: Path(text).resolve())
        for name in names:
            step.add_argument(name, type=int if name == "major" else str)
    return parser


def _give_folders_to_postgres(data: Path) -> None:
    """fluxpgd may have made them for its own file."""
    user = pwd.getpwnam("postgres")
    for name in (contract.SET_ASIDE, contract.UPGRADE):
        if (data / name).is_symlink():
            raise Failed(f"{data / name} is a link, so files cannot be moved there; replace it with a folder")
        with contextlib.suppress(FileNotFoundError):
            os.lchown(data / name, user.pw_uid, user.pw_gid)


def _carry_out(options: argparse.Namespace) -> report.Report:
    _give_folders_to_postgres(options.data)
    host.become_postgres(may_return=True)
    if options.verb not in KEEP_REPORT:
        progress.tell("")
    module, function, names = STEPS[options.verb]
    step = getattr(importlib.import_module(f"{__package__}.{module}"), function)
    if options.verb == "check":
        result: report.Report = step(options.data, options.major, progress.tell).report()
        return result
    layout = Layout(options.data)
    processes.mark_children(layout.work)
    step(layout, *(getattr(options, name) for name in names))
    return report.Report()


def _step(options: argparse.Namespace) -> int:
    with contextlib.ExitStack() as locked:
        try:
            locked.enter_context(lock.held(options.verb))
            result = _carry_out(options)
        except Exception as error:  # fluxpgd needs a sentence, whatever has happened
            code = "upgrade-refused" if options.verb == "check" else "upgrade-failed"
            result = report.Report([report.Condition(code, options.verb, sentences.of_error(error))])
        host.become_postgres(may_return=True)
        if result.conditions or options.verb not in KEEP_REPORT:
            report.write(contract.UPGRADE_REPORT, result)
    for condition in result.conditions:
        print(condition.text, file=sys.stderr)
    return 1 if result.conditions else 0


def _command(options: argparse.Namespace) -> int | str:
    from .check import check
    from .extract import extract

    try:
        data = Path(IN_USE.read_text() if IN_USE.exists() else contract.DATA_VOLUME).resolve()
        host.become_postgres(may_return=True)
        if options.command == "extract":
            extract(Layout(data), options.database)
            return 0
        verdict = check(data, majors.carried()[-1] if options.to is None else options.to, lambda _: None)
        print(verdict.as_json() if options.json else verdict.as_text())
        return 1 if verdict.refusals else 0
    except KeyboardInterrupt:
        return 130
    except Exception as error:
        return sentences.of_error(error)


def main(arguments: list[str]) -> int | str:
    is_step = arguments[:1] == ["step"]
    options = _parser_of_steps().parse_args(arguments[1:]) if is_step else _parser_of_users().parse_args(arguments)
    if os.geteuid() != 0:
        return "this command needs root; run it without --user"
    # A user's shell has the container's passwords, and variables such as PGDATA that PostgreSQL's programs would follow.
    os.environ.clear()
    os.environ.update(ENVIRONMENT)
    os.umask(0o077)
    os.chdir("/")
    return _step(options) if is_step else _command(options)

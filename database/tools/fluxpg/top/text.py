"""Writes the summary for a terminal. Clients choose most of its texts, so none of them may control that terminal."""
import collections
from collections.abc import Sequence
from typing import Any

from ..common.text import counted, printable, some, span
from .survey import Row

MOST_ROWS = 15
LONGEST_STATEMENT = 200


def _shown(value: object) -> str:
    return "-" if value in (None, "") else printable(" ".join(str(value).split()))


def _statement(row: Row) -> str:
    text = _shown(row["statement"])
    return text if len(text) <= LONGEST_STATEMENT else text[:LONGEST_STATEMENT] + " ..."


def _table(head: str, rows: Sequence[Sequence[object]], below: Sequence[str] = (), most: int = MOST_ROWS) -> list[str]:
    """`head` has two blanks between its names. Each text of `below` gets a line under its row."""
    cells = [head.split("  "), *([_shown(value) for value in row] for row in rows[:most])]
    widths = [max(map(len, column)) for column in zip(*cells)]
    lines = []
    for row, text in zip(cells, ["", *(below or [""] * len(rows))]):
        lines.append("  " + "  ".join(cell.ljust(width) for cell, width in zip(row, widths)).rstrip())
        lines += [f"      {text}"] * bool(text)
    return lines + [f"  and {len(rows) - most} more, which --json lists"] * (len(rows) > most)


def _nodes(nodes: list[Row]) -> list[str]:
    rows = [(each["name"], each["role"], each["role"] and f"{each['sessions']} of {each['max_connections']}") for each in nodes]
    return _table("NAME  ROLE  SESSIONS", rows, [_shown(each["error"]) if each["error"] else "" for each in nodes], len(nodes))


def _running(running: list[Row]) -> list[str]:
    if not running:
        return ["  nothing"]
    rows = [(each["node"], each["pid"], each["user"], each["database"], span(each["seconds"] or 0), each["state"], each["waits_for"])
            for each in running]
    return _table("NODE  PID  USER  DATABASE  FOR  STATE  WAITS FOR", rows, list(map(_statement, running)))


def _blocking(running: list[Row]) -> list[str]:
    """Those who wait for nobody come first, because the others go on when these end."""
    sessions = {(each["node"], each["pid"]): each for each in running}
    waiting = collections.defaultdict(list)
    for each in running:
        for pid in dict.fromkeys(each["blocked_by"]):
            waiting[each["node"], pid].append(str(each["pid"]))
    lines = []
    for node, pid in sorted(waiting, key=lambda key: bool(key in sessions and sessions[key]["blocked_by"]))[:MOST_ROWS]:
        blocker = sessions.get((node, pid))
        who = f"{pid} ({_shown(blocker['user'])}, {_shown(blocker['state'])})" if blocker else pid or "a prepared transaction"
        lines.append(f"  - on {_shown(node)}, {who} blocks {counted(len(waiting[node, pid]), 'session')}: {some(waiting[node, pid])}")
        lines += [f"      {_statement(blocker)}"] if blocker else []
    return lines or ["  nobody"]


def _holders(holders: list[Row]) -> list[str]:
    names = ("node", "user", "database", "application", "way", "sessions", "idle", "idle_in_transaction")
    return _table("NODE  USER  DATABASE  APPLICATION  WAY  SESSIONS  IDLE  IDLE IN TRANSACTION",
                  [[each[name] for name in names] for each in holders])


def _statements(statements: list[Row] | None) -> list[str]:
    if statements is None:
        return ["  These need the extension pg_stat_statements: see docs/tasks/configure.md."]
    rows = [(f"{each['milliseconds'] / 1000:,.1f} s", f"{each['calls']:,}", f"{each['milliseconds'] / max(each['calls'], 1):,.1f} ms",
             each["user"], each["database"]) for each in statements]
    return _table("TOTAL  CALLS  MEAN  USER  DATABASE", rows, list(map(_statement, statements)))


def of(summary: dict[str, Any]) -> str:
    parts = {"Nodes": _nodes(summary["nodes"]),
             "Running, the longest first": _running(summary["running"]),
             "Who blocks whom": _blocking(summary["running"]),
             "Who holds the sessions": _holders(summary["holders"]),
             "Costliest statements of all nodes together": _statements(summary["statements"])}
    return "\n\n".join("\n".join([title, *lines]) for title, lines in parts.items())

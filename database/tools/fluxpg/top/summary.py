"""Puts the surveys of all nodes together. The result is what `--json` prints."""
import collections
from typing import Any

from .survey import Row, Survey

COSTLIEST = 10
HOLDER = ("user", "database", "application", "way")


def _node(survey: Survey) -> Row:
    if survey.error:
        return {"name": survey.name, "role": None, "sessions": None, "max_connections": None, "error": survey.error}
    return {"name": survey.name, "role": "primary" if survey.is_primary else "standby",
            "sessions": sum(each["is_client"] for each in survey.sessions), "max_connections": survey.max_connections,
            "error": survey.statements_error or None}


def _running(survey: Survey) -> list[Row]:
    """An idle session counts if it blocks another one, as with an advisory lock."""
    blockers = {pid for each in survey.sessions for pid in each["blocked_by"]}
    return [{"node": survey.name, **{name: value for name, value in each.items() if name != "is_client"}}
            for each in survey.sessions if each["state"] not in (None, "idle") or each["pid"] in blockers]


def _holders(survey: Survey) -> list[Row]:
    states: dict[tuple[str, ...], collections.Counter[str]] = collections.defaultdict(collections.Counter)
    for each in survey.sessions:
        if each["is_client"]:
            states[tuple(each[name] for name in HOLDER)][each["state"] or ""] += 1
    return [{"node": survey.name, **dict(zip(HOLDER, holder)), "sessions": counts.total(), "idle": counts["idle"],
             "idle_in_transaction": counts["idle in transaction"] + counts["idle in transaction (aborted)"]}
            for holder, counts in states.items()]


def _costliest(surveys: list[Survey]) -> list[Row] | None:
    """A standby has the primary's catalogs, so a statement has the same id on all nodes."""
    if all(survey.statements is None for survey in surveys):
        return None
    sums: dict[tuple[str, ...], Row] = {}
    for each in (each for survey in surveys for each in survey.statements or ()):
        total = sums.setdefault((each["id"], each["user"], each["database"]), {**each, "calls": 0, "rows": 0, "milliseconds": 0})
        for name in ("calls", "rows", "milliseconds"):
            total[name] += each[name]
    return sorted(sums.values(), key=lambda total: -float(total["milliseconds"]))[:COSTLIEST]


def of(surveys: list[Survey]) -> dict[str, Any]:
    return {"nodes": list(map(_node, surveys)),
            "running": sorted((row for survey in surveys for row in _running(survey)), key=lambda row: -(row["seconds"] or 0)),
            "holders": sorted((row for survey in surveys for row in _holders(survey)), key=lambda row: -int(row["sessions"])),
            "statements": _costliest(surveys)}

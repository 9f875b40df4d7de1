"""Passes the report about the backups to fluxpgd in a file, and to the other nodes through etcd."""
import contextlib
import json
import time
from typing import Any, NamedTuple

from ..common import cluster, report
from ..common.report import Condition, Report
from ..contract import BACKUP_REPORT
from .outside import BESIDE
from .settings import Settings


class Told(NamedTuple):
    node: str
    at: float
    report: Report


def failure(subject: str, text: str) -> Condition:
    return Condition("backups-fail", subject, text)


def tell(said: Report) -> None:
    report.write(BACKUP_REPORT, said)


def to_value(told: Told) -> dict[str, Any]:
    """Nodes of 0.3.0 write and read `lines` and `held_back` instead of the summary and the conditions."""
    conditions = told.report.conditions
    return {"node": told.node, "at": told.at, **told.report.fields(),
            "lines": [told.report.summary, *(each.text for each in conditions if each.severity == "error")],
            "held_back": "".join(each.text for each in conditions if each.code == BESIDE.code)}


def from_value(value: dict[str, Any]) -> Told:
    said = report.parse(value)
    if "conditions" not in value:
        summary, *problems = map(str, value["lines"] or [""])
        held_back = [BESIDE._replace(text=str(value["held_back"]))] if value.get("held_back") else []
        said = said._replace(summary=summary, conditions=[failure(str(n), text) for n, text in enumerate(problems, 1)] + held_back)
    return Told(str(value["node"]), float(value["at"]), said)


def tell_all(own: Settings, said: Report) -> Told:
    tell(said)
    told = Told(cluster.patroni().get("name", ""), time.time(), said)
    cluster.put(f"/fluxpg/{own.app}/backups", json.dumps(to_value(told)))
    return told


def last_told(own: Settings) -> Told | None:
    with contextlib.suppress(ValueError, KeyError, TypeError, AttributeError):
        return from_value(json.loads(cluster.get(f"/fluxpg/{own.app}/backups") or ""))
    return None

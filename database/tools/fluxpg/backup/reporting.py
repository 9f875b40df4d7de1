"""Passes the report about the backups to fluxpgd in a file, and to the other nodes through etcd."""
import contextlib
import json
import time
from typing import NamedTuple

from ..common import cluster, report
from ..common.report import Condition, Report
from ..contract import BACKUP_REPORT
from .settings import Settings


class Told(NamedTuple):
    node: str
    at: float
    report: Report


def failure(subject: str, text: str) -> Condition:
    return Condition("backups-fail", subject, text)


def tell(said: Report) -> None:
    report.write(BACKUP_REPORT, said)


def tell_all(own: Settings, said: Report) -> Told:
    tell(said)
    told = Told(cluster.patroni().get("name", ""), time.time(), said)
    cluster.put(f"/fluxpg/{own.app}/backups", json.dumps({"node": told.node, "at": told.at, **said.fields()}))
    return told


def last_told(own: Settings) -> Told | None:
    with contextlib.suppress(ValueError, KeyError, TypeError, AttributeError):
        value = json.loads(cluster.get(f"/fluxpg/{own.app}/backups") or "")
        return Told(str(value["node"]), float(value["at"]), report.parse(value))
    return None

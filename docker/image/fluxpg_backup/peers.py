"""Passes the lines for `status` to fluxpgd in a file, and to the other nodes through etcd."""
import json
import subprocess
import time
from pathlib import Path
from typing import Any, NamedTuple

import yaml

from .settings import HOME, Settings

STATUS = HOME / "backup-status"
FIGURES = HOME / "backup-status.figures"  # for the metrics, and for a promotion
HELD_BACK = HOME / "backup-status.copy"  # why subscriptions, jobs and alerts are off


class Report(NamedTuple):
    node: str
    at: float
    lines: list[str]
    figures: dict[str, float] | None = None
    held_back: str = ""


def patroni(key: str) -> Any:
    """A value of Patroni's configuration; None before fluxpgd has written it."""
    file = Path("/etc/patroni/patroni.yml")
    return yaml.safe_load(file.read_text())[key] if file.exists() else None


def etcdctl(*command: str, value: str = "") -> str | None:
    """What it prints; None if it fails."""
    access = patroni("etcd3")
    if not access:
        return None
    endpoints = ",".join("https://" + host for host in access["hosts"])
    done = subprocess.run(["etcdctl", "--endpoints", endpoints, "--cacert", access["cacert"], "--cert", access["cert"],
                           "--key", access["key"], *command], input=value, capture_output=True, text=True)
    return done.stdout if done.returncode == 0 else None


def _replace(file: Path, lines: list[str]) -> None:
    """If the disk is full, `fluxpgctl status` has no line about backups. An old one would be wrong."""
    new = file.with_name(file.name + ".new")
    try:
        new.write_text("\n".join(lines) + "\n")
        new.rename(file)
    except OSError:
        new.unlink(missing_ok=True)
        file.unlink(missing_ok=True)


def tell(lines: list[str], figures: dict[str, float] | None = None, held_back: str = "") -> None:
    if held_back:
        _replace(HELD_BACK, [held_back])
    else:
        HELD_BACK.unlink(missing_ok=True)
    _replace(FIGURES, [f"{name} {value:.0f}" for name, value in {**(figures or {}), "problems": len(lines) - 1.0}.items()])
    _replace(STATUS, lines)


def tell_all(own: Settings, lines: list[str], figures: dict[str, float] | None = None, held_back: str = "") -> None:
    tell(lines, figures, held_back)
    report = Report(patroni("name"), time.time(), lines, figures, held_back)
    etcdctl("put", f"/fluxpg/{own.app}/backups", value=json.dumps(report._asdict()))


def last_report(own: Settings) -> Report | None:
    try:
        said = json.loads(etcdctl("get", "--print-value-only", f"/fluxpg/{own.app}/backups") or "")
        return Report(str(said["node"]), float(said["at"]), [str(line) for line in said["lines"]] or [""],
                      {name: float(value) for name, value in dict(said.get("figures") or {}).items()}, str(said.get("held_back", "")))
    except (ValueError, KeyError, TypeError):
        return None

"""How a tool tells fluxpgd what `status`, the metrics and the page show. supervisor/daemon/clients/tool_report.cpp reads it."""
import contextlib
import json
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any, NamedTuple

from . import files


class Condition(NamedTuple):
    code: str  # one of supervisor/core/interface/problem.hpp
    subject: str  # tells those of one code apart, and stays the same while the text changes
    text: str
    severity: str = "error"  # or "warning", which leaves the cluster healthy


class Report(NamedTuple):
    """Only people read the texts."""
    conditions: Sequence[Condition] = ()
    summary: str = ""
    progress: str = ""  # of the work that is under way
    figures: Mapping[str, float] = {}
    database: str = ""  # the system identifier of the one that it is about

    def fields(self) -> dict[str, Any]:
        return {**self._asdict(), "conditions": [condition._asdict() for condition in self.conditions]}


def parse(fields: Mapping[str, Any]) -> Report:
    conditions = [Condition(*(str(each[name]) for name in Condition._fields)) for each in fields.get("conditions", ())]
    figures = {name: float(value) for name, value in dict(fields.get("figures") or {}).items()}
    return Report(conditions, str(fields.get("summary", "")), str(fields.get("progress", "")), figures, str(fields.get("database", "")))


def read(file: str | Path) -> Report:
    with contextlib.suppress(OSError, ValueError, KeyError, TypeError, AttributeError):
        return parse(json.loads(Path(file).read_bytes()))
    return Report()


def write(file: str, report: Report) -> None:
    """If the disk is full, there is no report. An old one would be wrong."""
    path = Path(file)
    try:
        path.parent.mkdir(exist_ok=True)
        files.write(path, json.dumps(report.fields(), ensure_ascii=False), is_durable=False)
    except OSError:
        with contextlib.suppress(OSError):
            path.unlink(missing_ok=True)

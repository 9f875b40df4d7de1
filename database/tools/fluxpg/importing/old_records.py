"""Completes what earlier releases have noted about an import, so that the other modules know only today's form."""
import re
from collections.abc import Sequence
from typing import Any

from .schema import Entry, readable


def record(stored: dict[str, Any]) -> dict[str, Any]:
    """Release 0.3.0 did not note the moment of the copy, which only sentences show."""
    return {**stored, "moment": stored.get("moment") or "the copy"}


def arrived(stored: dict[str, Any]) -> dict[str, Any]:
    """Release 0.4.0 did not look at the tables, so its times prove nothing."""
    return stored if "gaps" in stored else {}


def versions(stored: dict[str, str], theirs: Sequence[tuple[Any, ...]], subscribed: set[str]) -> dict[str, str]:
    """Release 0.4.0 noted no versions of tables, so a subscribed table counts as unaltered. `theirs` are rows of arrival.TABLES."""
    return stored or {name: version for name, version, *_ in theirs if name in subscribed}


def as_digested(entries: list[Entry], is_exact: bool) -> list[Entry]:
    """The digests of release 0.3.0 are not exact: they leave out publications, empty lines, carriage returns and SQL comments."""
    if is_exact:
        return entries
    kept = [entry for entry in entries if not entry.kind.startswith("PUBLICATION")]
    return [entry._replace(text=_without_layout(entry.text)) for entry in kept]


def _without_layout(text: str) -> str:
    lines = re.sub(r"\r\n?", "\n", readable(text)) + "\n"
    return re.sub(r"(?m)^(--.*)?\n", "", lines)

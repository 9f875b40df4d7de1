"""Finds out whether an upgrade would succeed, while the application runs."""
import dataclasses
import json
import math
import os
import subprocess
from collections.abc import Callable, Iterable
from pathlib import Path
from typing import Any

import psycopg2

from .. import contract
from ..common import majors
from ..common.errors import Failed
from ..common.report import Condition, Report
from ..common.text import printable
from . import column_versions, estimate, indexes, losses, obstacles, processes, rehearsal, room, sentences, servers
from .layout import major_of

STATUS_ATTEMPTS = 5  # a busy daemon may need longer than fluxpgctl waits


@dataclasses.dataclass
class Verdict:
    old: int | None
    new: int
    refusals: list[Condition] = dataclasses.field(default_factory=list)
    rooms: list[room.Room] = dataclasses.field(default_factory=list)
    pause: dict[str, float] = dataclasses.field(default_factory=dict)
    losses: list[str] = dataclasses.field(default_factory=list)

    def refuse(self, found: Iterable[tuple[str, str]]) -> None:
        for subject, sentence in found:
            self.refusals.append(Condition("upgrade-refused", printable(subject), printable(sentence)))

    def pause_seconds(self) -> int:
        return sum(math.ceil(seconds) for seconds in self.pause.values())

    def report(self) -> Report:
        if self.refusals:
            return Report(self.refusals)
        summary = f"PostgreSQL {self.old} can be upgraded to {self.new}, with a pause of about {self.pause_seconds():,} s"
        return Report(summary=summary, figures={"pause_seconds": self.pause_seconds()})

    def as_json(self) -> str:
        return json.dumps({"from": self.old, "to": self.new, "possible": not self.refusals, "losses": self.losses,
                           "refusals": [{"subject": each.subject, "text": each.text} for each in self.refusals],
                           "room": [each._asdict() for each in self.rooms], "pause_seconds": self.pause_seconds() or None,
                           "pause": [{"seconds": math.ceil(seconds), "text": why} for why, seconds in self.pause.items()]}, indent=1)

    def as_text(self) -> str:
        if self.refusals:
            return "\n".join(f"Refused: {each.text}." for each in self.refusals)
        lines = [f"{self.report().summary}:"]
        lines += [f"{math.ceil(seconds):6,} s {why}" for why, seconds in self.pause.items()]
        lines += [f"{printable(each.numbers())}." for each in self.rooms]
        lines += [f"The upgrade loses {each}." for each in self.losses]
        return "\n".join([*lines, f"To upgrade, set POSTGRES_VERSION={self.new} on all nodes."])


def _status() -> dict[str, Any]:
    for _ in range(STATUS_ATTEMPTS):
        with processes.as_root():
            answer = subprocess.run(["/usr/local/bin/fluxpgctl", "--json", "status"], capture_output=True).stdout
        status = dict(json.loads(answer or "{}"))
        if status.get("members"):
            return status
    raise Failed("fluxpgd does not tell how much room the nodes have; wait until `fluxpgctl status` lists them")


def _require_newer(old: int, new: int) -> None:
    if majors.carried()[-1] <= old:
        raise Failed(f"this node runs PostgreSQL {old}, and its image has no newer major version; an upgrade needs an image that has both")
    if new <= old or new not in majors.carried():
        raise Failed(f"this image cannot upgrade PostgreSQL {old} to {new}; choose {majors.carried()[-1]}")


def _examine(verdict: Verdict, data: Path, tell: Callable[[str], None]) -> None:
    _require_newer(major_of(data), verdict.new)
    tell("looking for obstacles")
    own = servers.own()
    verdict.refuse(obstacles.of_node(own, data))
    verdict.refuse(obstacles.of_primary(servers.primary()))
    verdict.refuse(obstacles.of_image(own, verdict.new))

    status = _status()
    failures = [each["text"] for each in status["conditions"] if each["code"] == "backups-fail" and each["severity"] != "warning"]
    verdict.refuse(("backups", f"the backups fail ({text}); mend them first") for text in failures[:1])
    members = [member for member in status["members"] if member["listed"] or member.get("vitals")]
    verdict.losses = list(map(printable, losses.of(servers.primary(), [member["name"] for member in status["members"]])))
    rebuilt = max((index.size for _, session in own.databases() for index in indexes.stale(session)), default=0)
    size, verdict.rooms = room.measure(data, members, rebuilt)
    verdict.refuse((f"room {each.place}", each.refusal()) for each in verdict.rooms if not each.suffices())
    column_versions.require_none_needed(own, major_of(data), verdict.new)
    # The rehearsal would fail for the same reasons, and it needs room itself.
    if not verdict.refusals:
        rehearsed = rehearsal.rehearse(own, data, verdict.new, tell)
        verdict.pause = estimate.parts(own, data, size, len(members), rehearsed)


def check(data: Path, major: int, tell: Callable[[str], None]) -> Verdict:
    # Not lower than that of clients, because a dump that gets no turn would keep its locks.
    os.nice(contract.PRIORITY_OF_CLIENTS)
    verdict = Verdict(majors.of_data(data), major)
    try:
        _examine(verdict, data, tell)
    except (Failed, OSError, psycopg2.Error) as error:
        verdict.refuse([("rehearsal", sentences.of_error(error))])
    return verdict

"""Removes what an import has made in its source, and says what is still there.

Until the new database exists, etcd has the name of each slot and publication, from before they are made. So a later attempt finds
them although its variables are others.
"""
import contextlib
import json

from ..common import cluster
from ..common.errors import Failed
from ..common.session import Session
from ..common.text import some
from . import publisher, read_only
from .arguments import Address


def remove(origin: Session, start: str, ends_senders: bool = True) -> list[str]:
    """Of an import that was not finished. The setting comes first, because the publication holds its record."""
    for name in publisher.present(origin, start, ends_senders):
        read_only.undo(origin, name)
    return publisher.remove(origin, start, ends_senders)


def sentence(origin: Session, start: str) -> str:
    """Looks at the source."""
    if names := publisher.present(origin, start):
        raise Failed(f"the source still has the slot or publication {some(names)}, which a cluster may be using. Run `fluxpgctl import "
                     "cancel` in that cluster")
    if read_only.is_on(origin):
        return ("The source has no slot or publication of ours any more. Its database is read-only. To allow writes, run there:\n  "
                + read_only.by_hand(origin))
    return "The source has nothing of ours any more."


class Journal:
    """The slots and publications that attempts to copy may have made, each with the place of its source."""

    def __init__(self, app: str) -> None:
        self.key = f"/fluxpg/{app}/import-made"

    def entries(self) -> dict[str, str]:
        if (text := cluster.get(self.key)) is None:
            raise Failed("the connection to etcd fails, so it is unknown what an earlier attempt has made in the source")
        with contextlib.suppress(ValueError, TypeError):
            return dict(json.loads(text))
        return {}

    def _write(self, entries: dict[str, str]) -> None:
        if not cluster.put(self.key, json.dumps(entries)):
            raise Failed("the connection to etcd fails, so the import cannot record what it makes in the source")

    def add(self, name: str, address: Address) -> None:
        self._write({**self.entries(), name: address.place})

    def undo(self, origin: Session, address: Address) -> dict[str, str]:
        """Returns the entries that belong to other sources, whose passwords are no longer known."""
        entries, others = self.entries(), {}
        for name, place in entries.items():
            # A standby cannot drop the publication, and does not show the slot.
            if origin.value("SELECT pg_is_in_recovery()") or not (remove(origin, name) or place == address.place):
                others[name] = place
        if others != entries:
            self._write(others)
        return others

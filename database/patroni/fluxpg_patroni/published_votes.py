"""Votes in member keys, for standbys that reach etcd but accept no connections.

Such a vote is as good as a late answer of the REST API. The voter saw no leader at that revision of /sync, and had stopped receiving. It
receives again only from a new holder of the leader key. Taking the key writes /sync, so no candidate can win on that revision any more.
"""
import logging
from typing import Any, Collection

from .wal_end import Position

logger = logging.getLogger(__name__)

Vote = dict[str, int]


def cast(position: Position, sync: Any) -> Vote:
    return {"timeline": position.timeline, "lsn": position.lsn, "sync_revision": int(sync.version)}


def is_current(vote: Vote, sync: Any) -> bool:
    return not sync.is_empty and vote["sync_revision"] == int(sync.version)


def supports(vote: Any, candidate: Position, sync: Any) -> bool:
    """A voter that is ahead only withholds its vote. It cannot object, because it may have died since."""
    try:
        return is_current(vote, sync) and Position(vote["timeline"], vote["lsn"]) <= candidate
    except (KeyError, TypeError):  # no vote, or one in an unknown form
        return False


def count(dcs: Any, silent: Collection[str], candidate: Position, sync: Any) -> int:
    """Counts the votes of the `silent` voters. `sync` is the one on which the candidate races."""
    if not silent:
        return 0
    votes = 0
    # The keys are read again, because a vote may have arrived while the candidate waited for a connection.
    for member in dcs.get_cluster().members:
        if member.name in silent and supports(member.data.get("vote"), candidate, sync):
            logger.info("Got quorum vote from the member key of %s", member.name)
            votes += 1
    return votes

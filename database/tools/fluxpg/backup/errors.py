"""Errors whose text is a sentence for the operator."""
from ..common.errors import Failed as Failed

OTHER_DATABASE = ("the repository holds the backups of another database, and keeps them. Set another BACKUP_PATH, or get that database "
                  "back: docs/tasks/restore-everything.md")
OTHER_CHANGES = "the repository has changes that this database lacks. Set another BACKUP_PATH: a new backup is made there"


class Busy(Failed):
    """Another process of pgBackRest holds the lock: it makes a backup or archives WAL."""


class NotWriter(Busy):
    """Another cluster has the repository, or may have it."""


class BadBackup(Failed):
    """Another backup may work."""


class NoRoom(Failed):
    """This node has no place for a second database."""


class Cancelled(Failed):
    """The work is no longer wanted."""


class Superseded(Failed):
    """The cluster has gone on with another database, as after an upgrade."""


class Unavailable(Failed):
    """The repository has not delivered: it is busy, away or cut off. That says nothing about its files."""

    @classmethod
    def because(cls, reason: str) -> "Unavailable":
        return cls(f"the repository is busy or cannot be reached: {reason}")


class Damaged(Failed):
    """The repository has delivered wrong bytes, or says that the file is missing."""


class Undecodable(Damaged):
    """The repository has delivered the file, but it is damaged or has another key."""

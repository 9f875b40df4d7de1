"""Asks this node's PostgreSQL."""
import subprocess

from .errors import Failed
from .settings import NO_TIMEOUTS, Settings
from .wal import Segment


def sql(own: Settings, statement: str) -> str:
    done = subprocess.run([f"{own.bin}/psql", "-X", "-U", "postgres", "-p", own.port, "-qAtc", statement],
                          env={"PGCONNECT_TIMEOUT": "20", "PGOPTIONS": NO_TIMEOUTS}, capture_output=True, text=True)
    if done.returncode != 0:
        raise Failed("PostgreSQL does not answer: " + done.stderr.partition("\n")[0])
    return done.stdout.strip()


def current_segment(own: Settings) -> Segment | None:
    """The segment that the primary writes to; None on any other node."""
    try:
        name = sql(own, "SELECT pg_walfile_name(pg_current_wal_lsn() + 1) WHERE NOT pg_is_in_recovery()")
    except Failed:
        return None
    return Segment.parse(name) if name else None


def identifier(own: Settings) -> int:
    return int(sql(own, "SELECT system_identifier FROM pg_control_system()"))


def archives_every(own: Settings) -> int:
    """Seconds after which a commit is sent to the store; 0 if a setting prevents that."""
    return int(sql(own, "SELECT setting FROM pg_settings WHERE name = 'archive_timeout' "
                        "AND current_setting('archive_command') LIKE '%pgbackrest%'") or 0)


def wake_archiver(own: Settings) -> None:
    """It sleeps for a minute unless a segment ends, and an empty segment does not end."""
    sql(own, "SELECT pg_create_restore_point('fluxpg'); SELECT pg_switch_wal()")

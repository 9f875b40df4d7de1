"""Which of the image's major versions Patroni runs. Its `bin_dir` only says with which one a new database is made."""
from pathlib import Path

from fluxpg.common import majors


def folder(configured: str, data_dir: str, program: str = "postgres") -> str:
    if not Path(configured).is_relative_to(majors.ROOT):
        return configured
    # An empty node does not know the primary's major, and pg_basebackup can copy any server that is not newer than itself.
    without_data = None if program == "pg_basebackup" else Path(configured)
    return str(majors.programs_for(Path(data_dir), without_data))

"""What a data directory holds. supervisor/daemon/os/contents/contents.hpp explains the answers, which are those that fluxpgd acts on."""
import enum
import subprocess
from pathlib import Path

PROGRAM = Path("/usr/local/bin/data-contents")


class Contents(enum.Enum):
    NOTHING = "nothing"
    UNFINISHED = "unfinished"
    SWITCHING = "switching"
    PARTIAL = "partial"
    DAMAGED = "damaged"
    COMPLETE = "complete"


def contents_of(data: Path | str) -> Contents:
    """Raises OSError if that is not known."""
    done = subprocess.run([PROGRAM, data], capture_output=True, text=True, errors="replace")
    if done.returncode != 0:
        raise OSError(done.stderr.strip() or f"{PROGRAM.name} ended with {done.returncode}")
    return Contents(done.stdout.strip())

"""Makes one printable line of an error."""
import errno
import os

from ..common.errors import Failed
from ..common.text import printable


def of_error(error: Exception) -> str:
    if isinstance(error, Failed):
        return printable(str(error))
    if isinstance(error, OSError) and error.errno in (errno.ENOSPC, errno.EDQUOT):
        place = f" at {os.fsdecode(error.filename)}" if error.filename else ""
        return printable(f"the disk is full{place}; delete data, or give the node a larger disk")
    return printable(f"{' '.join(str(error).split())} ({type(error).__name__}); remove that cause, and try again")

"""How much space the new database may take. The hosts' disks differ, and a full primary stops all writes."""
import time

from ...common import host
from ...common.session import Session
from ..settings import DATA

ASK_EVERY = 0.2  # seconds
# PostgreSQL has no function for its free space. The program runs in the data directory.
MEASURE = """COPY pg_temp.disk FROM PROGRAM 'stat --file-system --format=%S,%b,%a .' (FORMAT csv);
DELETE FROM pg_temp.disk RETURNING block * total, block * free"""


class Room:
    def __init__(self, primary: Session) -> None:
        self.primary = primary
        self.at_primary = 0
        self.ask_at = 0.0
        primary.rows("CREATE TEMPORARY TABLE disk (block bigint, total bigint, free bigint)")

    def least(self) -> tuple[int, str]:
        """The bytes that the fuller of the two disks can spare, and its name."""
        if time.monotonic() >= self.ask_at:
            self.at_primary = host.spare_of(*self.primary.rows(MEASURE)[0])
            self.ask_at = time.monotonic() + ASK_EVERY
        return min((host.spare_room(DATA), "this node's data volume"), (self.at_primary, "the primary's data volume"))

"""Tells fluxpgd what happens, in a file that supervisor/daemon/postgres reads."""
import contextlib
import json
import threading
import time
from pathlib import Path

FILE = Path("/run/postgresql/creation.json")


class Report:
    """Writes the file each second. fluxpgd ignores an old one, so nothing stays behind if this program is killed."""

    def __init__(self) -> None:
        self.progress = self.error = ""
        threading.Thread(target=self._repeat, daemon=True).start()

    def _repeat(self) -> None:
        while True:
            if self.progress or self.error:  # until then, the error of the last attempt stays
                with contextlib.suppress(OSError):
                    FILE.with_suffix(".new").write_text(json.dumps({"error": self.error} if self.error else {"progress": self.progress}))
                    FILE.with_suffix(".new").rename(FILE)
            time.sleep(1)

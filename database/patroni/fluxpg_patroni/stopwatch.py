"""Measures the winner's parts of a failover. Its member key carries them to fluxpgd."""
import contextlib
import threading
import time
from typing import Any, Callable

GIVE_UP = 120  # seconds
FOLLOWERS = """SELECT count(*) FROM pg_catalog.pg_stat_replication
               WHERE sync_state = 'quorum' AND state = 'streaming' AND flush_lsn >= %s"""


class Stopwatch:
    def __init__(self, ha: Any) -> None:
        self._ha = ha
        self._free_since: float | None = None
        self.parts: list[dict[str, object]] = []

    def look(self) -> None:
        """Called whenever the loop has read the keys."""
        ha = self._ha
        if not ha.has_lock(False):
            self.parts = []
        if ha.cluster.is_unlocked():
            self._free_since = self._free_since or time.monotonic()
            return
        began, self._free_since = self._free_since, None
        if began and ha.has_lock(False) and ha.cluster.sync.voters:
            threading.Thread(target=self._measure, args=(began, ha.cluster.sync), daemon=True).start()

    def _measure(self, began: float, sync: Any) -> None:
        query, times = self._ha.patroni.api.query, [began, time.monotonic()]
        with contextlib.suppress(Exception):  # then this failover has no figures
            times.append(self._when(lambda: not query("SELECT pg_catalog.pg_is_in_recovery()")[0][0]))
            position = query("SELECT pg_catalog.pg_current_wal_flush_lsn()")[0][0]
            times.append(self._when(lambda: query(FOLLOWERS, position)[0][0] >= len(sync.voters) - sync.quorum))
            self.parts = [{"name": name, "ms": round((end - begin) * 1000)}
                          for name, begin, end in zip(("election", "promotion", "follow"), times, times[1:])]
            self._ha.wakeup()

    def _when(self, condition: Callable[[], object]) -> float:
        end = time.monotonic() + GIVE_UP
        while not condition():
            if time.monotonic() > end or not self._ha.is_leader():
                raise TimeoutError
            time.sleep(0.04)
        return time.monotonic()

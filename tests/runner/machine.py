"""Measures whether the machine has room for another cluster. So no test has to say how heavy it is."""
import collections
import contextlib
import os
import pathlib
import time

CORES = len(os.sched_getaffinity(0))
# Both limits leave room for the moments in which several clusters start or fail over at once.
NODES_FOR_A_CORE = 3  # with more, no further job begins
BUSY_SHARE = 0.75
LOOK_BACK_SECONDS = 3


def running_nodes() -> int:
    """Also those that are not ours, and those in nested engines and in network namespaces."""
    count = 0
    for file in pathlib.Path("/proc").glob("[0-9]*/comm"):
        with contextlib.suppress(OSError):
            count += file.read_text() == "fluxpgd\n"
    return count


def processor_ticks() -> tuple[int, int]:
    """Returns the busy ticks and all ticks since the machine's start. Waiting for the disk counts as busy."""
    with open("/proc/stat") as file:
        ticks = [int(word) for word in file.readline().split()[1:9]]
    return sum(ticks) - ticks[3], sum(ticks)


class Machine:
    def __init__(self) -> None:
        self._looks: collections.deque[tuple[float, int, int]] = collections.deque()

    def look(self) -> None:
        """Call this several times a second."""
        now = time.monotonic()
        self._looks.append((now, *processor_ticks()))
        while self._looks[0][0] < now - LOOK_BACK_SECONDS:
            self._looks.popleft()

    def has_room(self) -> bool:
        (_, busy_before, all_before), (_, busy, all_ticks) = self._looks[0], self._looks[-1]
        return busy - busy_before < BUSY_SHARE * (all_ticks - all_before) and running_nodes() <= NODES_FOR_A_CORE * CORES

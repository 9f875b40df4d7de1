"""Begins the jobs in their order, each as soon as its lane and the machine allow it, and stops them when the time is up."""
import math
import queue
import time
from collections.abc import Callable

from runner.catalogue import Lane
from runner.machine import CORES, Machine
from runner.plan import Job
from runner.process import Process, Result

JOBS_AT_ONCE = {Lane.COMPUTES: 1, Lane.CLUSTERS: 3 * CORES, Lane.HARNESS: CORES, Lane.ALONE: 1}
# A new job needs this long to start its nodes. Until then, the machine looks emptier than it will be.
SHOWS_AFTER_SECONDS = 5
STEP_SECONDS = 0.2


class Scheduler:
    """`deadline` is a time of time.monotonic(). It holds for all jobs but those that must run."""

    def __init__(self, jobs: list[Job], variables: dict[str, str], deadline: float = math.inf) -> None:
        self._waiting = list(jobs)
        self._variables = variables
        self._deadline = deadline
        self._running: list[Process] = []
        self._results: queue.SimpleQueue[Result] = queue.SimpleQueue()
        self._machine = Machine()
        self.interrupted = False

    def interrupt(self) -> None:
        """A signal handler may call this."""
        self.interrupted = True

    def _is_late(self, job: Job, needs: float) -> bool:
        return self.interrupted or (not job.must_run and time.monotonic() + needs > self._deadline)

    def _may_begin(self, job: Job) -> bool:
        if not self._running:
            return True
        if self._running[0].job.lane != job.lane or len(self._running) >= JOBS_AT_ONCE[job.lane]:
            return False
        return time.monotonic() > self._running[-1].began + SHOWS_AFTER_SECONDS and self._machine.has_room()

    def _begin_next(self, announce: Callable[[Job], None]) -> None:
        self._waiting = [job for job in self._waiting if not self._is_late(job, job.shortest)]
        busy_groups = {process.job.group for process in self._running} - {""}
        job = next((job for job in self._waiting if job.group not in busy_groups), None)
        if job and self._may_begin(job):
            self._waiting.remove(job)
            announce(job)
            self._running.append(Process(job, self._variables, self._results.put))

    def run(self, announce: Callable[[Job], None], take: Callable[[Result], None]) -> None:
        try:
            while self._waiting or self._running:
                self._machine.look()
                self._begin_next(announce)
                time.sleep(STEP_SECONDS)
                for process in self._running:
                    if self._is_late(process.job, 0):
                        process.stop()
                self._running = [process for process in self._running if not process.has_ended()]
                while not self._results.empty():
                    take(self._results.get())
        finally:
            for process in self._running:
                process.stop()

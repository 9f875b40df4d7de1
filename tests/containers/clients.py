"""Clients of PostgreSQL that never hang, not even on a frozen server."""
import itertools
import select
import threading
import time

import psycopg2
from psycopg2.extensions import POLL_OK, POLL_READ

from waiting import wait_until


class Session:
    """A connection in autocommit mode. Raises TimeoutError when an answer is late, and does not cancel the statement."""

    def __init__(self, timeout=20, **parameters):
        self.connection = psycopg2.connect(async_=True, gssencmode="disable", **parameters)
        self._wait(timeout)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.connection.close()

    def _wait(self, timeout):
        end = time.monotonic() + timeout
        while (state := self.connection.poll()) != POLL_OK:
            reads, writes = ([self.connection], []) if state == POLL_READ else ([], [self.connection])
            if not any(select.select(reads, writes, [], max(0, end - time.monotonic()))):
                self.connection.close()
                raise TimeoutError(f"PostgreSQL did not answer within {timeout} s")

    def rows(self, statement, values=None, timeout=120):
        cursor = self.connection.cursor()
        cursor.execute(statement, values)
        self._wait(timeout)
        return cursor.fetchall() if cursor.description else []

    def sql(self, statement, values=None, timeout=120):
        """Returns the first column of the first row, or None."""
        rows = self.rows(statement, values, timeout)
        return rows[0][0] if rows else None


class Writer:
    """Inserts numbers until it is stopped, and records those whose commit was acknowledged. After an error it tries the next node."""

    def __init__(self, nodes, table, port=5433, pause=0.1):
        self.table = table
        self.acknowledged = []
        self.times = []  # time.monotonic() of each acknowledgement
        self.errors = []
        self._stopped = threading.Event()
        self._thread = threading.Thread(target=self._write, args=(nodes, port, pause), daemon=True)
        self._thread.start()

    def _write(self, nodes, port, pause):
        numbers, turns = itertools.count(), itertools.count()
        while not self._stopped.is_set():
            try:
                with nodes[next(turns) % len(nodes)].connect(port=port, timeout=5) as session:
                    while not self._stopped.wait(pause):
                        number = next(numbers)
                        session.sql(f"INSERT INTO {self.table} VALUES ({number})", timeout=10)
                        self.times.append(time.monotonic())
                        self.acknowledged.append(number)
            except (psycopg2.Error, OSError) as error:
                self.errors.append(str(error).strip())
                self._stopped.wait(0.5)

    def wait_for_more(self, rows=5):
        goal = len(self.acknowledged) + rows
        wait_until("writes are acknowledged", lambda: len(self.acknowledged) >= goal, step=0.2)

    def stop(self):
        self._stopped.set()
        self._thread.join()

    def missing(self, node):
        """Returns the acknowledged numbers that `node` lacks."""
        acknowledged = set(self.acknowledged)
        return sorted(acknowledged - {number for number, in node.rows(f"SELECT n FROM {self.table}")})

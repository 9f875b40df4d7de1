"""The results of earlier runs. They lie outside the checkout, so that all checkouts of a user share them, and CI's fresh clones too."""
import dataclasses
import os
import pathlib
import sqlite3
import time

KEPT_SECONDS = 90 * 24 * 3600
NO_KEY = ""  # for a result that says nothing about any code
SCHEMA = """
CREATE TABLE IF NOT EXISTS results (test TEXT, key TEXT, outcome TEXT, seconds REAL, run REAL, PRIMARY KEY (test, key));
CREATE TABLE IF NOT EXISTS unfinished (test TEXT PRIMARY KEY, seconds REAL);
CREATE TABLE IF NOT EXISTS green_commits (name TEXT PRIMARY KEY);"""


def folder() -> pathlib.Path:
    return pathlib.Path(os.environ.get("XDG_CACHE_HOME") or pathlib.Path.home() / ".cache") / "fluxpg"


@dataclasses.dataclass(frozen=True)
class Earlier:
    outcome: str
    seconds: float
    run: float  # when that run began, in seconds since 1970


class Memory:
    """Keeps the last result of each test for each key. So a failure takes back an earlier pass of the same code."""

    def __init__(self) -> None:
        folder().mkdir(parents=True, exist_ok=True)
        file = folder() / "tests.sqlite"
        try:
            self._open(file)
        except sqlite3.OperationalError:
            raise  # locked or not writable, which says nothing about its content
        except sqlite3.DatabaseError:
            print(f"{file} is damaged, so all earlier results are forgotten.", flush=True)
            file.unlink()
            self._open(file)

    def _open(self, file: pathlib.Path) -> None:
        self._database = sqlite3.connect(file, timeout=60, isolation_level=None)
        # A flush for each of 2,000 quick tests would take longer than they do. A killed run still loses nothing.
        self._database.executescript("PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL;" + SCHEMA)
        self._database.execute("DELETE FROM results WHERE run < ?", [time.time() - KEPT_SECONDS])

    def add(self, test: str, key: str, result: Earlier) -> None:
        self._database.execute("REPLACE INTO results VALUES (?, ?, ?, ?, ?)", [test, key, *dataclasses.astuple(result)])
        self._database.execute("DELETE FROM unfinished WHERE test = ?", [test])

    def note_unfinished(self, test: str, seconds: float) -> None:
        """The test was stopped after this time. It keeps its turn, and the next run begins it only with more time left."""
        self._database.execute("INSERT INTO unfinished VALUES (?, ?) ON CONFLICT DO UPDATE SET seconds = max(seconds, excluded.seconds)",
                               [test, seconds])

    def unfinished(self) -> dict[str, float]:
        return dict(self._database.execute("SELECT test, seconds FROM unfinished"))

    def outcome(self, test: str, key: str) -> str | None:
        """How the test has last ended on this very code."""
        row = self._database.execute("SELECT outcome FROM results WHERE test = ? AND key = ?", [test, key]).fetchone()
        return row[0] if row else None

    def last(self) -> dict[str, Earlier]:
        """The last result of each test, on any code."""
        rows = self._database.execute("SELECT test, outcome, seconds, max(run) FROM results GROUP BY test")
        return {test: Earlier(*result) for test, *result in rows}

    def add_green_commit(self, name: str) -> None:
        self._database.execute("REPLACE INTO green_commits VALUES (?)", [name])

    def green_commits(self) -> set[str]:
        """Those on which CI has passed."""
        return {name for name, in self._database.execute("SELECT name FROM green_commits")}

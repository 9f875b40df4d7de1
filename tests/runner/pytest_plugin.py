"""Tells the runner which tests pytest has found, and how each has ended. Each is one line of JSON in pytest's output."""
import json
import os
import sys
from typing import Any

import pytest

from runner.catalogue import MARK

_reports: list[pytest.TestReport] = []  # of the running test: its set-up, its call and its end
_pages: set[str] = set()  # that it has read


def _tell(**fields: Any) -> None:
    print(f"\n{MARK}{json.dumps(fields)}", flush=True)


def _note_page(event: str, arguments: tuple[Any, ...]) -> None:
    if event == "open" and str(arguments[0]).endswith(".md"):
        _pages.add(os.path.relpath(arguments[0]))


def pytest_configure() -> None:
    sys.addaudithook(_note_page)


def pytest_collection_finish(session: pytest.Session) -> None:
    if session.config.option.collectonly:
        for item in session.items:
            together = item.get_closest_marker("together")
            _tell(id=item.nodeid, group=together.args[0] if together else "", alone=item.get_closest_marker("alone") is not None)


def pytest_runtest_logstart() -> None:
    _reports.clear()
    _pages.clear()


def pytest_runtest_logreport(report: pytest.TestReport) -> None:
    _reports.append(report)


def pytest_runtest_logfinish(nodeid: str) -> None:
    outcomes = {report.outcome for report in _reports}
    outcome = next(each for each in ("failed", "skipped", "passed") if each in outcomes)
    # The last report has all that the test has printed.
    texts = [_reports[-1].capstdout, _reports[-1].capstderr, *(report.longreprtext for report in _reports)]
    _tell(id=nodeid, outcome=outcome, seconds=sum(report.duration for report in _reports), output="\n".join(filter(None, texts)),
          pages=sorted(_pages))

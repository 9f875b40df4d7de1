"""Tells fluxpgd how far a step has come."""
import time
from collections.abc import Callable
from pathlib import Path

from .. import contract
from ..common import files, report
from .layout import ARRIVING, Layout, major_of, tablespace_links, version_folders

COUNT_EVERY = 1  # seconds, or longer if there are many files


def tell(phrase: str) -> None:
    report.write(contract.UPGRADE_REPORT, report.Report(progress=phrase))


def table_folders(data: Path, major: int) -> list[Path]:
    in_tablespaces = [folder for link in tablespace_links(data) for folder, its in version_folders(link).items() if its == major]
    return [data / "base", data / "global", *in_tablespaces]


def of_copy(layout: Layout, major: int) -> Callable[[], None]:
    """The result may be called at any rate."""
    total = files.size(*table_folders(layout.data, major_of(layout.data)))
    arriving = [link / ARRIVING for link in tablespace_links(layout.data)]
    due = 0.0

    def count() -> None:
        nonlocal due
        began = time.monotonic()
        if began < due:
            return
        done = min(files.size(*table_folders(layout.new, major), *arriving), total)
        tell(f"copying {done >> 20:,} of {total >> 20:,} MB")
        due = began + max(COUNT_EVERY, 50 * (time.monotonic() - began))
    return count

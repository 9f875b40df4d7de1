"""A WAL file that cannot be read is not the end of the WAL."""
import errno
import os
import pathlib
import sys

import pytest

from fluxpg.common.errors import Failed
from fluxpg.common.wal import SEGMENT_SIZE, Segment
from fluxpg.common.wal_files import WalFiles
from fluxpg.wal_comparison import compare


@pytest.fixture
def wal(tmp_path):
    """Segment 2 is in use, and segment 3 is an old file under a future name."""
    for number, address in ((2, 2), (3, 1)):
        (tmp_path / str(Segment(1, number))).write_bytes(bytes(8) + (address * SEGMENT_SIZE).to_bytes(8, sys.byteorder))
    return WalFiles(tmp_path, pathlib.Path("/bin/echo"))


def fail_reads(monkeypatch, number):
    def pread(*_):
        raise OSError(number, os.strerror(number))
    monkeypatch.setattr(os, "pread", pread)


def test_only_files_with_their_own_address_are_read(wal):
    assert wal.segments == [Segment(1, 2)]
    assert wal.dump(Segment(1, 2)).split() == [str(wal.folder / "000000010000000000000002")]


def test_database_with_a_broken_file_is_kept(monkeypatch, wal):
    fail_reads(monkeypatch, errno.EIO)
    assert compare(wal, None) == {"fit": "has-diverged", "own_commits": "some"}


def test_any_other_error_gives_no_answer(monkeypatch, wal):
    fail_reads(monkeypatch, errno.EACCES)
    with pytest.raises(Failed, match="cannot be read"):
        compare(wal, None)

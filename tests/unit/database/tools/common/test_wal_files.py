"""A WAL file that cannot be read is not the end of the WAL."""
import errno
import os
import pathlib
import sys

import pytest

from fluxpg import copy_end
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


def pg_waldump(folder, script):
    program = folder / "pg_waldump"
    program.write_text(f"#!/bin/sh\n{script}\n")
    program.chmod(0o755)
    return program


def test_database_with_a_broken_block_inside_a_file_is_kept(wal):
    wal.pg_waldump = pg_waldump(wal.folder, "echo 'error: could not read from file 2, offset 8192: Input/output error' >&2; exit 1")
    assert compare(wal, None) == {"fit": "has-diverged", "own_commits": "some"}


def test_broken_old_file_does_not_hide_the_end_of_a_copy(monkeypatch, wal):
    (wal.folder / "pg_wal").symlink_to(".")
    (wal.folder / str(Segment(1, 1))).symlink_to(str(Segment(1, 1)))  # even root cannot read a link to itself
    pg_waldump(wal.folder, "echo 'rmgr: XLOG len: 1, lsn: 0/02000028, prev 0/01000028'; echo 'Input/output error' >&2; exit 1")
    monkeypatch.setattr(copy_end.majors, "programs_for", lambda _: wal.folder)
    monkeypatch.setattr(copy_end, "_control", lambda _: "")
    assert copy_end.end_of(wal.folder)[:2] == (1, 0x2000028)

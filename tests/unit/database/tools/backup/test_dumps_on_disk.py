"""A new dump displaces others only when it is known to be good, and to fit."""
import math

import pytest

from fluxpg.backup.dumps import on_disk

MB = 1 << 20


@pytest.fixture(autouse=True)
def three_dumps(tmp_path, monkeypatch):
    monkeypatch.setattr(on_disk, "FOLDER", tmp_path)
    monkeypatch.setattr(on_disk.os, "umask", int)
    monkeypatch.setattr(on_disk, "policy", lambda: on_disk.Policy(True, 4 * MB, [1, 2], spare=4 * MB))
    for time in (1, 2, 3):
        on_disk.file_of(time).write_bytes(bytes(MB))


def test_one_that_is_too_large_displaces_none():
    with pytest.raises(on_disk.OutOfRoom), on_disk.unfinished() as out:
        for _ in range(4):
            out.write(bytes(MB))
            assert sum(file.stat().st_size for file in on_disk.FOLDER.iterdir()) <= 4 * MB
    assert sorted(on_disk.sizes()) == [1, 2, 3]


def test_older_ones_make_way_first_and_the_last_only_if_it_must(monkeypatch):
    monkeypatch.setattr(on_disk, "policy", lambda: on_disk.Policy(True, 3 * MB, [1, 2], spare=6 * MB, replaceable=[3]))
    for megabytes, left in ((1, [2, 3]), (5, [3]), (6, [])):
        on_disk.make_way(megabytes * MB, math.inf, is_bad=False)
        assert sorted(on_disk.sizes()) == left


def test_only_a_good_one_displaces_good_ones():
    with pytest.raises(on_disk.OutOfRoom):
        on_disk.make_way(2 * MB, math.inf, is_bad=True)
    assert sorted(on_disk.sizes()) == [1, 2, 3]
    on_disk.make_way(2 * MB, math.inf, is_bad=False)
    assert sorted(on_disk.sizes()) == [2, 3]

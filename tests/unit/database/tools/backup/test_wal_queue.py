"""The WAL that waits. A script answers in place of pgBackRest."""
import pytest

from fluxpg.backup import pgbackrest, wal_queue
from notation import segments

NAMES = [str(segment) for segment in segments("2:1-5")]
HISTORY, LABEL = "00000002.history", NAMES[0] + ".00000028.backup"
AWAY = "exit 82"
REFUSES = 'case $4 in archive-push) echo "already exists in the repo1 archive with a different checksum"; exit 45;; esac; '


@pytest.fixture
def wal(tmp_path, monkeypatch):
    monkeypatch.setattr(pgbackrest, "info", lambda _: {"name": "main", "db": [{"version": "17", "id": 1}]})
    monkeypatch.setattr(wal_queue, "GIVEN_UP", tmp_path / "given-up")
    (tmp_path / "archive_status").mkdir()
    for name in [HISTORY, LABEL, *NAMES]:
        (tmp_path / f"archive_status/{name}.ready").touch()
    return tmp_path


@pytest.mark.parametrize("answer, code, given_up", [
    ("exit 0", 0, False),
    (AWAY, 1, False),
    ("kill $$", 1, False),
    (REFUSES + f"test $5 = archive/main/17-1/{NAMES[0][:16]}/{NAMES[0]}.refused", 0, True),
    (REFUSES + AWAY, 1, False),
], ids=["stored", "waits", "killed", "refused", "not marked"])
def test_push(wal, monkeypatch, answer, code, given_up):
    monkeypatch.setattr(pgbackrest, "COMMAND", ["sh", "-c", answer, "pgbackrest"])
    assert wal_queue.push(pgbackrest.Stanza(""), wal / NAMES[0]) == code
    assert set(wal_queue.marked(wal, "ready")) == {HISTORY, LABEL, *NAMES}  # PostgreSQL marks the first file itself
    assert wal_queue.GIVEN_UP.exists() == given_up


def test_only_segments_make_room(wal):
    wal_queue.make_room(wal)
    assert set(wal_queue.marked(wal, "ready")) == {HISTORY, LABEL} and set(wal_queue.marked(wal, "done")) == set(NAMES)
    assert wal_queue.GIVEN_UP.exists()

"""The limit of the WAL that waits. A script answers in place of pgBackRest."""
import pytest

from fluxpg_backup import pgbackrest, wal_queue
from fluxpg_backup.wal import SEGMENT_SIZE
from notation import segments

NAMES = [str(segment) for segment in segments("2:1-5")]
HISTORY, LABEL = "00000002.history", NAMES[0] + ".00000028.backup"
AWAY = "exit 82"
REFUSES = 'case $1 in archive-push) echo "already exists in the repo1 archive with a different checksum"; exit 45;; esac; '


@pytest.mark.parametrize("waiting, answer, code, left, given_up", [
    (NAMES[:4], "exit 0", 0, NAMES[:4], False),
    (NAMES[:4], AWAY, 1, NAMES[:4], False),
    (NAMES[:4], "kill $$", 1, NAMES[:4], False),
    (NAMES, AWAY, 0, NAMES[:1], True),
    ([HISTORY, *NAMES], AWAY, 1, [HISTORY], True),
    ([LABEL, *NAMES], AWAY, 1, [LABEL], True),
    (NAMES[:2], REFUSES + f"test $3 = archive/main/17-1/{NAMES[0][:16]}/{NAMES[0]}.refused", 0, NAMES[:2], True),
    (NAMES[:2], REFUSES + AWAY, 1, NAMES[:2], False),
    (NAMES, REFUSES + AWAY, 0, NAMES[:1], True),
], ids=["stored", "waits", "killed", "overflow", "history stays", "behind a small file", "refused", "not marked", "behind a refused one"])
def test_push(tmp_path, monkeypatch, waiting, answer, code, left, given_up):
    monkeypatch.setattr(pgbackrest, "COMMAND", ["sh", "-c", answer, "pgbackrest"])
    monkeypatch.setattr(pgbackrest, "info", lambda: {"db": [{"version": "17", "id": 1}]})
    monkeypatch.setattr(wal_queue, "GIVEN_UP", tmp_path / "given-up")
    (tmp_path / "archive_status").mkdir()
    for name in waiting:
        (tmp_path / f"archive_status/{name}.ready").touch()
    assert wal_queue.push(tmp_path / waiting[0], 4 * SEGMENT_SIZE) == code
    assert sorted(wal_queue.marked(tmp_path, "ready")) == left  # PostgreSQL marks the first file itself
    assert wal_queue.GIVEN_UP.exists() == given_up

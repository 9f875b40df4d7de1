"""A primary sends no WAL that the store has, although it lists only a part of the store."""
import pytest

from fluxpg.backup import pgbackrest, postgres, repository, upkeep, wal_queue, writer
from fluxpg.backup.settings import Settings
from fluxpg.common.wal import format_history, history_name
from notation import backup, forks, segments

ARCHIVE = "archive/main/17-1"


@pytest.mark.parametrize("backups, lists_the_first_timeline", [("1:2 22:6", True), ("1:2 22:6 43:9", False)])
def test_nothing_is_sent_twice_after_a_second_restore(monkeypatch, tmp_path, backups, lists_the_first_timeline):
    """The first restore has ended in segment 4 and has made a backup. The second one has replayed timeline 1 up to segment 7."""
    history = forks("1>22@4.5 1>43@7.5")
    files = [f"{str(each)[:16]}/{each}-{'0' * 40}.zst" for each in segments("1:2-8 22:4-6 43:7-9")] + list(map(history_name, history))
    listed, sent = [], []

    def paths(_conf, folder, *options):
        listed.append(folder)
        inside = [path[len(folder) + 1:] for file in files if (path := f"{ARCHIVE}/{file}").startswith(folder + "/")]
        return sorted({f"{folder}/{name if options else name.split('/')[0]}" for name in inside})

    (tmp_path / "archive_status").mkdir()
    for segment in segments("1:2-6 43:7-9"):
        (tmp_path / f"archive_status/{segment}.done").touch()
    (tmp_path / history_name(43)).write_text(format_history(43, history))
    info = {"name": "main", "db": [{"id": 1, "version": "17", "system-id": 5}],
            "backup": [{"database": {"id": 1}, "is": each} for each in backups.split()]}
    for module, name, value in [
            (upkeep, "WAL", tmp_path), (writer, "require", lambda: None), (pgbackrest, "info", lambda conf: info),
            (repository, "_paths", paths),
            (repository, "_backup", lambda entry: backup(entry["is"])), (repository, "_ends_of_timeline", lambda *_: []),
            (repository, "_get", lambda _conf, path: format_history(int(path[-16:-8], 16), history).encode()),
            (postgres, "current_segment", lambda own: segments("43:10")[0]), (postgres, "identifier", lambda own: 5),
            (postgres, "wake_archiver", lambda own: None), (wal_queue, "add", lambda wal, name: sent.append(name))]:
        monkeypatch.setattr(module, name, value)
    found = upkeep.mend(Settings("shop", ""))
    assert (sent, found.missing) == ([], "")
    assert (f"{ARCHIVE}/0000000100000000" in listed) == lists_the_first_timeline

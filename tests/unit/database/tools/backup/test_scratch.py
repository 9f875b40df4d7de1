"""The limits of a restore that is thrown away, with megabytes for amount. A shell plays PostgreSQL."""
import shutil
import tempfile
import threading
from types import SimpleNamespace

import pytest

from fluxpg.backup import restore_test, retries, scratch
from fluxpg.backup.eras import MAIN, UPGRADING, Era
from fluxpg.backup.errors import BadBackup, Failed, NoRoom
from fluxpg.backup.pgbackrest import Stanza
from fluxpg.backup.recovery import Recovery, size_of
from fluxpg.backup.settings import Settings

LIMIT = 20_000_000
ON_FLUX = Settings("shop", "5432", 0, on_flux=True)
WAY = SimpleNamespace(backup=SimpleNamespace(size=LIMIT // 2), missing="")


@pytest.fixture(autouse=True)
def disk(tmp_path, monkeypatch):
    """The container's own."""
    for name in ("home", "tmp", "space"):
        (tmp_path / name).mkdir()
    for name, value in {"HOME": tmp_path / "home", "ON_FLUX": LIMIT, "MARGIN": LIMIT // 10, "FOR_WAL": 0, "ALSO_GROW": ()}.items():
        monkeypatch.setattr(scratch, name, value, raising=False)
    monkeypatch.setattr(restore_test, "HOME", tmp_path / "home")
    monkeypatch.setattr(tempfile, "tempdir", str(tmp_path / "tmp"))
    return tmp_path


def write(recovery, folder, size=LIMIT * 5 // 4):
    folder.mkdir(parents=True, exist_ok=True)
    recovery._call(["sh", "-c", f"for n in $(seq {size // 100_000}); do head -c 100000 /dev/zero > {folder}/$n; sleep 0.01; done"],
                   lambda _: None)


@pytest.mark.parametrize("place", ["data/base", "data/pg_wal", "tablespaces", "spool", "new tablespace", "another restore"])
def test_limit_holds_wherever_the_restore_grows(disk, place, monkeypatch):
    # On the real disk, files that other programs delete would hide the growth until the next count.
    monkeypatch.setattr(scratch.shutil, "disk_usage", lambda _: SimpleNamespace(total=1 << 40, free=(1 << 40) - size_of(disk)))
    with pytest.raises(NoRoom, match="Flux"), scratch.recovery(ON_FLUX, "", disk / "home", lambda: None) as recovery:
        (recovery.data / "pg_tblspc").mkdir()
        (recovery.data / "pg_tblspc/16400").symlink_to(disk / "space")
        outside = {"spool": disk / "tmp/spool", "new tablespace": disk / "space", "another restore": disk / "home/other"}
        try:
            write(recovery, outside.get(place, recovery.data.parent / place))
        finally:
            assert LIMIT * 0.8 < size_of(disk) < LIMIT
    assert not list(disk.glob("home/restore-*"))


def test_own_hosts_have_no_limit(disk):
    with scratch.recovery(ON_FLUX._replace(on_flux=False), "", disk / "home", lambda: None) as recovery:
        write(recovery, recovery.data)


def test_what_is_on_the_disk_counts_from_the_start(disk):
    scratch.require_room(ON_FLUX, disk / "home", WAY)
    (disk / "tmp/dump").write_bytes(bytes(LIMIT // 2))
    with pytest.raises(NoRoom):
        scratch.require_room(ON_FLUX, disk / "home", WAY)


def test_files_are_not_counted_at_each_beat(disk, monkeypatch):
    counts = []
    monkeypatch.setattr(scratch, "own_disk_use", lambda _: counts.append(0) or 0)
    monkeypatch.setattr(shutil, "disk_usage", lambda _: SimpleNamespace(free=1 << 40, total=1 << 40))
    monkeypatch.setattr(scratch, "time", SimpleNamespace(monotonic=lambda: 5.0))
    with scratch.recovery(ON_FLUX, "", disk / "home", lambda: None) as recovery:
        for _ in range(1000):
            recovery.beat()
    assert len(counts) == 1


def run(monkeypatch, restore, read=lambda _: None, latest=MAIN):
    """Returns what the weekly test does after this restore."""
    done = []
    monkeypatch.setattr(Recovery, "run", lambda recovery, *_, **__: retries.persist("", lambda: restore(recovery)))
    monkeypatch.setattr(retries, "_answers", lambda _: done.append("tries again") or True)
    monkeypatch.setattr(restore_test.host, "yield_to_clients", lambda: None)
    monkeypatch.setattr(restore_test.restorable, "find", lambda *_: (Stanza(""), SimpleNamespace(database="1"), WAY))
    monkeypatch.setattr(restore_test.origin, "database", lambda: "1")
    monkeypatch.setattr(restore_test, "read", read)
    monkeypatch.setattr(restore_test.writer, "read_eras", lambda: [Era(0, latest)])
    monkeypatch.setattr(restore_test, "_verify_files", lambda *_: done.append("verifies"))
    monkeypatch.setattr(restore_test, "record", lambda _, error, restored=True: done.append((error and str(error), restored)))
    restore_test.run(ON_FLUX)
    return done


def test_weekly_test_verifies_the_files_at_the_limit_even_while_etcd_hangs(monkeypatch):
    ended = threading.Event()

    def restore(recovery):
        try:
            write(recovery, recovery.data)
        finally:
            ended.set()
    monkeypatch.setattr(restore_test, "BEAT", 0)
    assert run(monkeypatch, restore, read=lambda _: ended.wait(60) and None) == ["verifies", (None, False)]


def test_weekly_test_verifies_the_files_when_the_disk_runs_short(monkeypatch):
    def restore(recovery):
        monkeypatch.setattr(scratch, "spare_room", lambda _: -1)
        recovery.beat()
    assert run(monkeypatch, restore) == ["verifies", (None, False)]


@pytest.mark.parametrize("error, outcome", [(Failed("could not write: No space left on device"), (None, False)),
                                            (OSError(122, "Disk quota exceeded"), (None, False)),
                                            (BadBackup("damaged"), ("damaged", True))])
def test_only_a_lack_of_room_is_no_failure(monkeypatch, error, outcome):
    def restore(_):
        raise error
    assert run(monkeypatch, restore)[-1] == outcome


def test_weekly_test_that_an_upgrade_overtakes_has_no_result(monkeypatch):
    monkeypatch.setattr(scratch, "spare_room", lambda _: -1)
    assert run(monkeypatch, None, latest=UPGRADING) == ["verifies"]

"""What is moved aside, and what is left alone."""
import pathlib

import pytest

from fluxpg import contract, database_aside, old_volumes
from fluxpg.common import data_lock
from fluxpg.common.errors import Failed

pytestmark = pytest.mark.usefixtures("data_contents")
DATABASE = ["PG_VERSION", "base/1/1259", "global/pg_control"]


def make(data, names):
    for name in names:
        (data / name).parent.mkdir(parents=True, exist_ok=True)
        (data / name).touch()


def files_in(folder):
    return sorted(str(path.relative_to(folder)) for path in folder.rglob("*") if path.is_file())


@pytest.fixture
def as_postgres(monkeypatch):
    """The programs then neither ask supervisord nor change their user."""
    monkeypatch.setattr("os.geteuid", lambda: 999)
    for program in (database_aside, old_volumes):
        monkeypatch.setattr(program, "become_postgres", lambda: None)


def test_database_moves_and_the_rest_stays(tmp_path):
    make(tmp_path, [*DATABASE, "lost+found/1", f"{contract.SET_ASIDE}/dump"])
    database_aside.move(tmp_path, tmp_path / contract.SET_ASIDE)
    (folder,) = tmp_path.glob(f"{contract.SET_ASIDE}/2*")
    assert files_in(folder) == DATABASE
    assert {path.name for path in tmp_path.iterdir()} == {"lost+found", contract.SET_ASIDE}


@pytest.mark.parametrize("last", ["base", "global"])
def test_interrupted_move_leaves_a_damaged_database(monkeypatch, tmp_path, last):
    make(tmp_path, DATABASE)
    rename = pathlib.Path.rename
    monkeypatch.setattr(pathlib.Path, "rename", lambda path, to: rename(path, tmp_path / "no/folder" if path.name == last else to))
    with pytest.raises(OSError):
        database_aside.move(tmp_path, tmp_path / contract.SET_ASIDE)
    assert database_aside.contents_of(tmp_path) is database_aside.Contents.DAMAGED


def test_files_of_a_switch_stay(tmp_path):
    make(tmp_path, [*DATABASE, contract.UPGRADE_SWITCHING])
    with pytest.raises(Failed, match="an upgrade"):
        database_aside.move(tmp_path, tmp_path / contract.SET_ASIDE)
    assert files_in(tmp_path) == [*DATABASE, contract.UPGRADE_SWITCHING]


def test_nothing_moves_without_the_lock(as_postgres, monkeypatch, tmp_path):
    monkeypatch.setattr(data_lock, "PAUSES", [])
    make(tmp_path, DATABASE)
    with data_lock.held(tmp_path), pytest.raises(SystemExit, match="another program works"):
        database_aside.main([str(tmp_path), str(tmp_path / contract.SET_ASIDE)])
    assert files_in(tmp_path) == DATABASE


@pytest.mark.parametrize("other, is_emptied", [("patroni.dynamic.json", True), (contract.RESERVE, True), ("pg_stat/unknown", False),
                                               ("PG_VERSION", False), ("global/pg_control", False)])
def test_scratch_folders_of_an_old_volume_go_only_if_they_are_alone(as_postgres, tmp_path, other, is_emptied):
    for name in (*old_volumes.SCRATCH_FOLDERS, contract.SET_ASIDE):
        (tmp_path / name).mkdir()
    make(tmp_path, [other])
    before = set(tmp_path.rglob("*"))
    old_volumes.main([str(tmp_path)])
    assert set(tmp_path.rglob("*")) == ({tmp_path / contract.SET_ASIDE} if is_emptied else before)


def test_kept_database_of_an_old_volume_gets_links_to_its_own_tablespaces(as_postgres, tmp_path):
    kept = tmp_path / contract.SET_ASIDE / "own-commits/20260101T000000Z"
    make(kept, ["tablespace-16500-PG_17/rows"])
    (kept / "pg_tblspc").mkdir()
    (kept / "pg_tblspc/16500").symlink_to(tmp_path / "live")
    old_volumes.main([str(tmp_path)])
    assert (kept / "pg_tblspc/16500/PG_17/rows").is_file()

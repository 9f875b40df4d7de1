"""The steps that move or delete data, interrupted before each change of a file."""
import errno
import itertools
import os
import sys

import pytest

from fluxpg import contract
from fluxpg.common.errors import Failed
from fluxpg.upgrade import new_data, old_copy, processes, supervised, switch, work
from fluxpg.upgrade.layout import Layout


class Killed(BaseException):
    pass


@pytest.fixture(autouse=True)
def without_processes(monkeypatch, tmp_path):
    for module, name in ((supervised, "end_quickly"), (processes, "end_server"), (processes, "end_marked"), (os, "fsync")):
        monkeypatch.setattr(module, name, lambda _: None)
    monkeypatch.setattr(work, "SOCKETS", tmp_path / "sockets")


def put(file, text):
    file.parent.mkdir(parents=True, exist_ok=True)
    file.write_text(str(text))


def database(folder, major, space):
    """Each file, and the system identifier, is the major."""
    for name in ("PG_VERSION", "base/1/table", "global/table", "patroni.dynamic.json", "pg_stat_tmp/file", contract.UPGRADED):
        put(folder / name, major)
    (folder / "global/pg_control").write_bytes(major.to_bytes(8, sys.byteorder))
    put(space / f"PG_{major}_1/table", major)
    (folder / "pg_tblspc").mkdir()
    (folder / "pg_tblspc/16384").symlink_to(space)


def is_whole(folder, major):
    names = ("PG_VERSION", "base/1/table", "global/table", "patroni.dynamic.json", "pg_stat_tmp/file",
             f"pg_tblspc/16384/PG_{major}_1/table")
    return {(folder / name).read_text() for name in names} == {str(major)}


def node(folder):
    layout = Layout(folder / "data")
    for place, major in ((layout.data, 17), (layout.new, 18), (layout.before, 16)):
        database(place, major, folder / "space")
    layout.old.mkdir()
    put(layout.ready, 18)
    put(layout.data / contract.UPGRADE_ATTEMPTS, "the daemon's")
    return layout


def in_tablespace(layout):
    return sorted(os.listdir(layout.data.with_name("space")))


def interrupted(folder, step):
    """Gives a node for each point at which the step can be killed, and last one on which it has ended."""
    def counted(change):
        def call(*arguments, **options):
            if next(changes) >= point:
                raise Killed
            return change(*arguments, **options)
        return call

    for point in itertools.count():
        layout = node(folder / str(point))
        changes = itertools.count()
        try:
            with pytest.MonkeyPatch.context() as patch:
                for name in ("rename", "unlink", "rmdir", "link", "symlink"):
                    patch.setattr(os, name, counted(getattr(os, name)))
                step(layout)
        except Killed:
            yield layout
        else:
            assert point > 10
            yield layout
            return


def recreate_files(layout):
    put(layout.data / contract.RESERVE, "")
    if not (layout.data / "patroni.dynamic.json").exists():
        put(layout.data / "patroni.dynamic.json", "made again")


def test_switch_goes_on_from_any_point(tmp_path):
    for layout in interrupted(tmp_path, switch.switch):
        if (layout.data / "PG_VERSION").exists():
            assert is_whole(layout.data, int((layout.data / "PG_VERSION").read_text()))
        else:
            with pytest.raises(Failed):
                work.discard(layout)
        recreate_files(layout)
        switch.switch(layout)
        work.discard(layout)
        assert is_whole(layout.data, 18) and is_whole(layout.before, 17)
        assert in_tablespace(layout) == ["PG_17_1", "PG_18_1"]
        assert list(layout.work.parent.iterdir()) == [layout.data / contract.UPGRADE_ATTEMPTS]


def test_switch_needs_a_complete_copy(tmp_path):
    layout = node(tmp_path)
    layout.ready.unlink()
    with pytest.raises(Failed):
        switch.switch(layout)
    assert is_whole(layout.data, 17)


def test_discard_never_leaves_half_a_copy_ready(tmp_path):
    for layout in interrupted(tmp_path, work.discard):
        assert not layout.ready.exists() or is_whole(layout.new, 18)
        work.discard(layout)
        assert is_whole(layout.data, 17) and is_whole(layout.before, 16)
        assert in_tablespace(layout) == ["PG_16_1", "PG_17_1"]
        assert list(layout.work.parent.iterdir()) == [layout.data / contract.UPGRADE_ATTEMPTS]


@pytest.mark.parametrize("has_own_volume", [False, True])
def test_retire_goes_on_from_any_point(tmp_path, monkeypatch, has_own_volume):
    def rename(source, target, usual=os.rename):
        if has_own_volume and str(source).endswith("PG_17_1"):
            raise OSError(errno.EXDEV, "another volume")
        usual(source, target)

    monkeypatch.setattr(os, "rename", rename)
    monkeypatch.setattr(old_copy.host, "spare_room", lambda _: 1 << 30)
    for layout in interrupted(tmp_path, lambda layout: old_copy.retire(layout, "17")):
        if (layout.data / "global").exists():
            recreate_files(layout)
        old_copy.retire(layout, "17")
        assert os.listdir(layout.data) == [contract.SET_ASIDE]
        assert is_whole(layout.before, 17)
        assert in_tablespace(layout) == []
        assert not layout.work.exists()


def test_retire_leaves_another_database_alone(tmp_path):
    layout = node(tmp_path)
    old_copy.retire(layout, "16")
    assert is_whole(layout.data, 17) and is_whole(layout.before, 16) and is_whole(layout.new, 18)


def test_deletion_spares_the_tablespaces_in_use(tmp_path):
    for layout in interrupted(tmp_path, old_copy.delete):
        old_copy.delete(layout)
        assert not layout.before.exists()
        assert in_tablespace(layout) == ["PG_17_1", "PG_18_1"]


def test_unknown_files_are_carried_over(tmp_path):
    layout = node(tmp_path)
    for name in ("a-later-marker", "conf.d/own.conf", "standby.signal", "postmaster.pid"):
        put(layout.data / name, 17)
    before = set(os.listdir(layout.new))
    new_data.carry_over(layout.data, layout.new)
    assert set(os.listdir(layout.new)) - before == {"a-later-marker", "conf.d"}
    assert [(layout.new / name).read_text() for name in ("PG_VERSION", "base/1/table", "patroni.dynamic.json")] == ["18", "18", "17"]

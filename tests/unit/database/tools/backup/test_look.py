"""`backup look` tells a survivor whether another node writes to the repository, and how far a restore would come."""
import json

import pytest

from fluxpg.backup import restorable
from fluxpg.backup.claim import Claim
from fluxpg.backup.inventory import Inventory
from fluxpg.common.wal import CopyEnd, last_commit_in

END = CopyEnd(3, 0x5000028, 1000)


@pytest.fixture
def look(monkeypatch, tmp_path, capsys):
    """Looks after so many seconds, when that node has renewed the claim at that time. This node is n1."""
    def run(seconds, by, at, is_first=False):
        clock[0] += seconds
        monkeypatch.setattr(restorable.writer, "read_claim", lambda _="": Claim("7", at, by=by))
        restorable.look(None, is_first)
        return json.loads(capsys.readouterr().out)

    clock = [0]
    (tmp_path / "PG_VERSION").touch()
    monkeypatch.setattr(restorable, "DATA", tmp_path)
    monkeypatch.setattr(restorable, "END", tmp_path / "end")
    monkeypatch.setattr(restorable, "find", lambda *_: restorable.Source(None, Inventory(database=7), None))
    monkeypatch.setattr(restorable, "_begin_to_read_end", lambda: restorable.read_end(None))
    monkeypatch.setattr(restorable.cluster, "patroni", lambda: {"name": "n1"})
    monkeypatch.setattr(restorable.writer, "WATCH_BEFORE_RESTORE", tmp_path / "watch")
    monkeypatch.setattr(restorable.writer.time, "clock_gettime", lambda _: clock[0])
    for name, result in (("stanzas", ["main"]), ("backups_in", [1]), ("tips", {}), ("end_of", END)):
        monkeypatch.setattr(restorable.repository, name, lambda *_, result=result: result)
    return run


def test_renewals_of_another_node_show_that_it_lives(look):
    said = [look(40, "n2", at) for at in range(3)][-1]
    assert said["claim_was_renewed"] and said["claim_lasts"] == 600 and "end" not in said
    assert not look(5, "n2", 2, is_first=True)["claim_was_renewed"]


def test_own_renewals_show_nothing(look):
    assert [look(40, "n1", at) for at in range(3)][-1]["claim_lasts"] <= 0


def test_restored_database_takes_the_claim_without_a_sign_of_the_old_writer(look):
    assert not [look(40, by, at) for by, at in (("n2", 1), ("n2", 1), ("n1", 2))][-1]["claim_was_renewed"]


def test_end_is_told_for_the_state_that_was_read(look):
    said = [look(40, "n2", 1) for _ in range(3)][-1]
    assert said["end"] == END._asdict() and said["database"] == "7"
    assert "end" not in look(5, "n2", 2)


def test_slow_reading_of_the_end_holds_no_look_up(look, monkeypatch):
    monkeypatch.setattr(restorable, "_begin_to_read_end", lambda: None)
    said = [look(40, "n2", 1) for _ in range(3)][-1]
    assert said["claim_lasts"] <= 0 and "end" not in said


def test_empty_node_may_only_have_the_writers_name(look, tmp_path):
    (tmp_path / "PG_VERSION").unlink()
    assert [look(40, "n1", at) for at in range(3)][-1]["claim_was_renewed"]


def test_last_commit_may_be_a_prepared_one():
    dump = """lsn: 0/04000028, prev 0/030211B0, desc: COMMIT 1970-01-01 00:00:00.500000 UTC; inval msgs: catcache 80
lsn: 0/05000028, prev 0/04000028, desc: COMMIT_PREPARED 741: 1970-01-01 00:00:01.000000 UTC
lsn: 0/05000220, prev 0/05000028, desc: ABORT 1970-01-01 00:00:09.000000 UTC"""
    assert last_commit_in(dump, 3) == END
    assert last_commit_in(dump.splitlines()[2], 3) is None

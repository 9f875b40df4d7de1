"""A store across major upgrades: who may write, which stanza has a moment, and what expires."""
import dataclasses
import json
import struct
import time

import pytest

import notation
from fluxpg import contract
from fluxpg.backup import claim, drops, listing, notes, origin, ownership, postgres, repository, restorable, restore_test, upkeep, writer
from fluxpg.backup.claim import Claim, Role, Watch
from fluxpg.backup.eras import MAIN, UPGRADING, Era
from fluxpg.backup.errors import Busy, Failed
from fluxpg.backup.inventory import Inventory
from fluxpg.backup.plan import LATEST
from fluxpg.backup.settings import CONF, Retention, Settings
from fluxpg.common import majors

OWN = Settings("shop", "")
STOP = 1000
NEW = "pg18-19700101-001640"
UPGRADED = [Era(0, MAIN), Era(STOP + 1, NEW)]


def stanza(major, *content):
    """The system identifier is the major, too."""
    return dataclasses.replace(notation.store(*content), database=major, major=major)


class World:
    """A data directory, and a store in memory."""

    def __init__(self, data):
        self.data = data
        self.stanzas = {MAIN: stanza(17, "1:2 1:5 1:8", "1:2-9")}
        self.files = {}
        self.carried = [17, 18]
        (data / "global").mkdir()

    def runs(self, database, predecessor=0, restored_as="", stop=STOP):
        (self.data / "global/pg_control").write_bytes(struct.pack("=Q", database))
        (self.data / "PG_VERSION").write_text("18\n" if predecessor else "17\n")
        (self.data / contract.UPGRADED).unlink(missing_ok=True)
        if predecessor:
            (self.data / contract.UPGRADED).write_text(json.dumps({"system_id": str(predecessor), "timeline": 1, "major": 17, "at": stop}))
        if restored_as:
            origin.write(self.data, origin.Origin(restored_as, 22))

    def read(self, which):
        return self.stanzas.get(which.name, Inventory())

    def upgrade(self, backups="1:12"):
        self.runs(18, predecessor=17)
        step()
        self.stanzas[NEW] = stanza(18, backups, "1:12-19")


def step():
    primary = ownership.Ownership(OWN)
    primary.follow(True)
    primary.step()
    return primary.role


@pytest.fixture
def world(tmp_path, monkeypatch):
    """The writer runs PostgreSQL 17."""
    made = World(tmp_path)
    for module, name, value in [
            (origin, "DATA", tmp_path), (writer, "ROLE", tmp_path / "role"), (writer, "WATCH", tmp_path / "watch"),
            (ownership, "WAL", tmp_path), (notes, "read", lambda _: {}), (majors, "carried", lambda: made.carried),
            (postgres, "current_segment", lambda _: notation.segments("22:9")[0]),
            (repository, "read_own_file", lambda name, _: json.loads(made.files.get(name, "null"))),
            (repository, "write_own_file", lambda name, value: made.files.update({name: json.dumps(value)})),
            (repository, "read", made.read), (repository, "backups_in", lambda which: made.read(which).backups),
            (repository, "stanzas", lambda _: list(made.stanzas)), (repository, "tips", lambda _: {}),
            (repository, "databases", lambda _: {name: each.database for name, each in made.stanzas.items()})]:
        monkeypatch.setattr(module, name, value)
    made.runs(17)
    assert step() == Role.WRITES
    return made


def found(moment):
    return restorable.find(OWN, CONF, moment).stanza.name


def test_upgraded_writer_goes_on_without_a_takeover(world):
    world.runs(18, predecessor=17)
    assert writer.is_owner(writer.read_claim())
    assert step() == Role.WRITES
    renewed = writer.read_claim()
    assert (renewed.cluster, renewed.taken_at, list(renewed.eras)) == ("18", 0, UPGRADED)


def test_upgraded_copy_is_no_writer(world):
    before = dict(world.files)
    world.runs(18, predecessor=17, restored_as="drill")
    assert step() == Role.WAITS
    assert world.files == before


@pytest.mark.parametrize("predecessor", [0, 98])
@pytest.mark.parametrize("kept", [MAIN, NEW])
def test_foreign_database_is_refused_by_any_stanza(world, predecessor, kept):
    world.upgrade()
    world.stanzas = {kept: world.stanzas[kept]}
    world.runs(99, predecessor)
    with pytest.raises(Failed, match="another database"):
        step()


def test_claim_is_inherited_only_once(world):
    world.upgrade()
    world.runs(17)
    assert step() == Role.WAITS
    assert ownership.take(OWN, writer.look(Watch()), may_return=False)
    world.runs(18, predecessor=17)
    assert step() == Role.WAITS


def test_lent_store_returns_to_the_upgraded_lender(world):
    writer.write_claim(Claim("17-drill", returns_to="17"))
    world.runs(18, predecessor=17)
    assert step() == Role.WRITES


def test_mixture_of_files_is_not_read(world):
    (world.data / contract.UPGRADE_SWITCHING).mkdir(parents=True)
    for read in (origin.stanza, origin.cluster):
        with pytest.raises(Busy):
            read()


@pytest.mark.parametrize("has_claim", [True, False])
def test_each_moment_has_its_stanza(world, has_claim):
    world.upgrade()
    if not has_claim:
        world.files.clear()
    assert [found(moment) for moment in (300, STOP + 0.9, STOP + 1, 1300, LATEST)] == [MAIN, MAIN, MAIN, NEW, NEW]
    with pytest.raises(Failed, match="Choose 1970-01-01 00:16:41 UTC .* from 1970-01-01 00:20:11 UTC on"):
        found(1100)
    with pytest.raises(Failed, match="earliest moment is 1970-01-01 00:03:31"):
        found(100)


def test_latest_is_refused_until_the_new_major_has_a_backup(world):
    world.upgrade(backups="")
    with pytest.raises(Failed, match="lacks all later writes$"):
        found(LATEST)
    assert "RESTORE=latest fails" in listing.of_repository(UPGRADED, world.stanzas, [17, 18])[-1]


def test_latest_is_refused_while_the_outcome_of_an_upgrade_is_unknown(world, monkeypatch):
    last_commit = time.time() + 15
    monkeypatch.setattr(repository, "last_commit", lambda _: last_commit)
    (world.data / contract.UPGRADE_WORK).mkdir(parents=True)
    assert step() == Role.WRITES
    with pytest.raises(Failed, match="major version"):
        found(LATEST)
    assert found(last_commit) == MAIN
    (world.data / contract.UPGRADE_WORK).rmdir()
    step()
    assert found(LATEST) == MAIN


def test_image_says_which_major_it_lacks(world):
    world.upgrade()
    world.carried = [17]
    with pytest.raises(Failed, match="needs PostgreSQL 18"):
        found(LATEST)
    assert found(900) == MAIN
    assert "lacks PostgreSQL 18" in listing.of_repository(UPGRADED, world.stanzas, [17])[-1]


def test_way_back_and_a_second_upgrade_keep_each_moment(world):
    world.upgrade()
    writer.write_claim(writer.read_claim()._replace(at=2000))
    world.runs(17, restored_as="back")
    (world.data / contract.RESTORED).write_text("2100\n")
    assert ownership.take(OWN, writer.look(Watch()), may_return=False)
    with pytest.raises(Failed, match="major version"):  # the store has no WAL of the restored cluster yet
        found(LATEST)
    world.stanzas[MAIN] = stanza(17, "1:2", "1:2-9 22:6-8", "1>22@6.5", "", {22: (2090, 2900)})
    assert found(LATEST) == MAIN
    world.runs(28, predecessor=17, stop=3000)
    assert step() == Role.WRITES
    again = origin.stanza()
    world.stanzas[again] = stanza(18, "1:32", "1:32-33")
    assert [found(moment) for moment in (900, 1500, 2500, LATEST)] == [MAIN, NEW, MAIN, again]
    said = listing.of_repository(writer.read_eras(), world.stanzas, [17, 18])
    assert [sum(line.startswith(words) for line in said) for words in ("PostgreSQL", "Any moment from", "RESTORE")] == [3, 3, 1]


@pytest.mark.parametrize("noted, taken_at, expected", [
    ([], 500, UPGRADED), ([], 2000, [*UPGRADED, Era(2000, MAIN)]), (UPGRADED, 2000, UPGRADED),
    ([Era(0, MAIN), Era(1050, UPGRADING)], 0, UPGRADED),
], ids=["taken before", "taken by 0.4.0", "taken on 18", "stanza before the claim"])
def test_eras_that_the_claim_lacks(monkeypatch, noted, taken_at, expected):
    monkeypatch.setattr(repository, "stanzas", lambda _: [MAIN, NEW])
    assert writer.eras_of(Claim("17", taken_at=taken_at + claim.GONE, eras=tuple(noted))) == expected


def test_used_time_stays_used_although_timelines_begin_anew(world):
    origin.write(world.data, origin.Origin("back", 22, restore_point="noon"))
    writer.write_claim(Claim("17-back"))
    step()
    assert not claim.has_backup_since(writer.read_claim(), "noon", [1])
    world.upgrade()
    assert claim.has_backup_since(writer.read_claim(), "noon", [1])


@pytest.mark.parametrize("keep, backups, passed_at, expected", [
    (Retention(4), "1:12", 1300, []),
    (Retention(4), "1:12 1:14", 1300, ["1:2"]),
    (Retention(2), "1:12", 1300, ["1:5", "1:2"]),
    (Retention(2), "1:12 1:14", 1300, ["all"]),
    (Retention(1, days=int(time.time())), "1:12 1:14", 1300, []),
    (Retention(1), "1:12", 900, []),
    (Retention(1), "1:11", 1300, []),
], ids=["four", "five", "one of each", "enough new ones", "by time", "not tested", "without its WAL"])
def test_backups_of_both_majors_count_together(world, monkeypatch, keep, backups, passed_at, expected):
    gone = {MAIN: [], NEW: []}
    monkeypatch.setattr(restore_test, "read", lambda _: restore_test.Result(passed_at, passed_at))
    monkeypatch.setattr(drops, "expire", lambda _: None)
    monkeypatch.setattr(repository, "empty", lambda which: gone[which.name].append("all"))
    monkeypatch.setattr(upkeep, "_delete", lambda which, going: gone[which.name].extend(each.label for each in going.backups))
    world.upgrade(backups)
    upkeep.expire(OWN._replace(retention=keep))
    assert gone == {MAIN: expected, NEW: []}


@pytest.mark.parametrize("last, oldest, is_due", [
    (restore_test.Result(), 1210, True), (restore_test.Result(900, 900), 1210, True), (restore_test.Result(1215), 1210, False),
    (restore_test.Result(), 210, False),
], ids=["first", "of the old major", "running", "old report"])
def test_first_backup_after_an_upgrade_is_tested_at_once(last, oldest, is_due):
    assert restore_test.is_due(last, {"oldest": oldest, "newest": oldest}, OWN.verify_every, 1220, STOP) == is_due

"""Expiry in random pasts of a cluster and its drills. What `backup list` has promised stays restorable until its retention ends."""
import collections
import random

import pytest

from fluxpg.backup import expiry, listing
from fluxpg.backup.errors import Failed
from fluxpg.backup.inventory import Inventory
from fluxpg.backup.plan import LATEST, plan, starts
from fluxpg.backup.settings import Retention
from mutation import mutated
from notation import segments, store
from test_random_stores import Past

LONG_AGO = -10 ** 7
WEEK = 1500  # in the time of a Past


class Life(Past):
    """A past in which expiry runs after each backup."""

    def __init__(self, chance, module, keep):
        self.module, self.keep, self.restored_at, self.counts = module, keep, LONG_AGO, collections.Counter()
        self.gone, self.abandoned, self.horizon = set(), set(), 0
        super().__init__(chance)
        for event in chance.choices([self.commit, self.close, self.back_up, self.fail_over, self.roll_back, self.drill, self.lose],
                                    [3, 4, 7, 2, 1, 1, 1], k=25):
            event()

    def inventory(self):
        files, self.files = self.files, {segment: rows for segment, rows in self.files.items() if segment not in self.gone}
        found, self.files = self.store(0), files
        return found

    def back_up(self):
        super().back_up()
        made, rows = self.backups.popitem()
        base = [backup for backup in self.backups if backup.kind == "full"][-1:] if self.chance.random() < 0.4 else []
        self.backups[made._replace(kind="diff" if base else "full", needs=tuple(backup.label for backup in base),
                                   damaged_pages=self.chance.random() < 0.15)] = rows
        self.expire()

    def fork(self):
        self.timeline, own = max([self.timeline, *self.forks]), self.timeline
        super().fork()
        self.forks[self.timeline] = self.forks[self.timeline]._replace(parent=own)

    def roll_back(self):
        """A restore, to a moment that the store still has."""
        self.close()
        found = self.inventory()
        if moments := [moment for moment in self.promised(found) if moment != LATEST]:
            self.rows = self.truth[self.chance.choice(moments)]
            self.timeline, self.lsn, self.restored_at = self.rows[-1].timeline, self.rows[-1].lsn, self.now
            self.fork()
            self.close()

    def drill(self):
        """As a copy of 0.2.0 makes it: a timeline and a backup in the store, and then the cluster goes on without them."""
        self.close()
        own, truth = (self.timeline, self.lsn, self.rows), dict(self.truth)
        self.lsn = self.rows[-1].lsn
        self.fork()
        Past.back_up(self)
        self.timeline, self.lsn, self.rows, self.truth = *own, truth
        self.back_up()

    def lose(self):
        self.gone.add(self.close())
        self.close()

    def promised(self, found):
        """The moments that restore with all their rows."""
        def restores(moment, rows):
            try:
                way = plan(found, moment)
            except Failed:
                return False
            return not way.missing and self.replay(way, moment)[0] == rows

        return [moment for moment, rows in {**self.truth, LATEST: self.rows}.items() if restores(moment, rows)]

    def expire(self):
        before = self.inventory()
        going = self.module.expiry(before, self.keep, self.now, self.restored_at)
        if not going.backups and not going.segments:
            return
        assert self.now - self.restored_at >= WEEK, "something expires in the week after a restore"
        lineage = before.lineages[self.timeline]
        sound = [backup for backup in before.backups
                 if backup.kind == "full" and not backup.damaged_pages and starts(before, backup, lineage)]
        ends = sound[-self.keep.full].stopped if len(sound) >= self.keep.full else 0  # of the retention
        promised = {moment: plan(before, moment) for moment in self.promised(before) if moment > ends}
        self.gone |= going.segments
        self.backups = {backup: rows for backup, rows in self.backups.items() if backup not in going.backups}
        after = self.inventory()
        assert set(promised) <= set(self.promised(after)), "a promised moment is lost"
        assert all(plan(after, moment).backup.damaged_pages <= way.backup.damaged_pages for moment, way in promised.items())
        assert {label for backup in after.backups for label in backup.needs} <= {backup.label for backup in after.backups}
        assert " ".join(listing.lines(after)).count("CANNOT") <= " ".join(listing.lines(before)).count("CANNOT")
        self.counts.update(backups=len(going.backups), segments=len(going.segments), moments=len(promised))


def play(module, seeds):
    module.AFTER_RESTORE = min(module.AFTER_RESTORE, WEEK)
    found = store("1:2 1:4 1:6", "1:2-7")
    on_older = Inventory((*found.backups[:2], found.backups[2]._replace(kind="diff", needs=("1:2",))), found.segments, lives=found.lives)
    assert module.expiry(on_older, Retention(1), 10 ** 5, LONG_AGO).backups == (), "a kept backup loses its files"
    counts = collections.Counter()
    for seed in seeds:
        chance = random.Random(seed)
        try:
            counts += Life(chance, module, Retention(chance.randint(1, 3), diff=chance.choice([0, 0, 1]))).counts
        except AssertionError as error:
            raise AssertionError(f"seed {seed}: {error}") from error
    return counts


def test_promised_moments_stay_restorable():
    counts = play(mutated(expiry), range(120))
    assert min(counts["backups"], counts["segments"], counts["moments"]) > 500, counts


@pytest.mark.parametrize("guard, without", [
    (" or now - restored_at < AFTER_RESTORE", ""),
    (" and not backup.damaged_pages and", " and"),
    ("starts(inventory, backup, inventory.lineages[latest.timeline])", "True"),
    ("if any(backup.label in other.needs for other in kept)", "if False"),
    ("if not all(_serves(", "if False and all(_serves("),
])
def test_each_guard_is_needed(guard, without):
    with pytest.raises(AssertionError):
        play(mutated(expiry, guard, without), range(120))


def going(found, keep=Retention(2), now=10 ** 5):
    decided = expiry.expiry(found, keep, now, LONG_AGO)
    return [backup.label for backup in decided.backups], decided.segments


def test_all_before_the_oldest_kept_backup_goes():
    assert going(store("1:2 1:4 1:6", "1:1-7")) == (["1:2"], set(segments("1:1-3")))
    assert going(store("1:2 1:4", "1:2-7")) == ([], set())
    assert going(Inventory()) == ([], set())


def test_timeline_of_a_drill_takes_no_wal_from_the_cluster():
    found = store("1:2 2:4 1:5 1:7", "1:2-8 2:3-4", "1>2@3.5")
    assert going(found, Retention(3)) == ([], set())
    assert going(found) == (["2:4", "1:2"], set(segments("1:2-4 2:3-4")))


def test_retention_by_time_and_of_wal():
    found = store("1:2 1:4 1:6 1:8", "1:2-9")
    assert going(found, Retention(1, days=1), 86400 + 500) == (["1:2"], set(segments("1:2-3")))
    assert going(found, Retention(3, archive=1)) == (["1:2"], set(segments("1:2-3 1:5 1:7")))


def test_backup_from_the_future_goes_only_if_another_leads_as_far():
    def dated(found):
        return Inventory((found.backups[0], found.backups[1]._replace(started=10 ** 8, stopped=10 ** 8)), found.segments, lives=found.lives)

    assert going(dated(store("1:2 1:4", "1:2-5"))) == (["1:4"], set())
    assert going(dated(store("1:2 1:4", "1:2 1:4-5"))) == ([], set())


def test_sound_backup_is_preferred_unless_it_leads_less_far():
    def damaged(found):
        return Inventory((found.backups[0], found.backups[1]._replace(damaged_pages=True)), found.segments, lives=found.lives)

    assert plan(damaged(store("1:2 1:4", "1:2-5")))[:3:2] == (store("1:2", "").backups[0], segments("1:2-5"))
    assert plan(damaged(store("1:2 1:4", "1:2 1:4-5"))).backup.label == "1:4"
    assert plan(store("1:2 1:4", "1:2-5"), failed=frozenset({"1:4"})).backup.label == "1:2"

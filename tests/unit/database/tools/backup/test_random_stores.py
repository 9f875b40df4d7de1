"""Random pasts of a cluster, whose store then loses files. Each plan is replayed and compared with the rows that the cluster had."""
import collections
import random

import pytest

from fluxpg.backup import listing
from fluxpg.backup.errors import Failed
from fluxpg.backup.inventory import Backup, Inventory, Life
from fluxpg.backup.plan import LATEST, plan
from fluxpg.common.wal import SEGMENT_SIZE, Fork, Segment, format_history, parse_history

Row = collections.namedtuple("Row", "time timeline lsn")
SEEDS = [*range(150), 171, 183, 293, 353, 394, 498, 1760]  # the single ones lose the beginning of a timeline in rare ways


class Past:
    def __init__(self, chance):
        self.chance, self.now, self.timeline, self.lsn = chance, 0, 1, SEGMENT_SIZE
        self.rows, self.truth, self.files, self.forks, self.backups = [], {}, {}, {}, {}
        self.last_files = set()  # of each cluster. No reader of a store can know that these are lost
        self.back_up()
        for event in chance.choices([self.commit, self.close, self.back_up, self.fail_over, self.roll_back], [4, 6, 2, 2, 1], k=20):
            event()
        self.last_files.add(self.close())
        self.truth[LATEST] = self.rows

    def commit(self):
        self.now, self.lsn = self.now + 100, self.lsn + 100
        self.rows = [*self.rows, Row(self.now, self.timeline, self.lsn)]
        self.truth[self.now + 50] = self.rows

    def archive(self, rows):
        segment = Segment(self.timeline, self.lsn // SEGMENT_SIZE)
        self.files[segment] = [row for row in rows if row.lsn // SEGMENT_SIZE == segment.number]
        return segment

    def close(self):
        self.commit()
        segment = self.archive(self.rows)
        self.lsn = (segment.number + 1) * SEGMENT_SIZE
        return segment

    def back_up(self):
        self.close()
        started, start, rows = self.now + 60, self.lsn, self.rows
        for _ in range(self.chance.randint(1, 2)):
            self.close()
        self.backups[Backup(str(started), "full", started, self.now + 1, self.timeline, start, self.rows[-1].lsn)] = rows

    def fork(self):
        self.timeline, parent = self.timeline + self.chance.randint(1, 2), self.timeline
        self.forks[self.timeline] = Fork(parent, self.lsn)
        self.commit()

    def fail_over(self):
        if self.chance.random() < 0.3:  # the old primary writes a row that no standby gets
            self.archive([*self.rows, Row(self.now + 110, self.timeline, self.lsn + 1)])
        self.fork()

    def roll_back(self):
        self.last_files.add(self.close())
        self.rows = self.rows[:self.chance.randint(min(3, len(self.rows)), len(self.rows))]
        self.lsn = self.rows[-1].lsn
        self.fork()
        self.close()  # as each restore does when it stops PostgreSQL

    def store(self, loss):
        kept = {segment for segment in self.files if segment in self.last_files or self.chance.random() >= loss}
        forks, times = {}, collections.defaultdict(list)
        for timeline in self.forks:
            if self.chance.random() >= 2 * loss:
                forks.update(parse_history(timeline, format_history(timeline, self.forks)))
        for segment in kept:
            begun = {row.timeline for row in self.files[segment] if row.timeline > 1 and row.lsn == self.forks[row.timeline].lsn + 100}
            forks.update({timeline: self.forks[timeline] for timeline in begun})
            for row in self.files[segment]:
                if row.timeline in {segment.timeline, *begun}:
                    times[row.timeline].append(row.time)
        return Inventory(tuple(self.backups), frozenset(kept), forks=forks, lives={t: Life(min(own), max(own)) for t, own in times.items()})

    def replay(self, way, moment):
        """Returns the rows, and whether the restore calls itself complete."""
        rows = self.backups[way.backup] + [row for segment in way.segments for row in self.files[segment]]
        return [row for row in rows if row.time <= moment], rows[-1].time > moment or not way.missing


def test_an_intact_store_restores_every_moment():
    for seed in SEEDS:
        past = Past(random.Random(seed))
        store = past.store(0)
        assert "Except" not in " ".join(listing.lines(store)), seed
        for moment, rows in past.truth.items():
            if moment > store.backups[0].stopped:
                assert past.replay(plan(store, moment), moment) == (rows, True), (seed, moment)


@pytest.mark.parametrize("loss", [0.05, 0.3])
def test_a_restore_is_complete_or_says_so(loss):
    outcomes = collections.Counter()
    for seed in SEEDS:
        past = Past(random.Random(seed))
        store = past.store(loss)
        for moment, truth in past.truth.items():
            whole = [backup for backup, rows in past.backups.items() if backup.stopped < moment
                     and Row(backup.stopped - 1, backup.timeline, backup.stop_lsn) in truth[:-1]
                     and all({s for s in past.files if s.number == n} <= store.segments for n in backup.numbers)]
            try:
                way = plan(store, moment)
            except Failed as error:
                assert not whole or (moment != LATEST and ".history" in str(error)), (seed, moment)
                continue
            assert set(way.segments) <= store.segments
            rows, complete = past.replay(way, moment)
            assert rows == truth or not complete, (seed, moment)
            assert not whole or way.backup.stopped >= whole[-1].stopped or way.missing, (seed, moment)
            outcomes[complete] += 1
    assert min(outcomes[True], outcomes[False]) > len(SEEDS)

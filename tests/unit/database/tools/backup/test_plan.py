"""Which backup and which segments a restore takes, and what it says."""
import pytest

from fluxpg.backup import listing
from fluxpg.backup.errors import Failed
from fluxpg.backup.plan import LATEST, plan
from notation import segments, store

ROLLED_BACK = store("1:2 1:7", "1:2-8 2:4-5", "1>2@4.5", lives={2: (2000, 2200)})

# store, moment, then the plan: backup, segments, and words of `missing` and of `left_out`
CASES = {
    "one timeline": (store("1:2 1:5", "1:2-7"), LATEST, "1:5", "1:5-7", "", ""),
    "a moment between backups": (store("1:2 1:5", "1:2-9"), 400, "1:2", "1:2-6", "", ""),
    "a moment during a backup": (store("1:2 1:4-6", "1:2-6"), 500, "1:2", "1:2-6", "", ""),
    "gap before the backup": (store("1:2 1:5", "1:2 1:5-7"), LATEST, "1:5", "1:5-7", "", ""),
    "gap in the backup": (store("1:2 1:4-6", "1:2-4 1:6-7"), LATEST, "1:2", "1:2-4", "000000010000000000000005", ""),
    "gap after the backup": (store("1:2", "1:2-3 1:6"), LATEST, "1:2", "1:2-3", "000000010000000000000004 and 1 more", ""),
    "only a backup shows the gap": (store("1:2 1:5", "1:2-4"), LATEST, "1:2", "1:2-4", "lacks WAL", ""),
    "only a history shows the gap": (store("1:2", "1:2-3", "1>2@6.5"), LATEST, "1:2", "1:2-3", "lacks WAL", ""),
    "a moment in a gap": (store("1:2 1:6", "1:2-3 1:6"), 500, "1:2", "1:2-3", "lacks WAL", ""),
    "gap after the next backup": (store("1:2 1:4", "1:2-4 1:8"), 300, "1:2", "1:2-4", "", ""),
    "across two folders": (store("1:254", "1:254-257"), LATEST, "1:254", "1:254-257", "", ""),
    "failover": (store("1:2", "1:2-3 2:4-5", "1>2@4.5"), LATEST, "1:2", "1:2-3 2:4-5", "", ""),
    "failover between segments": (store("1:2", "1:2-3 2:4", "1>2@4"), LATEST, "1:2", "1:2-3 2:4", "", ""),
    "two failovers in a segment": (store("1:2", "1:2-3 3:4", "1>2@4.2 2>3@4.5"), LATEST, "1:2", "1:2-3 3:4", "", ""),
    "a number is skipped": (store("1:2", "1:2-3 5:4", "1>5@4.5"), LATEST, "1:2", "1:2-3 5:4", "", ""),
    "a moment just before a failover": (store("1:2", "1:2-3 2:4", "1>2@4.5"), 420, "1:2", "1:2-3 2:4", "", ""),
    "the old primary wrote on": (store("1:2", "1:2-4 2:4-5", "1>2@4.5"), LATEST, "1:2", "1:2-3 2:4-5", "", ""),
    "its segment fills no gap": (store("1:2", "1:2-4 2:5", "1>2@4.5"), LATEST, "1:2", "1:2-3", "000000020000000000000004", ""),
    "no history, but a backup": (store("1:2 2:30", "1:2-3 2:30-32"), LATEST, "2:30", "2:30-32", "", ""),
    "no history, and no backup": (store("1:2", "1:2-3 2:30-32"), LATEST, "1:2", "1:2-3", "00000002.history", "timeline 2"),
    "no history, a moment in the gap": (store("1:2 2:30", "1:2-3 2:30"), 900, "1:2", "1:2-3", "beginning of timeline 2", ""),
    "no history, an earlier moment": (store("1:2 2:30", "1:2-3 2:30"), 300, "1:2", "1:2-3", "", ""),
    "after a restore to a time": (ROLLED_BACK, LATEST, "1:2", "1:2-3 2:4-5", "", "backup of 1970-01-01 00:11:50"),
    "a moment that it dropped": (ROLLED_BACK, 850, "1:7", "1:7-8", "", ""),
    "a moment after it": (ROLLED_BACK, 2100, "1:2", "1:2-3 2:4-5", "", "left out"),
    "it stopped before its parent began": (store("1:2", "1:2-5 2:6 3:4-7", "1>2@6.5 2>3@4.5", lives={3: (2000, 2200)}),
                                           LATEST, "1:2", "1:2-3 3:4-7", "", ""),
    "a promotion without WAL": (store("1:2", "1:2-9", "1>2@4.5"), LATEST, "1:2", "1:2-9", "", ""),
    "an abandoned timeline": (store("1:2", "1:2-9 2:4", "1>2@4.5"), LATEST, "1:2", "1:2-9", "", "timeline 2"),
    "a backup beside a higher timeline": (store("1:2 1:6", "1:2-6 2:4-9", "1>2@4.5"), LATEST, "1:6", "1:6", "", "timeline 2"),
    "refused after the backup": (store("1:2", "1:2-5", refused="1:4"), LATEST, "1:2", "1:2-5", "another database", ""),
    "refused in the backup": (store("1:2 1:4", "1:2-5", refused="1:4"), LATEST, "1:2", "1:2-5", "another database", ""),
    "refused before the backup": (store("1:2 1:5", "1:2-5", refused="1:4"), LATEST, "1:5", "1:5", "", ""),
}


@pytest.mark.parametrize("case", CASES)
def test_plan(case):
    inventory, moment, backup, wal, missing, left_out = CASES[case]
    way = plan(inventory, moment)
    assert (way.backup.label, way.segments) == (backup, segments(wal))
    assert missing in way.missing and bool(missing) == bool(way.missing)
    assert left_out in way.left_out and bool(left_out) == bool(way.left_out)
    if moment == LATEST:
        assert ("and now." in " ".join(listing.lines(inventory))) == bool(missing)


@pytest.mark.parametrize("inventory, moment, says", [
    (store("", "1:1-3"), LATEST, "has no backup$"),
    (store("1:2", "1:2-3"), 205, "no backup from before that time"),
    (store("1:2-3", "1:3-5"), LATEST, "lacks WAL that was written during the backup"),
])
def test_without_a_backup_that_starts_there_is_no_plan(inventory, moment, says):
    with pytest.raises(Failed, match=says):
        plan(inventory, moment)


def test_the_list_names_each_gap_and_each_useless_backup():
    assert listing.lines(store("1:1 1:3 1:6", "1:3-4 1:6-7")) == [
        "1970-01-01 00:01:50 UTC  full  0.0 MB, 0.0 MB in the repository  CANNOT BE RESTORED: its WAL is missing",
        "1970-01-01 00:05:10 UTC  full  0.0 MB, 0.0 MB in the repository",
        "1970-01-01 00:10:10 UTC  full  0.0 MB, 0.0 MB in the repository",
        "Any moment since 1970-01-01 00:05:11 UTC can be restored.",
        "Except: changes are missing between 1970-01-01 00:05:10 UTC and 1970-01-01 00:10:10 UTC. "
        "The reason: the repository lacks WAL file 000000010000000000000005.",
        "RESTORE=latest begins with the backup of 1970-01-01 00:10:10 UTC."]

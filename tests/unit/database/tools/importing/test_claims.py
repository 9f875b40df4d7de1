"""What an import claims about the commits that have arrived."""
import hashlib
import json

import pytest

from fluxpg.contract import IMPORT_RECORD
from fluxpg.importing import arrival, old_records, record, schema
from fluxpg.importing.arrival import Arrived
from fluxpg.importing.record import Record

IMPORTED = Record("db/shop", "shop", "", [], {}, moment="0:00")


class Notes:
    def __init__(self, note):
        self.note = lambda _: note


@pytest.mark.parametrize("theirs, subscribed, equal, gaps", [
    ([("t", "1", True, False)], {"t"}, {"t": "1"}, {}),
    ([("t", "2", True, False)], {"t"}, {"t": "1"}, {"t": "altered"}),
    ([("t", "1", False, True)], set(), {"t": "1"}, {"t": "unlogged"}),
    ([("t", "1", False, False)], set(), {}, {"t": "new"}),
    ([("t", "1", True, False)], set(), {"t": "1"}, {"t": "not replicated"}),
    ([("u", "2", True, False)], {"u"}, {"t": "1"}, {"t": "dropped or renamed", "u": "altered"})])
def test_table_whose_changes_do_not_arrive_is_found(theirs, subscribed, equal, gaps):
    assert arrival.find_gaps(theirs, subscribed, equal) == gaps


def after(*looks):
    known = Arrived()
    for minute, (has_passed, gaps) in enumerate(looks, 1):
        known = arrival.advanced(known, has_passed, f"0:0{minute}", f"0/{minute}", gaps)
    return " ".join(arrival.claims(known, IMPORTED))


def test_moment_counts_only_when_replication_has_passed_it():
    assert "up to 0:00," in after((True, []), (False, []), (False, []))
    assert "up to 0:01," in after((True, []), (False, []), (True, []))


def test_time_stops_before_the_first_gap():
    said = after((True, []), (True, ["t"]), (True, ["t"]), (True, ["t", "u"]))
    assert "commits up to 0:01," in said and "did not arrive: t, u. The other tables have all commits up to 0:03." in said


def test_table_that_the_copy_may_have_missed_is_named():
    assert "up to 0:00, except for t," in arrival.claims(Arrived(), IMPORTED._replace(rewritten=["t"]))[0]


def test_unchecked_time_of_an_older_release_is_not_claimed():
    assert arrival.read(Notes({"until": "0:05", "moment": "0:06", "position": "0/6"})) == Arrived()


def test_copy_of_an_older_release_has_no_altered_table_but_other_gaps():
    theirs, subscribed = [("t", "2", True, False), ("u", "3", False, False)], {"t", "v"}
    assert arrival.find_gaps(theirs, subscribed, old_records.versions({}, theirs, subscribed)) == {"u": "new", "v": "dropped or renamed"}
    assert old_records.versions({"t": "1"}, theirs, subscribed) == {"t": "1"}


def test_record_of_an_older_release_opens(tmp_path):
    stored = {"place": "db/shop", "database": "shop", "checked": "", "notes": [], "renamed": {}, "slot": "s", "views": {"v": "1"}}
    (tmp_path / IMPORT_RECORD).write_text(json.dumps(stored))
    imported = record.read(tmp_path)
    assert (imported.slot, imported.is_exact) == ("s", False)
    assert "commits up to the copy," in arrival.claims(Arrived(), imported)[0]


def test_digests_of_an_older_release_leave_out_the_same_as_then():
    entries = [schema.Entry(1, (0, 0), [], "TABLE", "t", "-- a comment\r\nCREATE TABLE t (\r\n\r\n);"),
               schema.Entry(2, (0, 0), [], "PUBLICATION", "p", "CREATE PUBLICATION p;")]
    stored = {"table t": hashlib.sha256(b"CREATE TABLE t (\n);\n").hexdigest()[:16]}
    assert schema.digests(old_records.as_digested(entries, False)) == stored
    assert old_records.as_digested(entries, True) == entries

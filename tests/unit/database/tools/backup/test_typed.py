"""What people type and read: times, tables, drops, settings and the restore test."""
import datetime
import zoneinfo

import pytest

from fluxpg.backup import drops, extract, kept_settings, moments, restorable, restore_test
from fluxpg.backup.claim import Claim
from fluxpg.backup.errors import Failed

NOON = 1798113600  # 2026-12-24 12:00:00 UTC


@pytest.mark.parametrize("text", [
    "2026-12-24 12:00:00", "2026-12-24T12:00Z", " 2026-12-24 12:00:00 utc ", "2026-12-24 13:00+01", "2026-12-24 13:00:00 +01:00",
    "2026-12-24 13:00 CET", "2026-12-24 13:00:00 +0100 CET", "2026-12-24 07:00 america/new_york", "1h ago", "60 minutes ago",
    "0.5H 30min ago", "59m60s ago", "2026-12-24   12:00:00  UTC", "2026-12-24\t13:00  +01", " 1  h \t ago\n",
    "Thu Dec 24 12:00:00 UTC 2026", "Thu Dec 24 13:00:00 CET 2026", "Thu Dec 24 15:00:00 +03 2026", "Thu Dec 24 12:00:00 PM UTC 2026",
    "Thu 24 Dec 2026 07:00:00 AM EST", "Thu 24 Dec 12:00:00 GMT 2026", "Thu, 24 Dec 2026 17:30:00 +0530",
    "Fri Dec 25 12:00:00 AM +12 2026"])
def test_time(text):
    assert moments.parse_typed(text, NOON + 3600) == NOON


def test_date_pads_the_day_with_a_blank():
    assert moments.parse_typed("Fri Dec  4 12:00:00 UTC 2026", NOON) == NOON - 20 * 86400


@pytest.mark.parametrize("text", ["", "ago", "10m", "5 ms ago", "2 months ago", "12:00", "2026-13-01", "2026-12-24 12:00 IST",
                                  "2026-10-25 02:30 Europe/Berlin", "2026-12-24 12:00+03 CET", "2026-12-24 12:00+03 UTC", "9" * 50,
                                  "Thu Dez 24 12:00:00 UTC 2026", "Thu Dec 32 12:00:00 UTC 2026", "Thu Dec 24 12:00:00 IST 2026"])
def test_no_time(text):
    with pytest.raises(Failed):
        moments.parse_typed(text, NOON)


@pytest.mark.parametrize("text, later", [
    ("2026-12-24 13:00:00.123 +0100", 0.123), ("2026-12-24 12:00:00,5Z", 0.5), ("2026-12-24t12:00:00.1234569z utc", 0.123456),
    ("20261224T120000", 0), ("20261224-120000", 0), ("2026-12-24_1200", 0), ("2026-12-24 12", 0), ("2026-12-24 13+01", 0),
    ("2026-12-24 07-05:00", 0), ("2026-12-24 07:00-05", 0), ("2026-12-24-18:00", 6 * 3600), ("2026-W52-4 12:00", 0),
    ("2026-12-24 12:00 Zulu", 0), ("20261224T07-0500", 0), ("2026-12-24 12:00:00:250", 0.25),
    ("2026-12-24", -12 * 3600), ("2026-12-24 CET", -13 * 3600), ("2026-12-24 21:00 Japan", 0), ("2026-12-24 9:00 -03", 0),
    ("2026-12-24 04:00 -0800 PST", 0), ("2026-12-24 13:00:30+01:00:30", 0), ("Thu Dec 24 13:00:00 PM CET 2026", 0),
    ("2026-10-25 02:30 +01:00 Europe/Berlin", -60 * 86400 - 10.5 * 3600)])
def test_each_spelling_of_one_moment(text, later):
    assert moments.parse_typed(text, 0) == moments.parse_restore(text) == pytest.approx(NOON + later, abs=5e-7, rel=0)


@pytest.mark.parametrize("text, reason", [
    ("2026-12-24 18.30", "with colons"), ("2026-12-24 18,30 CET", "with colons"), ("2026-12-24 18:30.15", "with colons"),
    ("2026-12-24 1830.5", "with colons"), ("2026-12-24 18-05", "minutes or a zone"), ("2026-12-24+01:00", "a time or a zone"),
    ("2026-12-24-05", "a time or a zone"), ("2026-10-25 02:30 Europe/Berlin", "+01:00 or +02:00"),
    ("2026-03-29 02:30 Europe/Berlin", "+01:00 or +02:00"), ("2026-07-01 12:00 CET", "+01:00 or +02:00"),
    ("2026-12-24 12:00 PST", "-08:00 or +08:00"), ("2026-12-24 12:00 IST", "+05:30"), ("2026-12-24 12:00 Berlin", "is not known"),
    ("2026-12-24 12:00+03 UTC", "UTC is +00:00"), ("Fri Dec 24 12:00:00 UTC 2026", "is a Thu"),
    ("Thu Dec 24 13:00:00 AM UTC 2026", "contradicts AM"), ("2026-12-24 12:00 GMT+1", "such as"), ("2026-12-24 12:00+01:75", "such as"),
    ("2026-12-24118:30", "such as"), ("04/05/2026 12:00", "such as"), ("0001-01-01 00:00+01", "such as")])
def test_two_moments_are_refused_with_the_reason(text, reason):
    readers = {f"--at {text!r} ": lambda: moments.parse_typed(text, NOON), f"RESTORE={text} ": lambda: moments.parse_restore(text)}
    for named, read in readers.items():
        with pytest.raises(Failed) as refusal:
            read()
        assert str(refusal.value).startswith(named) and reason in str(refusal.value)


def test_short_zones_have_all_meanings_of_the_time_zone_database():
    for place in zoneinfo.available_timezones():
        for month in (1, 7):
            there = datetime.datetime(2026, month, 15, tzinfo=zoneinfo.ZoneInfo(place))
            if there.tzname() in moments.SHORT_ZONES:
                assert there.utcoffset().total_seconds() / 3600 in moments.SHORT_ZONES[there.tzname()], place


@pytest.mark.parametrize("typed, found", [
    ("orders", ["public.orders"]), ("Orders", ["public.Orders"]), ("ORDERS", ["public.orders"]), ('"Orders"', ["public.Orders"]),
    ("old.orders", ["old.orders"]), ('"old"."a.b"', ["old.a.b"]), ("a.b", ["old.a.b"]), ("log", ["old.log", "new.log"]), ("ord*", [])])
def test_table(typed, found):
    tables = [extract.Table(*name.split(".", 1), False, False)
              for name in ("public.orders", "public.Orders", "old.orders", "old.a.b", "old.log", "new.log")]
    assert list(map(str, extract.named(typed, tables))) == found


def test_drops_keep_odd_names_and_survive_a_flood():
    noted = b"1000000\0DROP TABLE\0d\0a\nb\x1b\0\n" + b"".join(b"%d\0TRUNCATE\0d\0t\0\n" % n for n in range(2000000, 2009000))
    kept = drops.thinned(drops.parse(noted + b"3\0DR"))
    assert len(kept) == 1 + drops.MOST_OF_ONE
    assert drops.lines(kept)[0] == "1970-01-01 00:00:01 UTC  DROP TABLE a?b? in d"


def test_settings_of_the_operator_return_unless_their_variable_has_changed():
    def config(**parameters):
        return {"ttl": 20, "postgresql": {"use_slots": True, "parameters": parameters}}

    kept = kept_settings.operators_part({**config(a=1, b="edited", c="edited", d="edited"), "pause": True}, config(a="1", b="2", c="3"))
    assert kept_settings.restored(kept, config(b="2", c="new")) == {"postgresql": {"parameters": {"b": "edited", "d": "edited"}}}
    assert kept_settings.operators_part(config(a=1), config(a="1")) == {}


@pytest.mark.parametrize("last, newest, is_due", [
    (restore_test.Result(), 0, False), (restore_test.Result(), 99000, False), (restore_test.Result(), 90000, True),
    (restore_test.Result(50000, 50000), 90000, False), (restore_test.Result(10000, 10000), 90000, True),
    (restore_test.Result(99900, 10000), 90000, False), (restore_test.Result(95000, error="x"), 90000, True),
    (restore_test.Result(99000, error="x"), 90000, False), (restore_test.Result(99000, error="x"), 99500, True),
    (restore_test.Result(10 ** 9, 10 ** 9), 1, True)])
def test_proof_is_due(last, newest, is_due):
    assert restore_test.is_due(last, {"newest": newest, "oldest": newest}, 80000, 100000) == is_due


@pytest.mark.parametrize("claim, may_lack", [(None, False), (Claim("1", 1000), False), (Claim("1", 970), False), (Claim("1", 900), True),
                                             (Claim("1", 2000, stuck_since=990), True), (Claim("1", 2000, stuck_since=1500), False)])
def test_store_that_is_behind(claim, may_lack):
    assert restorable.may_lack(claim, 1000) == may_lack

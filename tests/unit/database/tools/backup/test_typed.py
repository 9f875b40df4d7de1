"""What people type and read: times, tables, drops, settings and the proof."""
import pytest

from fluxpg.backup import drops, extract, kept_settings, moments, proof, reach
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


@pytest.mark.parametrize("typed, found", [
    ("orders", ["public.orders"]), ("Orders", ["public.Orders"]), ("ORDERS", ["public.orders"]), ('"Orders"', ["public.Orders"]),
    ("old.orders", ["old.orders"]), ('"old"."a.b"', ["old.a.b"]), ("a.b", ["old.a.b"]), ("log", ["old.log", "new.log"]), ("ord*", [])])
def test_table(typed, found):
    tables = [extract.Table(*name.split(".", 1), False, False, False)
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
    (proof.Proof(), 0, False), (proof.Proof(), 99000, False), (proof.Proof(), 90000, True), (proof.Proof(50000, 50000), 90000, False),
    (proof.Proof(10000, 10000), 90000, True), (proof.Proof(99900, 10000), 90000, False), (proof.Proof(95000, error="x"), 90000, True),
    (proof.Proof(99000, error="x"), 90000, False), (proof.Proof(99000, error="x"), 99500, True), (proof.Proof(10 ** 9, 10 ** 9), 1, True)])
def test_proof_is_due(last, newest, is_due):
    assert proof.is_due(last, {"newest": newest, "oldest": newest}, 80000, 100000) == is_due


@pytest.mark.parametrize("claim, may_lack", [(None, False), (Claim("1", 1000), False), (Claim("1", 970), False), (Claim("1", 900), True),
                                             (Claim("1", 2000, stuck_since=990), True), (Claim("1", 2000, stuck_since=1500), False)])
def test_store_that_is_behind(claim, may_lack):
    assert reach.may_lack(claim, 1000) == may_lack

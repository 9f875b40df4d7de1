"""Reads the times that people type. No I/O."""
import datetime
import re
import zoneinfo

from .errors import Failed

UNITS = {"s": 1, "sec": 1, "second": 1, "m": 60, "min": 60, "minute": 60, "h": 3600, "hr": 3600, "hour": 3600, "d": 86400, "day": 86400,
         "w": 604800, "week": 604800}
# Hours, as in PostgreSQL's default list. Names such as IST and CST mean several zones.
SHORT_ZONES = {"UTC": 0, "GMT": 0, "Z": 0, "WET": 0, "WEST": 1, "BST": 1, "CET": 1, "CEST": 2, "EET": 2, "EEST": 3, "JST": 9, "EST": -5,
               "EDT": -4, "CDT": -5, "MST": -7, "MDT": -6, "PST": -8, "PDT": -7}
AMOUNT = r"(\d{1,9}(?:\.\d+)?) *([a-z]+?)s?(?![a-z]) *"
MONTHS = "jan feb mar apr may jun jul aug sep oct nov dec".split()
CLOCK = r"(?P<hour>\d\d?)(?P<rest>:\d\d:\d\d)(?: (?P<half>[ap]m))?(?: (?P<zone>[a-z]+|[+-][\d:]+))?"
# `date` in the C locale, and `date -R` or `date` in an English one.
OF_DATE = (rf"[a-z]{{3}} (?P<month>[a-z]{{3}}) (?P<day>\d\d?) {CLOCK} (?P<year>\d{{4}})",
           rf"[a-z]{{3}},? (?P<day>\d\d?) (?P<month>[a-z]{{3}}) (?P<year>\d{{4}}) {CLOCK}",
           rf"[a-z]{{3}} (?P<day>\d\d?) (?P<month>[a-z]{{3}}) {CLOCK} (?P<year>\d{{4}})")


def _as_iso(text: str) -> str:
    text = " ".join(text.split())
    for form in OF_DATE:
        if found := re.fullmatch(form, text, re.I):
            hour = int(found["hour"])
            if found["half"] and hour <= 12:
                hour = hour % 12 + 12 * (found["half"].lower() == "pm")
            month = MONTHS.index(found["month"].lower()) + 1
            return f"{found['year']}-{month:02}-{found['day']:0>2} {hour:02}{found['rest']}{found['zone'] or ''}"
    return text


def parse(text: str) -> datetime.datetime:
    """Without a zone it is UTC. Raises ValueError for what is no time."""
    clock, name = re.fullmatch(r"(.*?) *([A-Za-z]+(?:/[\w/+-]+)?)?", _as_iso(text)).groups()  # type: ignore[union-attr]
    moment = datetime.datetime.fromisoformat(clock.upper())
    if moment.tzinfo or not name:
        if name and SHORT_ZONES.get(name.upper(), 99) * 3600 != _offset(moment):
            raise ValueError(name)
        return moment.replace(tzinfo=moment.tzinfo or datetime.timezone.utc)
    if name.upper() in SHORT_ZONES:
        return moment.replace(tzinfo=datetime.timezone(datetime.timedelta(hours=SHORT_ZONES[name.upper()])))
    known = {zone.lower(): zone for zone in zoneinfo.available_timezones()}
    if name.lower() not in known:
        raise Failed(f"the time zone {name} is not known. Give a place such as Europe/Berlin, or an offset such as +01:00")
    moment = moment.replace(tzinfo=zoneinfo.ZoneInfo(known[name.lower()]))
    if _offset(moment) != _offset(moment.replace(fold=1)):
        raise Failed(f"the clocks of {name} were changed at {clock}. Give an offset instead, such as +01:00")
    return moment


def _offset(moment: datetime.datetime) -> float:
    return (moment.utcoffset() or datetime.timedelta()).total_seconds()


def parse_typed(text: str, now: float) -> float:
    """Also takes `10m ago`."""
    if ago := re.fullmatch(f"((?:{AMOUNT})+)ago", " ".join(text.lower().split())):
        amounts = re.findall(AMOUNT, ago[1])
        if all(unit in UNITS for _, unit in amounts) and "ms" not in ago[1]:
            return now - sum(float(count) * UNITS[unit] for count, unit in amounts)
    try:
        return parse(text).timestamp()
    except (ValueError, OverflowError):
        raise Failed(f"{text!r} is no time. Give one such as '2026-12-24 18:00:00' in UTC, '2026-12-24 19:00 Europe/Berlin', "
                     "'10m ago' or latest") from None


def parse_logged(text: str) -> float:
    """The first time in a sentence of ours or of PostgreSQL; 0 if it has none."""
    found = re.search(r"\d{4}-\d\d-\d\d \d\d:\d\d:[\d.]*\d([+-][\d:]*\d)?", text)
    return parse(found[0]).timestamp() if found else 0


def exact(seconds: float) -> str:
    """As PostgreSQL and RESTORE read it."""
    return datetime.datetime.fromtimestamp(seconds, datetime.timezone.utc).isoformat(sep=" ")

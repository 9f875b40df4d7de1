"""Reads the times that people type. No I/O.

The grammar is our own, because Python's reads `18.30` as 0.3 s after 18:00, and differs from version to version.
"""
import datetime
import re
import zoneinfo

from .errors import Failed

UNITS = {"s": 1, "sec": 1, "second": 1, "m": 60, "min": 60, "minute": 60, "h": 3600, "hr": 3600, "hour": 3600, "d": 86400, "day": 86400,
         "w": 604800, "week": 604800}
# All that a name means in today's time zone database, in hours. For example, `date` also prints PST in Manila.
SHORT_ZONES: dict[str, tuple[float, ...]] = {
    "UTC": (0,), "GMT": (0,), "Z": (0,), "WET": (0,), "WEST": (1,), "BST": (1,), "CET": (1,), "MET": (1,), "CEST": (2,), "EET": (2,),
    "EEST": (3,), "JST": (9,), "EST": (-5,), "EDT": (-4,), "MST": (-7,), "MDT": (-6,), "PDT": (-7,),
    "PST": (-8, 8), "CST": (-6, -5, 8), "CDT": (-5, -4), "IST": (1, 2, 5.5)}
# People also use these for the local time in summer, and so does the time zone database.
ALSO_IN_SUMMER = {"WET": "Europe/Lisbon", "CET": "Europe/Brussels", "MET": "Europe/Brussels", "EET": "Europe/Athens"}
FARTHEST_ZONE = 14  # hours
AMOUNT = r"(\d{1,9}(?:\.\d+)?) *([a-z]+?)s?(?![a-z]) *"
MONTHS = "jan feb mar apr may jun jul aug sep oct nov dec".split()
WEEKDAYS = "mon tue wed thu fri sat sun".split()

DATE = r"(?P<date>\d{4}(?:-\d\d-\d\d|\d{4}|-W\d\d(?:-\d)?|W\d\d\d?))"
TIME = r"(?P<time>\d\d?:\d\d(?::\d\d)?|\d\d(?:\d\d){0,2})(?:[.,:](?P<fraction>\d+))?"
OFFSET = r"(?P<offset>Z(?!ulu)|[+-]\d\d(?:(?::[0-5]\d){1,2}|(?:[0-5]\d){0,2}))"
ISO = rf"{DATE}(?:(?P<between>\D){TIME}(?: ?{OFFSET})?)?(?: ?(?P<name>[A-Z]+(?:/[\w/+-]+)?))?"
CLOCK = r"(?P<hour>\d\d?)(?P<rest>:\d\d:\d\d)(?: (?P<half>[ap]m))?(?: (?P<zone>[a-z]+|[+-][\d:]+))?"
# `date` in the C locale, and `date -R` or `date` in an English one.
OF_DATE = (rf"[a-z]{{3}} (?P<month>[a-z]{{3}}) (?P<day>\d\d?) {CLOCK} (?P<year>\d{{4}})",
           rf"[a-z]{{3}},? (?P<day>\d\d?) (?P<month>[a-z]{{3}}) (?P<year>\d{{4}}) {CLOCK}",
           rf"[a-z]{{3}} (?P<day>\d\d?) (?P<month>[a-z]{{3}}) {CLOCK} (?P<year>\d{{4}})")


class Unclear(Failed):
    """The text looks like a time, but does not name exactly one moment."""


def _as_iso(text: str) -> str:
    found = next(filter(None, (re.fullmatch(form, text, re.I | re.A) for form in OF_DATE)), None)
    if not found:
        return text
    day = datetime.date(int(found["year"]), MONTHS.index(found["month"].lower()) + 1, int(found["day"]))
    if text[:3].lower() in WEEKDAYS and text[:3].lower() != WEEKDAYS[day.weekday()]:
        raise Unclear(f"{day} is a {WEEKDAYS[day.weekday()].title()}, so correct the date or the weekday")
    hour = int(found["hour"])
    half = (found["half"] or "").lower()
    if (half == "am" and hour > 12) or (half == "pm" and hour == 0):
        raise Unclear(f"the hour {hour} contradicts {half.upper()}, so write the time with 24 hours")
    if half and hour <= 12:
        hour = hour % 12 + 12 * (half == "pm")
    return f"{day} {hour:02}{found['rest']} {found['zone'] or ''}".strip()


def _fields(text: str) -> list[int]:
    """The hours, minutes and seconds of `8:30` or `083000`."""
    return [*map(int, re.findall(r"\d\d?", text)), 0, 0, 0][:3]


def _require_one_reading(found: re.Match[str]) -> None:
    time = found["time"] or ""
    digits = len(time.replace(":", ""))
    if found["fraction"] and digits < 5:
        raise Unclear("only seconds can have a fraction, so write the time with colons, as in 18:30:00")
    if digits == 2 and re.fullmatch(r"-\d\d", found.string[found.end("time"):found.end("offset")]):
        raise Unclear(f"{found['offset']} could be minutes or a zone, so write the time with colons, as in 18:30:00")
    if found["between"] in ("+", "-") and not found["offset"] and digits <= 4 and _fields(time)[0] <= FARTHEST_ZONE:
        raise Unclear(f"{found['between']}{time} could be a time or a zone, so write both, as in 2026-12-24 18:30 +01:00")


def _offsets_of(name: str, local: datetime.datetime) -> set[datetime.timedelta]:
    """All that the zone's name can mean at that local time. An hour that is repeated or skipped has two."""
    offsets = {datetime.timedelta(hours=hours) for hours in SHORT_ZONES.get(name.upper(), ())}
    if offsets:
        place = ALSO_IN_SUMMER.get(name.upper())
    else:
        place = {zone.lower(): zone for zone in zoneinfo.available_timezones()}.get(name.lower())
    for fold in (0, 1):
        if place:
            offsets.add(local.replace(tzinfo=zoneinfo.ZoneInfo(place), fold=fold).utcoffset() or datetime.timedelta())
    return offsets


def _offset(written: str | None, name: str | None, local: datetime.datetime) -> datetime.timedelta:
    hours, minutes, seconds = _fields(written or "")
    offset = datetime.timedelta(hours=hours, minutes=minutes, seconds=seconds) * (-1 if "-" in (written or "") else 1)
    if not name:
        return offset
    possible = _offsets_of(name, local)
    if not possible:
        raise Unclear(f"the time zone {name} is not known, so give a place such as Europe/Berlin, or an offset such as +01:00")
    choices = " or ".join(datetime.timezone(each).tzname(None).removeprefix("UTC") or "+00:00" for each in sorted(possible))
    if written and offset not in possible:
        raise Unclear(f"{name} is {choices} at that time, and not {written}, so give only one of them")
    if not written and len(possible) > 1:
        raise Unclear(f"{name} can mean {choices} at that time, so give the offset instead")
    return offset if written else possible.pop()


def parse(text: str) -> datetime.datetime:
    """Without a zone it is UTC. Raises Unclear with the reason, or ValueError for what is no time at all."""
    found = re.fullmatch(ISO, _as_iso(" ".join(text.split())), re.I | re.A)
    if not found:
        raise ValueError(text)
    _require_one_reading(found)
    hour, minute, second = _fields(found["time"] or "")
    microsecond = int((found["fraction"] or "")[:6].ljust(6, "0"))
    local = datetime.datetime.combine(datetime.date.fromisoformat(found["date"].upper()), datetime.time(hour, minute, second, microsecond))
    return local.replace(tzinfo=datetime.timezone(_offset(found["offset"], found["name"], local)))


def _seconds(text: str, given_as: str, examples: str) -> float:
    try:
        return parse(text).astimezone(datetime.timezone.utc).timestamp()
    except Unclear as reason:
        raise Failed(f"{given_as} is not allowed: {reason}") from None
    except (ValueError, OverflowError):
        raise Failed(f"{given_as} {examples}") from None


def parse_typed(text: str, now: float) -> float:
    """The value of --at, which also takes `10m ago`."""
    if ago := re.fullmatch(f"((?:{AMOUNT})+)ago", " ".join(text.lower().split())):
        amounts = re.findall(AMOUNT, ago[1])
        if all(unit in UNITS for _, unit in amounts) and "ms" not in ago[1]:
            return now - sum(float(count) * UNITS[unit] for count, unit in amounts)
    return _seconds(text, f"--at {text!r}",
                    "is no time. Give one such as '2026-12-24 18:00:00' in UTC, '2026-12-24 19:00 Europe/Berlin', '10m ago' or latest")


def parse_restore(text: str) -> float:
    """The value of RESTORE."""
    return _seconds(text, f"RESTORE={text}", "is not allowed: latest is, or a time such as 2026-12-24 18:00:00")


def parse_as_of(text: str, now: float) -> float:
    """The value of RESTORE_AS_OF."""
    seconds = _seconds(text, f"RESTORE_AS_OF={text}", "is not allowed: a time such as 2026-12-24 18:00:00 is needed")
    if seconds > now:
        raise Failed(f"RESTORE_AS_OF={text} is in the future: choose a time just before the files were deleted")
    return seconds


def parse_logged(text: str) -> float:
    """The first time in a sentence of ours or of PostgreSQL; 0 if it has none."""
    found = re.search(r"\d{4}-\d\d-\d\d \d\d:\d\d:[\d.]*\d([+-][\d:]*\d)?", text)
    return parse(found[0]).timestamp() if found else 0


def exact(seconds: float) -> str:
    """As PostgreSQL and RESTORE read it."""
    return datetime.datetime.fromtimestamp(seconds, datetime.timezone.utc).isoformat(sep=" ")

"""Takes the inventory of a store."""
import functools
import re
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from . import pgbackrest, records
from .errors import Undecodable
from .inventory import Backup, Inventory, Life
from .settings import CONF, Settings
from .wal import SEGMENT_NAME, Fork, Segment, parse_history, parse_lsn

AT_ONCE = 4  # requests
SEARCH = 64  # segments at each end of a timeline in which a record with a time is looked for


def read(own: Settings, conf: str = CONF, recent: bool = False) -> Inventory:
    """With `recent`, leaves out old WAL that the newest backup does not need: the store charges for each 1,000 names."""
    info = pgbackrest.info(conf)
    if not info:
        return Inventory()
    backups = tuple(_backup(entry) for entry in info["backup"] if entry["database"]["id"] == info["db"][-1]["id"])
    paths = _list(conf, pgbackrest.archive_path(info), backups[-1] if recent and backups else None)

    def named(pattern: str) -> dict[str, str]:
        return {found[1]: path for path in sorted(paths) if (found := re.search(f"/{pattern}$", path))}

    files = {Segment.parse(name): path for name, path in named(rf"({SEGMENT_NAME})-[0-9a-f]{{40}}(\.\w+)?").items()}
    histories = {int(name, 16): path for name, path in named(r"([0-9A-F]{8})\.history").items()}
    timelines = sorted({segment.timeline for segment in files})
    if {*timelines, *(backup.timeline for backup in backups[-1:])} == {1}:  # there is nothing to choose
        timelines = []
    with ThreadPoolExecutor(AT_ONCE) as pool:
        texts = dict(zip(histories, pool.map(lambda path: _get(conf, path).decode(errors="replace"), histories.values())))
        seen = [found for ends in pool.map(functools.partial(_ends_of_timeline, own, conf, files), timelines) for found in ends]
    lives: dict[int, Life] = {}
    forks: dict[int, Fork] = {}
    for found in seen:
        lives.update({timeline: Life.of(*life, *lives.get(timeline, ())) for timeline, life in found.lives.items()})
        forks.update(found.forks)  # stands in for a lost history file, as does the file of each descendant
    for timeline, text in texts.items():
        forks.update(parse_history(timeline, text))
    refused = frozenset(map(Segment.parse, named(rf"({SEGMENT_NAME})\.refused")))
    return Inventory(backups, frozenset(files), refused, forks, lives, texts, info["db"][-1]["system-id"])


def highest_timeline() -> int:
    """0 in an empty store."""
    info = pgbackrest.info()
    names = pgbackrest.run("repo-ls", pgbackrest.archive_path(info)).decode(errors="replace") if info else ""
    return max((int(number, 16) for number in re.findall(r"^([0-9A-F]{8})(?:[0-9A-F]{8}|\.history)$", names, re.M)), default=0)


def _backup(entry: Any) -> Backup:
    return Backup(entry["label"], entry["type"], entry["timestamp"]["start"], entry["timestamp"]["stop"],
                  Segment.parse(entry["archive"]["stop"]).timeline, parse_lsn(entry["lsn"]["start"]), parse_lsn(entry["lsn"]["stop"]),
                  entry["info"]["size"], entry["info"]["repository"]["delta"], bool(entry.get("error")))


def _list(conf: str, archive: str, since: Backup | None) -> list[str]:
    def paths(folder: str, *options: str) -> list[str]:
        names = pgbackrest.run("repo-ls", *options, folder, conf=conf).decode(errors="replace").splitlines()
        return [f"{folder}/{name}" for name in names]

    if not since:
        return paths(archive, "--recurse")
    first = str(Segment(since.timeline, since.numbers.start))
    top = paths(archive)
    folders = [path for path in top if re.search("/[0-9A-F]{16}$", path) and path[-16:] >= first[:16]]
    histories = [path for path in top if path.endswith(".history") and path[-16:] >= first[:8]]
    return histories + [path for folder in folders for path in paths(folder)]


def _get(conf: str, path: str) -> bytes:
    try:
        return pgbackrest.run("repo-get", path, conf=conf)
    except Undecodable:  # the key is right, or there would be no list of backups
        return b""


@functools.lru_cache(maxsize=1024)  # the path contains the checksum
def _records(own: Settings, conf: str, segment: Segment, path: str) -> records.Records:
    return records.read(own.bin, segment, _get(conf, path))


def _ends_of_timeline(own: Settings, conf: str, files: dict[Segment, str], timeline: int) -> list[records.Records]:
    segments = sorted(segment for segment in files if segment.timeline == timeline)
    seen = []
    for end in (segments[:SEARCH], segments[::-1][:SEARCH]):
        for segment in end:
            seen.append(_records(own, conf, segment, files[segment]))
            if timeline in seen[-1].lives:
                break
    return seen

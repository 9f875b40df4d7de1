"""Takes the inventory of a store, and deletes its WAL."""
import contextlib
import functools
import re
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path, PurePosixPath
from typing import Any

from ..common.wal import SEGMENT_NAME, Fork, Lineage, Segment, parse_history, parse_lsn
from . import pgbackrest, records
from .errors import Failed, Undecodable
from .inventory import Backup, Inventory, Life
from .plan import Plan
from .settings import CONF, Settings

AT_ONCE = 4  # requests
NEIGHBOURS = 40  # folders in which backups are looked for if the path has none
TIMELINES = 3  # the highest ones, on which a cluster may still write
SEARCH = 64  # segments at each end of a timeline in which a record with a time is looked for


def read(own: Settings, conf: str = CONF, recent: Lineage | None = None) -> Inventory:
    """With `recent`, leaves out old WAL that a primary of this lineage does not need: the store charges for each 1,000 names."""
    info = pgbackrest.info(conf)
    if not info:
        return Inventory()
    backups = tuple(_backup(entry) for entry in info["backup"] if entry["database"]["id"] == info["db"][-1]["id"])
    paths = _list(conf, pgbackrest.archive_path(info), first_needed(backups, recent) if recent else None)

    def named(pattern: str) -> dict[str, str]:
        return {found[1]: path for path in sorted(paths) if (found := re.search(f"/{pattern}$", path))}

    files = _segment_files(paths)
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


def first_needed(backups: tuple[Backup, ...], lineage: Lineage) -> Segment | None:
    """After a restore to an earlier time, the newest backup is not one of this database's past. WAL that is not listed looks lost."""
    own = [backup for backup in backups if backup.is_on(lineage)]
    return min(Segment(backup.timeline, backup.numbers.start) for backup in (own[-1], backups[-1])) if own else None


def highest_timeline() -> int:
    """0 in an empty store."""
    info = pgbackrest.info()
    names = pgbackrest.run("repo-ls", pgbackrest.archive_path(info)).decode(errors="replace") if info else ""
    return max((int(number, 16) for number in re.findall(r"^([0-9A-F]{8})(?:[0-9A-F]{8}|\.history)$", names, re.M)), default=0)


def path(conf: str) -> str:
    return "".join(re.findall("^repo1-path=(.*)", Path(conf).read_text(), re.M))


def paths_beside(conf: str) -> list[str]:
    """Other paths with backups in the same parent folder. The store may refuse to list it."""
    own = PurePosixPath(path(conf))

    def names(folder: PurePosixPath, *inside: str) -> list[str]:
        with contextlib.suppress(Failed):
            return pgbackrest.run("repo-ls", f"--repo1-path={folder}", *inside, conf=conf).decode(errors="replace").splitlines()
        return []

    others = [own.parent / name for name in names(own.parent)[:NEIGHBOURS] if name != own.name]
    with ThreadPoolExecutor(AT_ONCE) as pool:
        return [str(other) for other, found in zip(others, pool.map(lambda other: names(other, "backup/main"), others))
                if "backup.history" in found]


def _last_files(conf: str, timelines: int) -> dict[Segment, str]:
    """Those in the last two folders of the highest timelines, with few requests."""
    if not (info := pgbackrest.info(conf)):
        return {}
    folders = [name for name in _paths(conf, pgbackrest.archive_path(info)) if re.search("/[0-9A-F]{16}$", name)]
    highest = sorted({name[-16:-8] for name in folders})[-timelines:]
    chosen = [name for timeline in highest for name in [name for name in folders if name[-16:-8] == timeline][-2:]]
    return _segment_files([file for folder in chosen for file in _paths(conf, folder)])


def tips(conf: str) -> dict[str, str]:
    """The last segment of each of the highest timelines."""
    return {str(segment)[:8]: str(segment) for segment in sorted(_last_files(conf, TIMELINES))}


def last_commit(own: Settings, conf: str) -> float:
    """The time of the newest transaction in the store; 0 if none is found."""
    files = _last_files(conf, TIMELINES)
    return max((_last_time(own, conf, files, [segment for segment in sorted(files) if segment.timeline == timeline])
                for timeline in {segment.timeline for segment in files}), default=0)


def last_commit_of(own: Settings, conf: str, way: Plan) -> float:
    files = _segment_files(_paths(conf, pgbackrest.archive_path(pgbackrest.info(conf)), "--recurse"))
    return max(_last_time(own, conf, files, [segment for segment in way.segments if segment in files]), way.backup.stopped)


def remove(segments: frozenset[Segment]) -> None:
    """With the files that are named after them. A whole folder takes one request to pgBackRest."""
    names, archive = set(map(str, segments)), pgbackrest.archive_path(pgbackrest.info())
    for folder in sorted({name[:16] for name in names}):
        files = _paths(CONF, f"{archive}/{folder}")
        going = [file for file in files if file.rpartition("/")[2][:24] in names]
        if all(segment in segments for segment in _segment_files(files)) and folder + "000000FF" in names:
            going = [f"{archive}/{folder}"]
        with ThreadPoolExecutor(AT_ONCE) as pool:
            list(pool.map(lambda path: pgbackrest.run("repo-rm", "--recurse", path, nice=True), going))


def _last_time(own: Settings, conf: str, files: dict[Segment, str], segments: list[Segment]) -> float:
    for segment in segments[::-1][:SEARCH]:
        if time := _records(own, conf, segment, files[segment]).last:
            return time
    return 0


def _paths(conf: str, folder: str, *options: str) -> list[str]:
    return [f"{folder}/{name}" for name in pgbackrest.run("repo-ls", *options, folder, conf=conf).decode(errors="replace").splitlines()]


def _segment_files(paths: list[str]) -> dict[Segment, str]:
    pattern = re.compile(rf"/({SEGMENT_NAME})-[0-9a-f]{{40}}(\.\w+)?$")
    return {Segment.parse(found[1]): path for path in sorted(paths) if (found := pattern.search(path))}


def _backup(entry: Any) -> Backup:
    return Backup(entry["label"], entry["type"], entry["timestamp"]["start"], entry["timestamp"]["stop"],
                  Segment.parse(entry["archive"]["stop"]).timeline, parse_lsn(entry["lsn"]["start"]), parse_lsn(entry["lsn"]["stop"]),
                  entry["info"]["size"], entry["info"]["repository"]["delta"], bool(entry.get("error")),
                  tuple(entry.get("reference") or ()))


def _list(conf: str, archive: str, since: Segment | None) -> list[str]:
    paths = functools.partial(_paths, conf)
    if not since:
        return paths(archive, "--recurse")
    first = str(since)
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

"""Takes the inventory of a stanza, deletes its WAL, and keeps fluxpg's own files.

Those are JSON in the folder `fluxpg`, encrypted with the key of the backups. All stanzas share them.
"""
import contextlib
import functools
import json
import os
import re
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path, PurePosixPath
from typing import Any

from ..common import majors
from ..common.text import utc
from ..common.wal import SEGMENT_NAME, SEGMENT_SIZE, CopyEnd, Fork, Lineage, Segment, last_commit_in, parse_history, parse_lsn
from . import eras, pgbackrest, records
from .errors import Failed, Unavailable, Undecodable
from .inventory import Backup, Inventory, Life
from .pgbackrest import Stanza
from .plan import Plan
from .settings import CONF

AT_ONCE = 4  # requests
NEIGHBOURS = 40  # folders in which backups are looked for if the path has none
TIMELINES = 3  # the highest ones, on which a cluster may still write
BUCKETS = ("s3", "azure", "gcs")  # the kinds of repositories that can keep old versions
SEARCH = 64  # segments at each end of a timeline in which a record with a time is looked for


def stanzas(conf: str) -> list[str]:
    """`main`, which need not exist, and those of upgrades."""
    return [eras.MAIN, *filter(eras.is_upgraded, _names(Stanza(conf), "archive"))]


def databases(conf: str) -> dict[str, int]:
    """The system identifier in each stanza that exists."""
    return {name: info["db"][-1]["system-id"] for name in stanzas(conf) if (info := pgbackrest.info(Stanza(conf, name)))}


def backups_in(stanza: Stanza) -> tuple[Backup, ...]:
    info = pgbackrest.info(stanza)
    return _backups(info) if info else ()


def read(stanza: Stanza, recent: Lineage | None = None) -> Inventory:
    """With `recent`, leaves out old WAL that a primary of this lineage does not need: the repository charges for each 1,000 names."""
    info = pgbackrest.info(stanza)
    if not info:
        return Inventory()
    backups = _backups(info)
    major = pgbackrest.major(info)
    paths = _list(stanza, pgbackrest.archive_path(info), first_needed(backups, recent) if recent else None)

    def named(pattern: str) -> dict[str, str]:
        return {found[1]: path for path in sorted(paths) if (found := re.search(f"/{pattern}$", path))}

    files = _segment_files(paths)
    histories = {int(name, 16): path for name, path in named(r"([0-9A-F]{8})\.history").items()}
    timelines = sorted({segment.timeline for segment in files})
    if {*timelines, *(backup.timeline for backup in backups[-1:])} == {1}:  # there is nothing to choose
        timelines = []
    with ThreadPoolExecutor(AT_ONCE) as pool:
        texts = dict(zip(histories, pool.map(lambda path: _get(stanza, path).decode(errors="replace"), histories.values())))
        seen = [found for ends in pool.map(functools.partial(_ends_of_timeline, major, stanza, files), timelines) for found in ends]
    lives: dict[int, Life] = {}
    forks: dict[int, Fork] = {}
    for found in seen:
        lives.update({timeline: Life.of(*life, *lives.get(timeline, ())) for timeline, life in found.lives.items()})
        forks.update(found.forks)  # stands in for a lost history file, as does the file of each descendant
    for timeline, text in texts.items():
        forks.update(parse_history(timeline, text))
    refused = frozenset(map(Segment.parse, named(rf"({SEGMENT_NAME})\.refused")))
    return Inventory(backups, frozenset(files), refused, forks, lives, texts, info["db"][-1]["system-id"], major)


def first_needed(backups: tuple[Backup, ...], lineage: Lineage) -> Segment | None:
    """After a restore to an earlier time, the newest backup is not one of this database's past. WAL that is not listed looks lost."""
    own = [backup for backup in backups if backup.is_on(lineage)]
    return min(Segment(backup.timeline, backup.numbers.start) for backup in (own[-1], backups[-1])) if own else None


def highest_timeline(stanza: Stanza) -> int:
    """0 in an empty repository."""
    info = pgbackrest.info(stanza)
    names = pgbackrest.run(stanza, "repo-ls", pgbackrest.archive_path(info)).decode(errors="replace") if info else ""
    return max((int(number, 16) for number in re.findall(r"^([0-9A-F]{8})(?:[0-9A-F]{8}|\.history)$", names, re.M)), default=0)


def _option(conf: str, name: str) -> str:
    return "".join(re.findall(f"^repo1-{name}=(.*)", Path(conf).read_text(), re.M))


def path(conf: str) -> str:
    return _option(conf, "path")


def is_provably_empty(conf: str) -> bool:
    """True if the repository shows that its path has no files, and no deleted ones. Fails if the repository cannot be asked."""
    if any(map(_is_content, _names(Stanza(conf)))):
        return False
    folder = Path(path(conf))
    if _option(conf, "type") in ("posix", "cifs") and not any(map(os.path.ismount, [folder, *folder.parents[:-1]])):
        raise Failed(f"the repository {folder} is on no mounted volume, so it may only look empty. Mount it, or correct BACKUP_PATH")
    return not any(map(_is_content, _names_with_deleted(conf)))


def _is_content(name: str) -> bool:
    """File systems and the consoles of providers put such names into an empty folder."""
    return name not in ("", "lost+found") and not name.startswith(".")


def has_only_deleted_files(conf: str) -> bool:
    """True if the repository has no database, but a versioned bucket shows that it had one."""
    return not databases(conf) and "backup" in _names_with_deleted(conf)


def _names_with_deleted(conf: str) -> list[str]:
    """A list of versions has each folder that holds one, also an old one. Empty if the repository gives no such list."""
    if _option(conf, "type") not in BUCKETS:
        return []
    # pgBackRest repeats the request until the timeout if the repository answers that it has no versions.
    options = ["--repo=1", "--repo-target-time=2999-01-01 00:00:00+00", "--io-timeout=3"]
    try:
        return _names(Stanza(conf), *options)
    except Unavailable:
        raise
    except Failed:  # the key may not list versions, or the provider has none
        return []


def conf_as_of(conf: str, moment: float) -> str:
    """The text of a configuration that reads the same bucket as it was then, before somebody deleted or overwrote its files."""
    if _option(conf, "type") not in BUCKETS:
        raise Failed("RESTORE_AS_OF is not allowed: only a bucket keeps old versions of its files")
    stamp = utc(max(moment, 1)).replace(" UTC", "+00")  # for pgBackRest, 0 means the present
    return Path(conf).read_text().replace("\n[global]\n", f"\n[global]\nrepo-target-time={stamp}\n", 1)


def files_in(stanza: Stanza, folder: str) -> set[str]:
    """Also those in its folders. Some versioned buckets go on listing a folder whose files are all deleted."""
    found = json.loads(pgbackrest.run(stanza, "repo-ls", "--recurse", "--output=json", folder).decode(errors="replace"))
    return {name for name, entry in found.items() if entry["type"] != "path"}


def paths_beside(conf: str) -> list[str]:
    """Other paths with backups in the same parent folder. The repository may refuse to list it."""
    own = PurePosixPath(path(conf))

    def names(folder: PurePosixPath, *inside: str) -> list[str]:
        with contextlib.suppress(Failed):
            return _names(Stanza(conf), f"--repo1-path={folder}", *inside)
        return []

    def has_backups(folder: PurePosixPath) -> bool:
        return any("backup.history" in names(folder, f"backup/{stanza}") for stanza in names(folder, "backup"))

    others = [own.parent / name for name in names(own.parent)[:NEIGHBOURS] if name != own.name]
    with ThreadPoolExecutor(AT_ONCE) as pool:
        return [str(other) for other, found in zip(others, pool.map(has_backups, others)) if found]


def _last_files(stanza: Stanza, info: Any) -> dict[Segment, str]:
    """Those in the last two folders of the highest timelines, with few requests."""
    if not info:
        return {}
    folders = [name for name in _paths(stanza, pgbackrest.archive_path(info)) if re.search("/[0-9A-F]{16}$", name)]
    highest = sorted({name[-16:-8] for name in folders})[-TIMELINES:]
    chosen = [name for timeline in highest for name in [name for name in folders if name[-16:-8] == timeline][-2:]]
    return _segment_files([file for folder in chosen for file in _paths(stanza, folder)])


def tips(stanza: Stanza) -> dict[str, str]:
    """The last segment of each of the highest timelines."""
    return {str(segment)[:8]: str(segment) for segment in sorted(_last_files(stanza, pgbackrest.info(stanza)))}


def last_commit(stanza: Stanza) -> float:
    """The time of the newest transaction in the repository; 0 if none is found."""
    if not (info := pgbackrest.info(stanza)):
        return 0
    major = pgbackrest.major(info)
    files = _last_files(stanza, info)
    return max((_last_time(major, stanza, files, [segment for segment in sorted(files) if segment.timeline == timeline])
                for timeline in {segment.timeline for segment in files}), default=0)


def last_commit_of(stanza: Stanza, way: Plan) -> float:
    info = pgbackrest.info(stanza)
    major = pgbackrest.major(info)
    files = _segment_files(_paths(stanza, pgbackrest.archive_path(info), "--recurse"))
    return max(_last_time(major, stanza, files, [segment for segment in way.segments if segment in files]), way.backup.stopped)


def end_of(stanza: Stanza, way: Plan) -> CopyEnd:
    """At the last commit, because a copy that has this is as good. Without one in the last segments, at their beginning."""
    info = pgbackrest.info(stanza)
    programs = majors.programs(pgbackrest.major(info))
    files = _segment_files(_paths(stanza, pgbackrest.archive_path(info), "--recurse"))
    searched = [segment for segment in way.segments if segment in files][-SEARCH:]
    for segment in reversed(searched):
        if commit := last_commit_in(records.dump(programs, segment, _get(stanza, files[segment])), segment.timeline):
            return commit
    return CopyEnd(searched[0].timeline, searched[0].number * SEGMENT_SIZE, int(way.backup.stopped * 1000)) if searched else CopyEnd()


def empty(stanza: Stanza) -> None:
    """Deletes all backups and WAL. The files that name the database stay, so that no other cluster takes the repository for a new one."""
    if not (info := pgbackrest.info(stanza)):
        return
    # pgBackRest refuses to expire the last full backup, but its `expire` forgets a backup whose folder is gone.
    for backup in reversed(_backups(info)):
        pgbackrest.run(stanza, "repo-rm", "--recurse", f"backup/{stanza.name}/{backup.label}", nice=True)
    if info["backup"]:
        pgbackrest.run(stanza, "expire", nice=True)
    pgbackrest.run(stanza, "repo-rm", "--recurse", pgbackrest.archive_path(info), nice=True)


def remove(stanza: Stanza, segments: frozenset[Segment]) -> None:
    """With the files that are named after them. A whole folder takes one request to pgBackRest."""
    names, archive = set(map(str, segments)), pgbackrest.archive_path(pgbackrest.info(stanza))
    for folder in sorted({name[:16] for name in names}):
        files = _paths(stanza, f"{archive}/{folder}")
        going = [file for file in files if file.rpartition("/")[2][:24] in names]
        if all(segment in segments for segment in _segment_files(files)) and folder + "000000FF" in names:
            going = [f"{archive}/{folder}"]
        with ThreadPoolExecutor(AT_ONCE) as pool:
            list(pool.map(lambda path: pgbackrest.run(stanza, "repo-rm", "--recurse", path, nice=True), going))


def _cipher(conf: str) -> dict[str, str]:
    """pgBackRest finds the key by itself only for its own files."""
    key = _option(conf, "cipher-pass")
    return {"PGBACKREST_CIPHER_PASS": key} if key else {}


def read_own_file(name: str, conf: str = CONF) -> Any:
    """None if there is no such file."""
    content = pgbackrest.run(Stanza(conf), "repo-get", "--ignore-missing", f"fluxpg/{name}", env=_cipher(conf))
    try:
        return json.loads(content) if content else None
    except ValueError:
        raise Undecodable(f"the file fluxpg/{name} in the repository is damaged") from None


def write_own_file(name: str, value: Any) -> None:
    pgbackrest.run(Stanza(CONF), "repo-put", f"fluxpg/{name}", content=json.dumps(value).encode(), env=_cipher(CONF))


def own_files(folder: str, conf: str = CONF) -> list[str]:
    return _names(Stanza(conf), f"fluxpg/{folder}")


def remove_own_file(name: str) -> None:
    pgbackrest.run(Stanza(CONF), "repo-rm", f"fluxpg/{name}")


def _last_time(major: int, stanza: Stanza, files: dict[Segment, str], segments: list[Segment]) -> float:
    for segment in segments[::-1][:SEARCH]:
        if time := _records(major, stanza, segment, files[segment]).last:
            return time
    return 0


def _names(stanza: Stanza, *arguments: str) -> list[str]:
    return pgbackrest.run(stanza, "repo-ls", *arguments).decode(errors="replace").splitlines()


def _paths(stanza: Stanza, folder: str, *options: str) -> list[str]:
    return [f"{folder}/{name}" for name in _names(stanza, *options, folder)]


def _segment_files(paths: list[str]) -> dict[Segment, str]:
    pattern = re.compile(rf"/({SEGMENT_NAME})-[0-9a-f]{{40}}(\.\w+)?$")
    return {Segment.parse(found[1]): path for path in sorted(paths) if (found := pattern.search(path))}


def _backups(info: Any) -> tuple[Backup, ...]:
    return tuple(_backup(entry) for entry in info["backup"] if entry["database"]["id"] == info["db"][-1]["id"])


def _backup(entry: Any) -> Backup:
    return Backup(entry["label"], entry["type"], entry["timestamp"]["start"], entry["timestamp"]["stop"],
                  Segment.parse(entry["archive"]["stop"]).timeline, parse_lsn(entry["lsn"]["start"]), parse_lsn(entry["lsn"]["stop"]),
                  entry["info"]["size"], entry["info"]["repository"]["delta"], bool(entry.get("error")),
                  tuple(entry.get("reference") or ()))


def _list(stanza: Stanza, archive: str, since: Segment | None) -> list[str]:
    paths = functools.partial(_paths, stanza)
    if not since:
        return paths(archive, "--recurse")
    first = str(since)
    top = paths(archive)
    folders = [path for path in top if re.search("/[0-9A-F]{16}$", path) and path[-16:] >= first[:16]]
    histories = [path for path in top if path.endswith(".history") and path[-16:] >= first[:8]]
    return histories + [path for folder in folders for path in paths(folder)]


def _get(stanza: Stanza, path: str) -> bytes:
    try:
        return pgbackrest.run(stanza, "repo-get", path)
    except Undecodable:  # the key is right, or there would be no list of backups
        return b""


@functools.lru_cache(maxsize=1024)  # the path contains the checksum
def _records(major: int, stanza: Stanza, segment: Segment, path: str) -> records.Records:
    if major not in majors.carried():  # nothing of it is restored here, but its backups are listed
        return records.Records({}, {})
    return records.parse(records.dump(majors.programs(major), segment, _get(stanza, path)), segment.timeline)


def _ends_of_timeline(major: int, stanza: Stanza, files: dict[Segment, str], timeline: int) -> list[records.Records]:
    segments = sorted(segment for segment in files if segment.timeline == timeline)
    seen = []
    for end in (segments[:SEARCH], segments[::-1][:SEARCH]):
        for segment in end:
            seen.append(_records(major, stanza, segment, files[segment]))
            if timeline in seen[-1].lives:
                break
    return seen

"""`backup list`, `extract` and `check` for the nightly dumps."""
import contextlib
import math
import os
import shutil
import time
import zipfile
from collections.abc import Callable, Iterator
from pathlib import Path

from ... import contract
from ...common import majors
from ...common.refusals import OF_MACHINE, Defect
from ...common.text import amount, counted, printable, some, span, utc
from .. import extract as backups
from .. import scratch
from ..errors import Failed, NoRoom
from ..extract import Choice, Progress, Table, Request
from ..settings import HOME, Settings
from . import contents, copies, on_disk, verifying
from .scratch_load import ScratchLoad, Unloadable

NONE_YET = "There is no dump yet. The first begins within 15 minutes of PostgreSQL's start, or with `fluxpgctl backup now --dumps`"


def with_other_way(text: str, verb: str) -> str:
    """Adds to the answer of a command that has turned to the repository. Dumps are on whenever that one is of no use."""
    works_with_dumps = verb in ("now", "list", "extract", "check")
    if not works_with_dumps or not (on_disk.policy().is_on or on_disk.sizes()):
        return text
    advice = f"For the nightly dumps on the nodes, run `fluxpgctl backup {verb}` with --dumps."
    return f"{text.rstrip('.')}. {advice}" if text else advice


def _unasked(found: copies.Survey) -> str:
    return f"There may be further dumps, because {some(found.silent)} did not answer." if found.silent else ""


def _line(its: list[copies.Copy]) -> str:
    line = f"{utc(its[0].time)}  dump  {amount(its[0].size)}, on {some(sorted(copy.node for copy in its if not copy.note.is_damaged))}"
    if damaged := sorted(copy.node for copy in its if copy.note.is_damaged):
        line += f"; damaged on {some(damaged)}"
    if flaw := max(copy.note.flaw for copy in its):
        return f"{line}. {printable(flaw)}"
    if loaded_at := max(copy.note.loaded_at for copy in its):
        line += f"; loaded in a test {span(time.time() - loaded_at)} ago"
    return line


def show_list(_: Settings) -> None:
    found = copies.survey()
    said = [_line(its) for _, its in sorted(found.copies.items())]
    said.append("Only these moments can be extracted. Dumps do not survive the loss of all hosts." if said else NONE_YET + ".")
    print(*filter(None, [*said, _unasked(found)]), sep="\n")


def _choose(moment: float, progress: Progress) -> list[copies.Copy]:
    found = copies.survey()
    if found.silent:
        progress.say(_unasked(found))
    if not found.copies:
        raise Failed(NONE_YET)
    earlier = [each for each in found.copies if each <= min(moment, time.time() + contract.DUMP_AHEAD_SECONDS)]
    if not earlier:
        raise Failed(f"there is no dump of that time or before it. The oldest is of {utc(min(found.copies))}")
    return found.copies[max(earlier)]


def _unpack(its: list[copies.Copy], folder: Path, beat: Callable[[], None]) -> contents.Contents:
    """Works on a copy, because the node may delete its own at any time."""
    def take(copy: copies.Copy) -> None:
        with open(path, "wb") as file:
            for piece in copy.pieces():
                beat()
                file.write(piece)
        try:
            copies.require_intact(path)
        except copies.Unreadable:
            if not copy.login:  # fluxpgd then verifies it at once
                verifying.file_of_note(on_disk.file_of(copy.time)).unlink(missing_ok=True)
            raise

    path = folder / "dump.zip"
    copies.from_any(its, take)
    with zipfile.ZipFile(path) as archive:
        found = contents.read(archive)
        archive.extractall(folder)
    path.unlink()
    return found


@contextlib.contextmanager
def _unpacked(own: Settings, its: list[copies.Copy], parent: Path,
              progress: Progress) -> Iterator[tuple[dict[str, ScratchLoad], list[str]]]:
    """The databases by their names, and a sentence for each one that the dump lacks."""
    progress.say(f"Reading the dump of {utc(its[0].time)} into a scratch folder in {parent}")
    progress.doing = lambda: "reading the dump"
    scratch.require_room_for(own, parent, 2 * its[0].size)
    with scratch.watched_folder(own, parent, progress.beat) as (folder, beat):
        found = _unpack(its, folder, beat)
        # The programs of each later major can read it, too.
        major = min((each for each in majors.carried() if each >= found.major), default=0)
        if not major:
            raise Failed(f"that dump needs PostgreSQL {found.major}, which this image lacks")
        progress.doing = lambda: "loading the dump into a scratch server"
        yield {each.name: ScratchLoad(major, folder, each, beat) for each in found.databases}, found.gaps()


def _print_archive(dump: ScratchLoad, choice: Choice, progress: Progress) -> None:
    progress.doing = lambda: "writing the dump"
    for only in [[f"--schema={table.schema}", f"--table={table.name}"] for table in choice.chosen] or [[]]:
        backups.print_output([f"{dump.programs}/pg_restore", "--file=-", *only, str(dump.folder / dump.database.file)], {}, progress)


def _load_and_write(own: Settings, request: Request, dump: ScratchLoad, choice: Choice, progress: Progress) -> list[Defect]:
    scratch.require_room_for(own, request.parent, 0 if request.typed else dump.database.size)
    try:
        with dump.opened(own, choice.quoted()) as server:
            if not request.into:
                backups.require_same_rows(server, choice)
            uncomputed = [] if request.into else dump.uncomputed  # the new database computes its own values
            return [*dump.refused, *uncomputed, *backups.write(server, dump.major, request, choice, progress, dump.beat)]
    except Unloadable as error:
        if request.into or request.columns:
            raise Failed(f"{error}. Without --into and --column, extract writes it as it is") from None
        _print_archive(dump, choice, progress)
        raise Failed(f"the tables were written with their own rows, but without partitions, keys and indexes, because {error}") from None


def extract(own: Settings, request: Request) -> None:
    progress = Progress()
    its = _choose(backups.begin(own, request), progress)
    refused = []
    with backups.advising(NoRoom), _unpacked(own, its, request.parent, progress) as (dumps, gaps):
        if gaps and request.database not in dumps:  # a guess might fall on the wrong database
            raise Failed(f"the dump of {utc(its[0].time)} is not whole. {' '.join(gaps)} "
                         "Name one that it has with --database, or choose an earlier dump with --at")
        choice = backups.choose(own, request, list(dumps), lambda name: [Table(*row) for row in dumps[name].database.tables])
        dump = dumps[choice.database]
        if dump.database.doubtful:
            progress.say(dump.database.doubts())
        if request.typed or request.into:
            refused = _load_and_write(own, request, dump, choice, progress)
        else:
            progress.say(f"Writing the database {printable(choice.database)}")
            _print_archive(dump, choice, progress)
    reached = f"The dump is {span(time.time() - its[0].time)} old, so later changes are not included"
    backups.end(own, request, choice, progress, reached, refused)


def verify(_: Settings, times: list[int]) -> None:
    if not times:
        raise Failed("this node has no dump: see `fluxpgctl backup list --dumps`")
    os.nice(contract.PRIORITY_OF_CLIENTS)
    with on_disk.lock():
        damaged = [utc(each) for each in times if on_disk.verify(each).is_damaged]
    if damaged:
        raise Failed(f"the dump of {some(damaged)} is damaged on this node. It is replaced if another node has a good copy")
    print(f"The checksums of {counted(len(times), 'dump')} on this node are right.")


def check_restore(own: Settings) -> None:
    """Loads each database of the newest dump. Only missing rows count as its flaw, because older dumps would then be preferred."""
    os.nice(contract.PRIORITY_OF_CLIENTS)
    progress = Progress()
    its = _choose(math.inf, progress)
    flaws: list[str] = []
    others: list[str] = []
    with _unpacked(own, its, HOME, progress) as (dumps, gaps):
        flaws += gaps
        for name, dump in dumps.items():
            scratch.require_room_for(own, HOME, dump.database.size)
            flaws += [dump.database.doubts()] * bool(dump.database.doubtful)
            try:
                with dump.opened(own, []):
                    pass
            except Unloadable as error:
                if OF_MACHINE.search(str(error)):
                    raise
                flaws.append(f"In {printable(name)}: {str(error).rstrip('.')}.")
            for each in dump.refused:
                (others if each.table is None else flaws).append(f"In {printable(name)}: {each.sentence()}")
            others += [f"In {printable(name)}: {each.sentence()}" for each in dump.uncomputed]
            shutil.rmtree(dump.folder / "data", ignore_errors=True)  # initdb removes it if it fails
    with on_disk.lock(), contextlib.suppress(FileNotFoundError):  # another node's copy may have served
        note = on_disk.verify(its[0].time)._replace(flaw=" ".join(flaws), loaded_at=0 if others else int(time.time()))
        verifying.write(on_disk.file_of(its[0].time), note)
    if flaws or others:
        raise Failed("\n".join([f"the dump of {utc(its[0].time)} does not load whole:", *flaws, *others]))
    print(f"The dump of {utc(its[0].time)} was loaded in {span(time.monotonic() - progress.begun)}: {counted(len(dumps), 'database')}.")

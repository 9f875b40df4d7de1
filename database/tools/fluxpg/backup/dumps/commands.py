"""`backup list` and `backup extract` for the nightly dumps."""
import time
import zipfile
from collections.abc import Callable
from pathlib import Path

from ... import contract
from ...common import majors
from ...common.text import amount, printable, some, span, utc
from .. import extract as backups
from .. import scratch
from ..errors import Failed, NoRoom
from ..extract import Progress, Table, Wish
from ..settings import Settings
from . import contents, copies
from .reviving import Reviving

NONE_YET = "There is no dump yet. The first begins within 15 minutes of PostgreSQL's start, or with `fluxpgctl backup now --dumps`"


def _unasked(found: copies.Survey) -> str:
    return f"There may be further dumps, because {some(found.silent)} did not answer." if found.silent else ""


def show_list(_: Settings) -> None:
    found = copies.survey()
    said = [f"{utc(moment)}  dump  {amount(its[0].size)}, on {some(sorted(copy.node for copy in its))}"
            for moment, its in sorted(found.copies.items())]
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
        copies.require_intact(str(path))

    path = folder / "dump.zip"
    copies.from_any(its, take)
    with zipfile.ZipFile(path) as archive:
        found = contents.read(archive)
        archive.extractall(folder)
    path.unlink()
    return found


def extract(own: Settings, wish: Wish) -> None:
    progress = Progress()
    its = _choose(backups.begin(own, wish), progress)
    progress.say(f"Reading the dump of {utc(its[0].time)} into a scratch folder in {wish.parent}")
    progress.doing = lambda: "reading the dump"
    with backups.advising(NoRoom):
        scratch.require_room_for(own, wish.parent, 2 * its[0].size)
        with scratch.watched_folder(own, wish.parent, progress.beat) as (folder, beat):
            found = _unpack(its, folder, beat)
            # The programs of each later major can read it, too.
            major = min((each for each in majors.carried() if each >= found.major), default=0)
            if not major:
                raise Failed(f"that dump needs PostgreSQL {found.major}, which this image lacks")
            databases = {each.name: each for each in found.databases}
            choice = backups.choose(own, wish, list(databases), lambda name: [Table(*row) for row in databases[name].tables])
            database = databases[choice.database]
            if database.doubtful:
                progress.say(database.doubts())
            if wish.typed or wish.into:
                scratch.require_room_for(own, wish.parent, 0 if wish.typed else database.size)
                progress.doing = lambda: "loading the dump into a scratch server"
                with Reviving(majors.programs(major), folder, database, beat).opened(own, choice.quoted()) as server:
                    backups.write(server, major, wish, choice, progress, beat)
            else:
                progress.say(f"Writing the database {printable(database.name)}")
                progress.doing = lambda: "writing the dump"
                backups.print_output([f"{majors.programs(major)}/pg_restore", "--file=-", str(folder / database.file)], {}, progress)
    backups.end(own, wish, choice, progress, f"The dump is {span(time.time() - its[0].time)} old, so later changes are not included")

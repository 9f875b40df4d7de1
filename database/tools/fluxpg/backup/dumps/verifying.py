"""Reads the checksums of a dump, and keeps what is known about it in a note beside its file, which fluxpgd reads."""
import contextlib
import json
import time
import zipfile
import zlib
from pathlib import Path
from typing import BinaryIO, NamedTuple

from ... import contract
from ...common import fields, files
from ..errors import Failed
from . import contents

# What zipfile raises for damaged bytes.
DAMAGE = (zipfile.BadZipFile, zlib.error, EOFError, KeyError, ValueError, RuntimeError, OSError)
LONGEST_FLAW = 400  # it travels in a bulletin


class Note(NamedTuple):
    verified_at: int = 0
    is_damaged: bool = False
    flaw: str = ""  # of all its copies: it may lack rows, or does not load
    loaded_at: int = 0  # by a restore test

    def is_bad(self) -> bool:
        return self.is_damaged or bool(self.flaw)


def examine(file: Path | BinaryIO) -> Note:
    now = int(time.time())
    with contextlib.suppress(*DAMAGE), zipfile.ZipFile(file) as archive:
        if not archive.testzip():
            found = contents.Contents(0, [], {})
            with contextlib.suppress(Failed):  # that of a newer release is kept and copied all the same
                found = contents.read(archive)
            if {contents.ROLES, *(each.file for each in found.databases)} <= set(archive.namelist()):
                return Note(now, flaw=" ".join(found.flaws()))
    return Note(now, is_damaged=True)


def file_of_note(dump: Path) -> Path:
    return dump.with_name(dump.name + contract.DUMP_NOTE)


def parse(text: bytes) -> Note:
    with contextlib.suppress(ValueError, AttributeError):
        return fields.known(Note, json.loads(text))
    return Note()


def read(dump: Path) -> Note:
    with contextlib.suppress(OSError):
        return parse(file_of_note(dump).read_bytes())
    return Note()


def write(dump: Path, note: Note) -> None:
    """fluxpgd takes a dump that is newer than its note for changed. After a clock was set back, that must not last."""
    if note.is_bad():
        file_of_note(dump).unlink(missing_ok=True)  # the disk may be too full for a new one
    if dump.exists() and dump.stat().st_mtime > time.time():
        dump.touch()
    files.write(file_of_note(dump), json.dumps(note._replace(flaw=note.flaw[:LONGEST_FLAW])._asdict()))

"""The definitions in a database, as pg_dump writes them."""
import hashlib
import re
import subprocess
from collections.abc import Mapping
from pathlib import Path
from typing import NamedTuple

from ..common import child
from ..common.errors import Failed
from ..common.session import CONFORMING, Session
from .errors import first_error
from .publisher import PREFIX

# A subscription would point to the slot that the source still uses.
LEFT_OUT = ["--no-tablespaces", "--no-subscriptions", "--no-security-labels"]
DUMP = ["--format=custom", "--compress=0", "--no-password", "--lock-wait-timeout=60000", *LEFT_OUT]
DEFINITIONS = ["--section=pre-data", "--section=post-data"]
HEADER = re.compile(r"^--\n-- TOC entry (\d+) \(class (\d+) OID (\d+)\)\n(?:-- Dependencies:(.*)\n)?"
                    r"-- Name: (.*?); Type: (.*?); Schema: (.*?); Owner: .*\n(?:-- Data Pos: .*\n)?--\n", re.M)
AFTERWORD = re.compile(r"(?:\n(?:SET default_table.*|-- Completed on .*|-- PostgreSQL database dump complete|--|\\unrestrict .*|))*\Z")


def readable(text: str) -> str:
    return text.encode(errors="surrogateescape").decode(errors="replace")


class Entry(NamedTuple):
    number: int
    address: tuple[int, int]  # of its row in the catalog. Grants, comments and the like have (0, 0)
    needs: list[int]
    kind: str
    name: str
    text: str

    @property
    def key(self) -> str:
        return readable(f"{self.kind.lower()} {self.name}")

    @property
    def is_definition(self) -> bool:
        return not (self.kind.startswith(("BLOB", "MATERIALIZED VIEW DATA")) or self.name.startswith("LARGE OBJECT ")
                    or (self.kind.startswith("PUBLICATION") and PREFIX in self.name)
                    or (self.kind == "COMMENT" and self.name.startswith(f"PUBLICATION {PREFIX}")))


def parse(script: str, listing: str) -> list[Entry]:
    """A comment or a function may hold what looks like a header, so only those of the listing count."""
    known = set(re.findall(r"^(\d+); (\d+) (\d+) ", listing, re.M))
    headers = [found for found in HEADER.finditer(script) if found.groups()[:3] in known]
    if len({found[1] for found in headers}) != len(headers):
        raise Failed("a comment or function in the schema holds a part of its own dump: remove that text")
    if len(headers) != len(known):
        raise Failed(f"the schema cannot be read: pg_restore lists {len(known)} objects, and prints {len(headers)}")
    entries = []
    for found, end in zip(headers, [each.start() for each in headers[1:]] + [len(script)]):
        number, catalog, oid, needs, name, kind, place = found.groups()
        text = script[found.end():end]
        text = text[:-400] + AFTERWORD.sub("", text[-400:])
        entries.append(Entry(int(number), (int(catalog), int(oid)), list(map(int, (needs or "").split())), kind,
                             name if place == "-" else f"{place}.{name}", text.strip()))
    return entries


def _run(programs: Path, program: str, *arguments: str, environment: Mapping[str, str] = {}) -> bytes:
    with child.started([str(programs / program), *arguments], env=environment, stdout=subprocess.PIPE) as running:
        output = running.process.communicate()[0]
        if running.process.returncode != 0:
            raise Failed(f"the schema cannot be read: {first_error(running.log())}")
    return output


def encoding(session: Session) -> str:
    """In which text is read from this server."""
    return "SQL_ASCII" if session.value("SHOW server_encoding") == "SQL_ASCII" else "UTF8"


def dump(programs: Path, archive: Path, session: Session, options: list[str], environment: Mapping[str, str]) -> None:
    """Of the database of `session`. PGOPTIONS is only set if it is needed, because a pool may refuse it."""
    if session.needs_option:
        environment = {**environment, "PGOPTIONS": f"{environment.get('PGOPTIONS', '')} {CONFORMING}"}
    _run(programs, "pg_dump", *DUMP, *DEFINITIONS, f"--encoding={encoding(session)}", f"--file={archive}", *options,
         environment=environment)


def read(programs: Path, archive: Path) -> list[Entry]:
    """Bytes that are not UTF-8 are kept as surrogates."""
    script = _run(programs, "pg_restore", "--verbose", "--file=-", *LEFT_OUT, str(archive))
    listing = _run(programs, "pg_restore", "--list", str(archive))
    entries = parse(script.decode(errors="surrogateescape"), listing.decode(errors="replace"))
    return [entry for entry in entries if entry.is_definition]


def digests(entries: list[Entry]) -> dict[str, str]:
    found: dict[str, str] = {}
    for entry in entries:
        text = found.get(entry.key, "") + entry.text
        found[entry.key] = hashlib.sha256(text.encode(errors="surrogateescape")).hexdigest()[:16]
    return found

#!/usr/bin/env python3
"""Writes the manual's table of problem codes from problem.hpp. `house.py problems` checks that the table is current."""
import pathlib
import re
from collections.abc import Iterator
from typing import NamedTuple

SOURCE = "supervisor/core/interface/problem.hpp"
PAGE = "docs/reference/status.md"
HEAD = "| Code | What it means | What to do |\n|---|---|---|\n"
TABLE = re.compile(r"^\| Code \|.*\n(?:\|.*\n)*", re.M)
LITERAL = r'"((?:[^"\\]|\\.)*)"'
ENTRY = re.compile(rf'^(?P<comment>(?: +//.*\n)*) +\{{"(?P<code>[\w-]+)",(?P<remedy>(?:\s*{LITERAL})+)\}}', re.M)


class Kind(NamedTuple):
    line: int
    code: str
    meaning: str
    remedy: str


def kinds(root: pathlib.Path) -> Iterator[Kind]:
    source = (root / SOURCE).read_text(encoding="utf-8")
    for entry in ENTRY.finditer(source):
        meaning = " ".join(re.findall(r"// *(\S.*)", entry["comment"]))
        remedy = "".join(re.findall(LITERAL, entry["remedy"]))  # clang-format splits a long remedy
        yield Kind(source.count("\n", 0, entry.start("code")) + 1, entry["code"], meaning, remedy)


def table(root: pathlib.Path) -> str:
    rows = ((f"`{kind.code}`", kind.meaning, kind.remedy) for kind in kinds(root))
    return HEAD + "".join("| " + " | ".join(cell.replace("|", r"\|") for cell in row) + " |\n" for row in rows)


def faults(root: pathlib.Path) -> Iterator[tuple[str, int, str]]:
    for kind in kinds(root):
        if not kind.meaning:
            yield SOURCE, kind.line, f"{kind.code} needs a // comment above it that says what it means"
    if TABLE.findall((root / PAGE).read_text(encoding="utf-8")) != [table(root)]:
        yield PAGE, 1, "its table of codes differs from problem.hpp: run tests/house/codes.py"


def write(root: pathlib.Path) -> None:
    before, after = TABLE.split((root / PAGE).read_text(encoding="utf-8"))
    (root / PAGE).write_text(before + table(root) + after, encoding="utf-8")


if __name__ == "__main__":
    write(pathlib.Path(__file__).resolve().parents[2])

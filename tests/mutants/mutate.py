#!/usr/bin/python3
"""Writes a copy of each source that has mutants, with a switch at each place. README.md describes the tables.

mutate.py FOLDER    writes the copies, and list.inc for list.cpp; ends with 1 if a table does not fit the source
mutate.py --files   prints the names of those sources
"""
import pathlib
import re
import sys
from collections.abc import Iterator
from typing import NamedTuple

import yaml

HERE = pathlib.Path(__file__).resolve().parent
ROOT = HERE.parents[1]
MARK = "`"
TOKEN = re.compile(r"""//[^\n]*|/\*.*?\*/|"(?:\\.|[^"\\\n])*"|\d[\w.']*|'(?:\\.|[^'\\\n])+'|\w+|&&|\|\||->|::|[-+<>=!]=|\S""", re.S)

# The simulator asks millions of times, so C++ compares a number. PostgreSQL and PgBouncer have no main() of ours to set one.
CPP_HEAD = "extern int enabled_mutant;\n"
C_HEAD = '#define IS_MUTANT(name) (getenv("FLUXPG_MUTANT") != NULL && strcmp(getenv("FLUXPG_MUTANT"), name) == 0)\n'


class Misfit(Exception):
    pass


class Change(NamedTuple):
    file: str
    text: str = ""
    becomes: str = ""
    before: str = ""
    add: str = ""


class Mutant(NamedTuple):
    name: str
    table: str
    changes: list[Change]
    what: str = ""
    test: str = ""
    symptom: str = ""

    @property
    def is_in_c(self) -> bool:
        return self.changes[0].file.endswith(".c")


class Insertion(NamedTuple):
    """Sorted, those of one offset close the inner places first, and then open the outer ones first."""
    offset: int
    opens: bool
    rank: tuple[int, int]
    code: str


def read_tables(folder: pathlib.Path = HERE) -> list[Mutant]:
    mutants = []
    for path in sorted(folder.glob("*.yaml")):
        for entry in yaml.load(path.read_text(), yaml.CBaseLoader):  # `false` stays text
            changes = [Change(**change) for change in entry.pop("changes")]
            mutants.append(Mutant(table=path.name, changes=changes, **entry))
    names = [mutant.name for mutant in mutants]
    for mutant in mutants:
        if names.count(mutant.name) > 1:
            raise Misfit(f"{mutant.table}: two mutants have the name {mutant.name}")
    return mutants


def tokens_of(code: str) -> list[re.Match[str]]:
    return [token for token in TOKEN.finditer(code) if not token[0].startswith(("//", "/*"))]


def find(source: list[re.Match[str]], text: str) -> tuple[int, int]:
    """The first and the last token of the marked part of `text`, or of all of it. Blanks and comments do not count."""
    words = [token[0] for token in tokens_of(text)]
    marks = [index for index, word in enumerate(words) if word == MARK]
    words = [word for word in words if word != MARK]
    if not words or len(marks) not in (0, 2):
        raise Misfit(f"this is no text with one marked part or none: {text}")
    starts = [at for at, token in enumerate(source) if token[0] == words[0] and [each[0] for each in source[at:at + len(words)]] == words]
    if len(starts) != 1:
        raise Misfit(f"this text is there {len(starts)} times instead of once: {text}")
    first, last = (marks[0], marks[1] - 2) if marks else (0, len(words) - 1)
    return starts[0] + first, starts[0] + last


def switch(source: list[re.Match[str]], change: Change, is_on: str, number: int) -> Iterator[Insertion]:
    """Nothing is taken out, and no line is added. So places can lie within each other, and messages have the source's lines."""
    first, last = find(source, change.before or change.text)
    start, end = source[first].start(), source[last].end()
    if change.before:
        if source[first - 1][0] not in ";{}":  # the statement would leave its `if` or its loop
            raise Misfit(f"this text does not begin a statement of a block: {change.before}")
        yield Insertion(start, True, (-sys.maxsize, number), f"if ({is_on}) {{ {change.add} }} ")
        return
    if source[last][0] == ";" or (source[last][0] == "}" and source[first - 1][0] in ";{})"):
        opening, closing = f"if ({is_on}) {{ {change.becomes} }} else {{ ", " }"
    else:
        to_bool = "!!" if change.becomes in ("true", "false") else ""
        opening, closing = f"({is_on} ? ({change.becomes}) : {to_bool}(", "))"
    yield Insertion(start, True, (-end, number), opening)
    yield Insertion(end, False, (-start, -number), closing)


def mutated(file: str, code: str, mutants: list[Mutant]) -> str:
    source = tokens_of(code)
    insertions: list[Insertion] = []
    misfits = []
    for number, mutant in enumerate(mutants):
        is_on = f'IS_MUTANT("{mutant.name}")' if mutant.is_in_c else f"::enabled_mutant == {number}"
        for change in (change for change in mutant.changes if change.file == file):
            try:
                insertions += switch(source, change, is_on, number)
            except Misfit as misfit:
                misfits.append(f"{mutant.table}: the mutant {mutant.name} does not fit {file}, because {misfit}")
    if misfits:
        raise Misfit("\n".join(misfits))
    for insertion in sorted(insertions, reverse=True):
        code = code[:insertion.offset] + insertion.code.replace("\n", " ") + code[insertion.offset:]
    return f'{C_HEAD if file.endswith(".c") else CPP_HEAD}#line 1 "{file}"\n{code}'


def files_of(mutants: list[Mutant]) -> list[str]:
    return sorted({change.file for mutant in mutants for change in mutant.changes})


def write(path: pathlib.Path, text: str) -> None:
    """An unchanged file keeps its time, so that it is not compiled again."""
    if not path.exists() or path.read_text() != text:
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)


def write_copies(folder: pathlib.Path, mutants: list[Mutant], root: pathlib.Path = ROOT) -> None:
    misfits = []
    for file in files_of(mutants):
        if not file.endswith((".c", ".cpp")) or not (root / file).is_file():  # the users of a header would keep the original
            misfits.append(f"{file} has mutants, but is no source file of C or C++")
            continue
        try:
            write(folder / file, mutated(file, (root / file).read_text(), mutants))
        except Misfit as misfit:
            misfits.append(str(misfit))
    if misfits:
        raise Misfit("\n".join(misfits))
    rows = (f'{{{number}, "{each.name}", R"({each.what})"}},\n' for number, each in enumerate(mutants) if not each.is_in_c)
    write(folder / "list.inc", "".join(rows))


def main(arguments: list[str]) -> int:
    if len(arguments) != 1 or arguments[0] in ("-h", "--help"):
        print(__doc__, end="")
        return 64
    try:
        if arguments == ["--files"]:
            print(*files_of(read_tables()), sep="\n")
        else:
            write_copies(pathlib.Path(arguments[0]), read_tables())
    except Misfit as misfit:
        print(f"{misfit}\nIf you have changed a rule, change its mutant in tests/mutants, too.", file=sys.stderr)
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))

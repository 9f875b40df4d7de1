"""Which files each test depends on, according to tests/subjects.yml, and a key that changes whenever one of them does."""
import contextlib
import dataclasses
import fnmatch
import functools
import hashlib
import os
import pathlib
import re
import subprocess
from collections.abc import Iterable

import yaml

from house import listing
from runner.catalogue import Test

IMPORT = re.compile(r"^ *(?:from ([\w.]+) import|import ([\w.]+))", re.M)
# The tiers `update`, `postgres` and `checked` import from there, too.
SHARED_HELPERS = "tests/containers"


@functools.cache
def _expression(pattern: str) -> re.Pattern[str]:
    """Only `*` is special, because the names of tests have brackets."""
    literal = pattern.replace("[", "[[]").replace("?", "[?]")
    return re.compile("|".join(fnmatch.translate(literal + rest) for rest in ("", "/*", "::*", "[[]*")))


def matches(name: str, patterns: Iterable[str]) -> bool:
    """A pattern also matches what lies below it. The last one that matches decides, and one with `!` before it says no."""
    found = False
    for pattern in patterns:
        if _expression(pattern.removeprefix("!")).match(name):
            found = not pattern.startswith("!")
    return found


@dataclasses.dataclass
class Subject:
    code: list[str] = dataclasses.field(default_factory=list)
    uses: list[str] = dataclasses.field(default_factory=list)
    tests: list[str] = dataclasses.field(default_factory=list)


@dataclasses.dataclass(frozen=True)
class Inputs:
    code: frozenset[str]  # of its subjects, and the files that its command names
    own: frozenset[str]  # these, and what they use or import
    common: frozenset[str]  # of no subject


class Subjects:
    def __init__(self) -> None:
        listed = yaml.safe_load(pathlib.Path("tests/subjects.yml").read_text())
        self.by_name = {name: Subject(**fields) for name, fields in listed.items()}
        self.files = frozenset(listing.names(pathlib.Path()))
        self._code_of = {name: self._files(subject.code) for name, subject in self.by_name.items()}
        self._used_by = {name: self._files(subject.uses) for name, subject in self.by_name.items()}
        self.common = self.files.difference(*self._code_of.values())
        self._inputs: dict[Test, Inputs] = {}
        self._imports: dict[str, set[str]] = {}

    def _files(self, patterns: list[str]) -> frozenset[str]:
        return frozenset(name for name in self.files if matches(name, patterns))

    def edited_since(self, moment: float) -> set[str]:
        return {name for name in self.files if not os.path.exists(name) or os.stat(name).st_ctime > moment}

    def of(self, test: Test) -> list[str]:
        return [name for name, subject in self.by_name.items() if matches(test.id, subject.tests)]

    def mistakes(self, tests: list[Test]) -> list[str]:
        """`tests` has all tests of its tiers."""
        tiers = {test.tier for test in tests}
        entries = {entry.removeprefix("!") for subject in self.by_name.values() for entry in subject.tests}
        unused = [entry for entry in entries if entry.partition("/")[0] in tiers and not any(matches(test.id, [entry]) for test in tests)]
        lacking = [test.id for test in tests if test.tier not in ("fast", "lint") and not self.of(test)]
        return [f"{entry} matches no test." for entry in sorted(unused)] + [f"{name} has no subject." for name in lacking]

    def _imported_by(self, file: str) -> set[str]:
        """The files that Python or pytest may load for this one."""
        if file not in self._imports:
            folders = [*map(str, pathlib.Path(file).parents), SHARED_HELPERS]
            modules = ["".join(names).replace(".", "/") for names in IMPORT.findall(pathlib.Path(file).read_text())]
            candidates = {f"{folder}/{module}.py" for folder in folders for module in modules}
            candidates |= {f"{folder}/conftest.py" for folder in pathlib.Path(file).parents}
            self._imports[file] = candidates & self.files
        return self._imports[file]

    def _with_imports(self, files: Iterable[str]) -> set[str]:
        found: set[str] = set()
        waiting = set(files) & self.files
        while waiting:
            file = waiting.pop()
            found.add(file)
            if file.endswith(".py"):
                waiting |= self._imported_by(file) - found
        return found

    def inputs(self, test: Test) -> Inputs:
        """A test without a subject depends on all files."""
        if test not in self._inputs:
            subjects = self.of(test)
            code = own = self.files
            if subjects:
                code = self.files.intersection(test.files).union(*(self._code_of[name] for name in subjects))
                own = code.union(self._with_imports(test.files), *(self._used_by[name] for name in subjects))
            self._inputs[test] = Inputs(code, own, self.common)
        return self._inputs[test]


def _image_id(name: str) -> str:
    """Empty if there is no such image."""
    with contextlib.suppress(FileNotFoundError):
        return subprocess.run(["docker", "image", "inspect", "--format={{.Id}}", name], capture_output=True, text=True).stdout
    return ""


class Keys:
    """The keys of the tests for the files as they are now. Variables such as FLUXPG_IMAGE change what a test proves, so they count."""

    def __init__(self, subjects: Subjects) -> None:
        self._subjects = subjects
        self._variables = repr(sorted(item for item in os.environ.items() if item[0].startswith("FLUXPG_")))
        for variable in ("FLUXPG_IMAGE", "FLUXPG_BOTH_IMAGE"):
            if image := os.environ.get(variable):  # a new build may have taken this name
                self._variables += _image_id(image)
        self._of_file = functools.cache(self._hash_file)
        self._of_files = functools.cache(self._hash_files)

    @staticmethod
    def _hash_file(name: str) -> bytes:
        try:
            return hashlib.sha256(f"{name} {os.access(name, os.X_OK)} ".encode() + pathlib.Path(name).read_bytes()).digest()
        except FileNotFoundError:  # it was deleted during the run
            return b""

    def _hash_files(self, names: frozenset[str]) -> str:
        return hashlib.sha256(b"".join(map(self._of_file, sorted(names)))).hexdigest()

    def of(self, test: Test) -> str:
        inputs = self._subjects.inputs(test)
        return hashlib.sha256((self._variables + self._of_files(inputs.own) + self._of_files(inputs.common)).encode()).hexdigest()[:24]

#!/usr/bin/env python3
"""Each tool of lint.py reports a bad file, unless unlinted.txt names it. The files are in no git repository."""
import os
import pathlib
import shutil
import subprocess
import tempfile

HERE = pathlib.Path(__file__).resolve().parent
BAD = {
    "tests/unused.py": ("import os\n", "F401"),
    "docker/untyped": ("#!/usr/bin/python3\ndef same(x):\n    return x\n", "no-untyped-def"),
    "docker/unquoted": ("#!/bin/sh\nls $1\n", "SC2086"),
    "docker/beyond.c": ("int last(void) {\n  int all[2] = {0};\n  return all[2];\n}\n", "arrayIndexOutOfBounds"),
    "tests/half_test.cpp": ("double half(int x) { return 1.0 * (x / 2); }\n", "bugprone-integer-division"),
}


def lint(exempt):
    files = {name: text for name, (text, _) in BAD.items()}
    files.update({"tests/house/unlinted.txt": "\n".join(exempt), "build/compile_commands.json": "[]",
                  "tests/untyped.py": "def same(x):\n    return x\n"})
    with tempfile.TemporaryDirectory() as root:
        shutil.copy(HERE.parents[1] / ".clang-tidy", root)
        for name, text in files.items():
            path = pathlib.Path(root, name)
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text(text)
        return subprocess.run([HERE / "lint.py", "--root", root], env={**os.environ, "FLUXPG_BUILD": "build"}, capture_output=True,
                              text=True)


found = lint([])
assert found.returncode == 1 and all(finding in found.stdout for _, finding in BAD.values()), found
spared = lint(BAD)
assert spared.returncode == 0, spared

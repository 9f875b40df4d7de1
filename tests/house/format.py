#!/usr/bin/env python3
"""Checks the format of all C++ files. Other versions of clang-format differ in details, so they skip (77)."""
import pathlib
import re
import shutil
import subprocess
import sys

import house

VERSION = "14"  # of Debian 12
ROOT = pathlib.Path(__file__).resolve().parents[2]


def main():
    program = shutil.which(f"clang-format-{VERSION}") or shutil.which("clang-format")
    if program is None:
        print("skipped: clang-format is not installed")
        return 77
    found = re.search(r"version (\d+)", subprocess.run([program, "--version"], capture_output=True, text=True, check=True).stdout)
    if found is None or found.group(1) != VERSION:
        print(f"skipped: the code is formatted with clang-format {VERSION}, this is {found.group(1) if found else 'unknown'}")
        return 77
    sources = [name for name, _ in house.files(ROOT, ".cpp", ".hpp", ".c", ".h")]
    if subprocess.run([program, "--dry-run", "-Werror", *sources], cwd=ROOT).returncode == 0:
        return 0
    print("format the files above: clang-format -i FILE")
    return 1


if __name__ == "__main__":
    sys.exit(main())

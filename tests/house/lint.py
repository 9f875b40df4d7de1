#!/usr/bin/env python3
"""Lints all files that unlinted.txt does not name: flake8, mypy --strict outside tests/, shellcheck, cppcheck for C, clang-tidy for tests.

tidy.py runs clang-tidy on the product. Both need the files that `cmake --preset release` writes.
"""
import argparse
import collections
import concurrent.futures
import json
import os
import pathlib
import re
import shlex
import subprocess
import sys

import clang_tidy
import house

PYTHON = "/usr/bin/python3"  # Debian's packages install their modules for this one


def language(name, text):
    if name.endswith(".py") or re.match(r"#!.*python", text):
        return "python"
    if name.endswith(".sh") or re.match(r"#!.*\b(ba|da)?sh\b", text):
        return "shell"
    if name.endswith(".c"):
        return "c"
    return "c++" if name.startswith("tests/") and name.endswith((".cpp", ".hpp")) else None


def flake8(files, _):
    yield [PYTHON, "-m", "flake8", *files]


def shellcheck(files, _):
    yield ["shellcheck", "--external-sources", *files]


def cppcheck(files, _):
    """Needs no headers, which only the image's build has. It must be told the macros of PostgreSQL that are no expressions."""
    macros = pathlib.Path(__file__).resolve().with_name("cppcheck_macros.h")
    yield ["cppcheck", "--quiet", "--error-exitcode=1", "--enable=warning,performance,portability", f"--include={macros}", *files]


def mypy(files, build):
    """One run for each folder, because scripts of different folders can have the same name."""
    folders = collections.defaultdict(list)
    for name in files:
        if not name.startswith("tests/"):
            folders[os.path.dirname(name)].append(name)
    for folder, names in folders.items():
        yield [PYTHON, "-m", "mypy", "--strict", "--scripts-are-modules", "--follow-imports=silent", f"--cache-dir={build}/mypy/{folder}",
               *names]


def tidy(files, build):
    """Files that the build compiles together are checked together, because most of the time goes into GoogleTest's headers."""
    commands = json.loads((build / "compile_commands.json").read_text())
    defines = {word.split("=")[0]: word for entry in commands for word in shlex.split(entry["command"]) if word.startswith("-D")}
    unities = [pathlib.Path(entry["file"]).read_text() for entry in commands if "/Unity/" in entry["file"]]
    groups = collections.defaultdict(list)
    for name in files:
        source = str(pathlib.Path(name).with_suffix(".cpp"))
        groups[next((text for text in unities if f'/{source}"' in text), source)].append(name)
    (build / "lint").mkdir(exist_ok=True)
    for names in groups.values():
        unit = build / "lint" / (names[0].replace("/", "-") + ".cxx")
        unit.write_text("".join(f'#include "{name}"\n' for name in names))
        yield clang_tidy.command(pathlib.Path.cwd(), unit, [f"--header-filter=({'|'.join(names)})$"],
                                 ["-std=c++23", "-I.", f"-I{build}/include", f"-I{build}/mutants", *defines.values()])


TOOLS = {"flake8": ("python", flake8), "mypy": ("python", mypy), "shellcheck": ("shell", shellcheck),
         "cppcheck": ("c", cppcheck), "clang-tidy": ("c++", tidy)}


def passes(command):
    done = subprocess.run(command, capture_output=True, text=True)
    if done.returncode != 0:
        print(done.stdout + done.stderr, flush=True)
    return done.returncode == 0


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--tool", action="append", choices=TOOLS, help="run only this tool; may be repeated")
    parser.add_argument("--root", type=pathlib.Path, default=pathlib.Path(__file__).resolve().parents[2])
    parser.add_argument("paths", nargs="*", help="check only these files or folders, named from the repository's root")
    wanted = parser.parse_args()
    os.chdir(wanted.root)
    for path in wanted.paths:
        if not os.path.exists(path):
            parser.error(f"{path} does not exist")
    build = pathlib.Path(os.environ.get("FLUXPG_BUILD", "build"))
    exempt = pathlib.Path("tests/house/unlinted.txt").read_text().splitlines()
    files = collections.defaultdict(list)
    for name, text in house.files(pathlib.Path.cwd()):
        if name not in exempt and any(pathlib.Path(name).is_relative_to(os.path.relpath(path)) for path in wanted.paths or ["."]):
            files[language(name, text)].append(name)
    failed = False
    for tool in wanted.tool or TOOLS:
        kind, commands = TOOLS[tool]
        with concurrent.futures.ThreadPoolExecutor(os.cpu_count()) as pool:
            results = list(pool.map(passes, commands(files[kind], build) if files[kind] else []))
        print(f"{tool}: {'no file' if not results else 'clean' if all(results) else 'findings'}", flush=True)
        failed |= not all(results)
    return int(failed)


if __name__ == "__main__":
    try:
        sys.exit(main())
    except FileNotFoundError as error:
        sys.exit(f"lint.py: {error.filename} is missing; `tests/run lint` installs and configures what it needs")

#!/usr/bin/env python3
"""Runs clang-tidy on the product's sources. It reads the unity files of a release build, which is faster.

    tidy.py [PATTERN]    check only unity files whose path matches
"""
import concurrent.futures
import itertools
import json
import os
import pathlib
import re
import shlex
import shutil
import subprocess
import sys
import tempfile

import clang_tidy

BUILD = pathlib.Path(os.environ.get("FLUXPG_BUILD", "build")).resolve()
ROOT = pathlib.Path(__file__).resolve().parents[2]
BATCH = 6  # unity files; a larger batch would keep one core busy alone, and cost more if two names clash


def sources(pattern):
    """The compiled files of the product, without tests."""
    commands = json.loads((BUILD / "compile_commands.json").read_text())
    files = {command["file"] for command in commands if not re.search(r"/empty\.c$|mutant", command["command"])}
    relative = {file: os.path.relpath(file, BUILD) for file in files}
    return sorted(file for file in files if not re.match(r"(\.\./)?tests/", relative[file]) and re.search(pattern, relative[file]))


def scopes(file):
    """The namespaces that the sources of this unity file open, and main() if they have it."""
    text = pathlib.Path(file).read_text()
    text += "".join(pathlib.Path(source).read_text() for source in re.findall(r'#include "(.*\.cpp)"', text))
    return set(re.findall(r"^(namespace fluxpg\S*|int main)", text, re.MULTILINE))


def batches(files):
    """Most of the time goes into the same headers again. Files without a common namespace can be read as one."""
    found = []
    for file in files:
        own = scopes(file)
        batch = next((batch for batch in found if len(batch) < BATCH and not any(own & other for other in batch.values())), None)
        if batch is None:
            found.append(batch := {})
        batch[file] = own
    return [sorted(batch, key=lambda file: "int main" in batch[file]) for batch in found]  # a main file may use a whole namespace


def flags(files):
    commands = [each["command"] for each in json.loads((BUILD / "compile_commands.json").read_text()) if each["file"] in files]
    words = shlex.split(" ".join(commands).replace("-isystem ", "-isystem"))
    return sorted({word for word in words if word.startswith(("-D", "-I", "-isystem", "-std="))})


def check(files):
    with tempfile.NamedTemporaryFile("w", suffix=".cpp") as unit:
        print(*(f'#include "{file}"' for file in files), sep="\n", file=unit, flush=True)
        done = subprocess.run(clang_tidy.command(ROOT, unit.name, [], flags(files)), capture_output=True, text=True)
    clash = re.search(r".*\[clang-diagnostic-error\]", done.stdout)
    if clash and len(files) > 1:
        print(f"checking {len(files)} files one by one, because of: {clash[0]}", flush=True)
        return [result for file in files for result in check([file])]
    return [(files, done.returncode, done.stdout + (done.stderr if done.returncode else ""))]


def main():
    if shutil.which(clang_tidy.PROGRAM) is None:
        print(f"skipped: {clang_tidy.PROGRAM} is not installed")
        return 77
    files = sources(sys.argv[1] if len(sys.argv) > 1 else "")
    failed = not files
    with concurrent.futures.ThreadPoolExecutor(os.cpu_count()) as pool:
        for batch, code, output in itertools.chain.from_iterable(pool.map(check, batches(files))):
            print("findings:" if code else "clean:", *(os.path.relpath(file, BUILD) for file in batch), sep="\n  ", flush=True)
            if code:
                failed = True
                print(output, flush=True)
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())

"""Runs clang-tidy on a unit, unless it has found nothing in the very same input before. ccache does the same for the compiler."""
import functools
import hashlib
import os
import pathlib
import subprocess
import time

PROGRAM = "clang-tidy-22"
KEPT_SECONDS = 30 * 24 * 3600


@functools.cache
def _folder():
    folder = pathlib.Path(os.environ.get("XDG_CACHE_HOME") or pathlib.Path.home() / ".cache") / "fluxpg/clang-tidy"
    folder.mkdir(parents=True, exist_ok=True)
    for mark in folder.iterdir():
        if mark.stat().st_mtime < time.time() - KEPT_SECONDS:
            mark.unlink(missing_ok=True)
    return folder


@functools.cache
def _gcc():
    """The folder of the build's compiler. Without it, clang would read the headers of Debian's GCC, which may be older."""
    library = subprocess.run(["g++", "-print-libgcc-file-name"], capture_output=True, text=True, check=True).stdout
    return pathlib.Path(library.strip()).resolve().parent


def _key(root, config, unit, options, flags):
    """Covers the program, its options and each file that the unit reads, but not where the checkout is. None: it does not compile."""
    rule = subprocess.run(["c++", "-M", "-MT", "unit", "-x", "c++", *flags, unit], capture_output=True, text=True)
    if rule.returncode != 0:
        return None
    version = subprocess.run([PROGRAM, "--version"], capture_output=True).stdout
    digest = hashlib.sha256()
    files = [config, *rule.stdout.replace("\\\n", "").split()[1:]]
    try:
        for part in (version, repr((options, flags)).encode(), *(pathlib.Path(file).read_bytes() for file in files)):
            digest.update(hashlib.sha256(part.replace(os.fsencode(root), b"")).digest())
    except FileNotFoundError:  # a path with a blank
        return None
    return digest.hexdigest()


def run(root, unit, options, flags):
    config = root / ".clang-tidy"
    command = [PROGRAM, "--quiet", f"--config-file={config}", *options, unit, "--", f"--gcc-install-dir={_gcc()}", *flags]
    key = _key(root, config, unit, options, flags)
    if key and (_folder() / key).exists():
        done = subprocess.CompletedProcess(command, 0, "", "")
    else:
        done = subprocess.run(command, capture_output=True, text=True)
    if key and done.returncode == 0:
        (_folder() / key).touch()
    return done

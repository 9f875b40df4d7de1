"""Runs clang-tidy on a unit of C++."""
import functools
import pathlib
import subprocess

PROGRAM = "clang-tidy-22"


@functools.cache
def _gcc():
    """The folder of the build's compiler. Without it, clang would read the headers of Debian's GCC, which may be older."""
    library = subprocess.run(["g++", "-print-libgcc-file-name"], capture_output=True, text=True, check=True).stdout
    return pathlib.Path(library.strip()).resolve().parent


def command(root, unit, options, flags):
    return [PROGRAM, "--quiet", f"--config-file={root / '.clang-tidy'}", *options, unit, "--", f"--gcc-install-dir={_gcc()}", *flags]

"""Lets the clock of one node differ from all others."""
import struct

from cluster import ROOT
from waiting import run

SHIFT = struct.Struct("q64s")


class Clocks:
    """The cluster must be made with `args`."""

    def __init__(self, folder):
        self.file = folder / "shift"
        self.file.write_bytes(bytes(SHIFT.size))
        folder.chmod(0o755)
        run("cc", "-shared", "-fPIC", "-O2", "-o", folder / "shifted_clock.so", ROOT / "tests/harness/shifted_clock.c")
        (folder / "preload").write_text("/clocks/shifted_clock.so\n")
        self.args = [f"--volume={folder}:/clocks:ro", f"--volume={folder}/preload:/etc/ld.so.preload:ro"]

    def shift(self, node, milliseconds):
        host = node.exec("hostname").stdout.strip()
        with self.file.open("r+b") as file:
            file.write(SHIFT.pack(milliseconds * 10 ** 6, host.encode()))

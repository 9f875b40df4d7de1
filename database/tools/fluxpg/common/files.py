"""Changes of files that can be repeated, and that outlast a power cut."""
import contextlib
import os
import shutil
from pathlib import Path


def sync(*paths: Path) -> None:
    for path in paths:
        descriptor = os.open(path, os.O_RDONLY)
        try:
            os.fsync(descriptor)
        finally:
            os.close(descriptor)


def write(file: Path, text: str, is_durable: bool = True) -> None:
    """A reader sees the old text or the new one. What is written again after each start need not wait for the disk."""
    new = file.with_name(file.name + "~")
    try:
        new.write_text(text, encoding="utf-8", errors="replace")
        if is_durable:
            sync(new)
        new.rename(file)
    except OSError:
        new.unlink(missing_ok=True)
        raise
    if is_durable:
        sync(file.parent)


def remove(path: Path) -> None:
    if path.is_dir() and not path.is_symlink():
        shutil.rmtree(path)
    else:
        path.unlink(missing_ok=True)


def relink(link: Path, target: Path) -> None:
    new = link.parent.with_name("link~")
    new.unlink(missing_ok=True)
    new.symlink_to(target)
    new.rename(link)
    sync(link.parent)


def size(*folders: Path) -> int:
    """Files may come and go meanwhile. Temporary files do not count, because no copy has them."""
    total = 0
    for top in folders:
        for folder, below, names in os.walk(top):
            below[:] = [name for name in below if not name.startswith("pgsql_tmp")]
            for name in names:
                with contextlib.suppress(OSError):
                    total += os.lstat(f"{folder}/{name}").st_size
    return total

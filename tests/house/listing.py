"""Lists the files of a checkout, also in an unpacked archive."""
import os
import pathlib
import subprocess
import tempfile


def names(root: pathlib.Path) -> list[str]:
    """With the new files that git does not track yet, but without ignored and deleted ones."""
    with tempfile.TemporaryDirectory() as empty:
        git = ["git", "-C", str(root)]
        if not (root / ".git").exists():  # for an empty repository all files are new, and .gitignore still holds
            subprocess.run(["git", "init", "--quiet", "--bare", empty], check=True)
            git += [f"--git-dir={empty}", "--work-tree=."]
        listed = subprocess.check_output([*git, "ls-files", "-z", "--cached", "--others", "--exclude-standard"], text=True)
    return sorted(name for name in set(listed.split("\0")) if os.path.isfile(root / name))

import os
import pathlib
import subprocess
import sys

import pytest

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2]))


class Repository:
    def write(self, files):
        for name, text in files.items():
            pathlib.Path(name).parent.mkdir(parents=True, exist_ok=True)
            pathlib.Path(name).write_text(text)

    def commit(self, files):
        self.write(files)
        subprocess.run("git add . && git -c user.name=a -c user.email=a@example.com commit -qm change", shell=True, check=True)


@pytest.fixture
def repository(tmp_path, monkeypatch):
    """An empty one as the working directory, with a memory of its own."""
    (tmp_path / "project").mkdir()
    monkeypatch.chdir(tmp_path / "project")
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
    for name in [name for name in os.environ if name.startswith("FLUXPG_")]:
        monkeypatch.delenv(name)
    subprocess.run(["git", "init", "-q"], check=True)
    return Repository()

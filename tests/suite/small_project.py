"""A repository with our scripts for tests, but with a few tests of its own that take no time."""
import json
import os
import pathlib
import shutil
import subprocess

ROOT = pathlib.Path(__file__).resolve().parents[2]
OURS = ("pytest.ini", "CMakePresets.json", "docker/release", "tests/run", "tests/places.py", "tests/summary.py", "tests/gate.py",
        "tests/cmake/kinds.cmake")
CMAKE = """cmake_minimum_required(VERSION 3.31)
project(fluxpg VERSION {version} LANGUAGES NONE)
enable_testing()
include(tests/cmake/kinds.cmake)
fluxpg_script_test(Script one 60 sh script)
fluxpg_script_test(Other two 60 true)
{more}
fluxpg_check_places(${{PROJECT_SOURCE_DIR}})
"""
FILES = {".gitignore": "/build\n__pycache__\n", "script": "", "tests/install": "#!/bin/sh\n", "docker/package": "#!/bin/sh\nexit 42\n",
         "tests/conftest.py": 'pytest_plugins = ["places"]\n',
         "tests/places.txt": "quick fixed - first\none shard servers\ntwo shard - second\n",
         "tests/first/test_first.py": "def test_it(): pass\n", "tests/second/test_second.py": "def test_it(): pass\n",
         "bin/sudo": '#!/bin/sh\n[ "$1" != -EH ] || shift\nexec "$@"\n'}


class Project:
    def __init__(self, folder):
        self.folder = folder
        for name, text in FILES.items():
            self.write(name, text)
        for name in OURS:
            (folder / name).parent.mkdir(exist_ok=True)
            shutil.copy(ROOT / name, folder / name)
        self.git("init", "-q")
        self.set_version("1.0.0")

    def write(self, name, text):
        file = self.folder / name
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(text)
        file.chmod(0o755)

    def run(self, *command, **variables):
        inherited = {name: value for name, value in os.environ.items() if not name.startswith(("FLUXPG_", "PYTEST_"))}
        variables["PATH"] = f"{self.folder}/bin:{os.environ['PATH']}"
        return subprocess.run(command, cwd=self.folder, env=inherited | variables, text=True, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT)

    def git(self, *arguments):
        done = self.run("git", "-c", "user.name=test", "-c", "user.email=test@example.com", "-c", "commit.gpgsign=false", *arguments)
        assert done.returncode == 0, done.stdout
        return done.stdout.strip()

    def commit(self):
        self.git("add", "--all")
        self.git("commit", "-q", "--allow-empty", "-m", "a change")
        return self.git("rev-parse", "HEAD")

    def set_version(self, version, more=""):
        self.write("CMakeLists.txt", CMAKE.format(version=version, more=more))
        return self.commit()

    def result(self, shard):
        file = self.folder / f"tests/results/{shard}.json"
        return json.loads(file.read_text()) if file.exists() else None

#!/usr/bin/env python3
"""docker/commit finds the commit in each form in which the source arrives."""
import os
import pathlib
import re
import shutil
import subprocess
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]


@unittest.skipUnless(shutil.which("git"), "git is not installed")
class Commit(unittest.TestCase):
    def shell(self, script):
        return subprocess.run(["sh", "-ec", script], cwd=self.folder, env={"PATH": os.environ["PATH"]}, capture_output=True, text=True,
                              check=True).stdout.strip()

    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        script = shutil.copytree(ROOT / "docker", self.folder / "docker", ignore=shutil.ignore_patterns("image")) / "commit"
        script.write_text(re.sub("archived=.*", "archived='$Format:%H$'", script.read_text()))  # this source may be an archive itself
        self.commit = self.shell("git init -q; git add .; git -c user.name=test -c user.email=test@example.com commit -qm first;"
                                 "git rev-parse HEAD")[:7]

    def test_checkout_tells_of_changes(self):
        self.assertEqual(self.shell("touch untracked; docker/commit"), self.commit)
        self.assertEqual(self.shell("echo >> docker/up; docker/commit"), self.commit + ".dirty")

    def test_archive_has_its_commit(self):
        self.assertEqual(self.shell("git archive --prefix=copy/ HEAD | tar x; copy/docker/commit"), self.commit)

    def test_copy_ignores_the_repository_around_it(self):
        self.assertEqual(self.shell("mkdir copy; cp -r docker copy; copy/docker/commit"), "")

    def test_references_alone_are_enough(self):
        for change in ("true", "git pack-refs --all", "git checkout -q --detach"):
            self.assertEqual(self.shell(f"{change}; mv .git/objects .; docker/commit; mv objects .git"), self.commit)

    def test_given_commit_wins(self):
        self.assertEqual(self.shell("FLUXPG_COMMIT=0123456789abcdef docker/commit"), "0123456")
        self.assertEqual(self.shell("FLUXPG_COMMIT=main docker/commit || echo $?"), "64")

    def test_label_and_changelog_have_the_version(self):
        number = re.search(r"project\(fluxpg VERSION (\S+)", (ROOT / "CMakeLists.txt").read_text())[1]
        self.assertIn(f"image.version={number} ", (ROOT / "docker/Dockerfile").read_text())
        self.assertIn(f"\n## {number}\n", (ROOT / "docs/reference/changelog.md").read_text())


if __name__ == "__main__":
    unittest.main()

"""What a killed run leaves behind is ended and removed, and nothing else."""
import shutil
import subprocess

from fluxpg.common import temporary


def test_next_run_removes_only_what_is_abandoned(tmp_path):
    program = shutil.copy("/bin/sh", tmp_path / "pgbackrest")
    abandoned, of_user = tmp_path / f"{temporary.PREFIX}killed", tmp_path / "restore-mine"

    def worker(folder):
        return subprocess.Popen([program, "-c", "echo; read line", f"--pg1-path={folder}/data"], stdin=subprocess.PIPE,
                                stdout=subprocess.PIPE)

    with temporary.folder(tmp_path) as in_use, worker(in_use) as living, worker(abandoned) as orphan:
        for process in (living, orphan):
            process.stdout.readline()
        for folder in (abandoned, of_user):
            folder.mkdir()
        with temporary.folder(tmp_path) as new:
            assert set(tmp_path.glob("restore-*")) == {in_use, new, of_user}
        assert (living.poll(), orphan.poll()) == (None, -9)
    assert list(tmp_path.glob("restore-*")) == [of_user]

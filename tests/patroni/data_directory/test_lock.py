import contextlib
import pathlib
import subprocess
from unittest import mock

from fluxpg import contract, rewinding
from fluxpg.common import data_contents, data_lock
from stage import Stage, until, within


def data_of(node):
    return pathlib.Path(node.postgresql.data_dir)


def is_locked(node):
    return subprocess.run(["flock", "--nonblock", data_of(node), "true"]).returncode != 0


def state_of(node):
    return {path: path.lstat().st_mtime_ns for path in data_of(node).rglob("*")}


class Lock(Stage):
    def test_database_is_left_to_the_rewind_of_another_program(self):
        self.a.crash()
        self.a.postgresql.config._config["remove_data_directory_on_rewind_failure"] = True
        with data_lock.held(data_of(self.a)), mock.patch.object(data_lock, "PAUSES", []):
            rewinding.begin(data_of(self.a))
            before = state_of(self.a)
            self.assertIn("another program works", self.a.loop())
            self.assertEqual(self.a.postgresql.role, "uninitialized")
            leader, rewind = self.keys().leader, self.a.ha._rewind
            for action in (self.a.postgresql.start, self.a.postgresql.remove_data_directory, self.a.postgresql.move_data_directory,
                           rewind.ensure_clean_shutdown, lambda: rewind.execute(leader), lambda: self.a.ha.clone(leader),
                           lambda: self.a.postgresql.bootstrap.bootstrap({})):
                self.assertIs(action(), False)
            self.assertEqual(state_of(self.a), before)
            rewinding.end(data_of(self.a), 0, "")
        until(lambda: self.a.rows() == 0, self.p, self.a)
        self.assertFalse((data_of(self.a) / contract.SET_ASIDE).exists())

    def test_recovery_of_another_program_is_no_running_server(self):
        self.a.crash()
        with data_lock.held(data_of(self.a)), mock.patch.object(data_lock, "PAUSES", []):
            (data_of(self.a) / "standby.signal").unlink()
            command = [self.a.postgresql.pgcommand("postgres"), "--single", "-D", data_of(self.a), "template1"]
            with subprocess.Popen(["setsid", "--fork", *command], stdin=subprocess.PIPE):  # Patroni would ignore its own child
                until(self.a.postgresql.is_running)
                self.assertIn("another program works", self.a.loop())

    def test_running_server_neither_holds_nor_needs_it(self):
        until(self.a.is_idle)
        self.assertFalse(is_locked(self.p) or is_locked(self.a))
        with data_lock.held(data_of(self.p)), mock.patch.object(data_contents, "PROGRAM", pathlib.Path("/bin/false")):
            self.assertIn("the leader with the lock", self.p.loop())

    def test_programs_inherit_it(self):
        self.a.crash()
        orphan = data_of(self.a).with_name("orphan")
        script = f"touch {orphan}; while [ -e {orphan} ]; do sleep 0.05; done &"
        cancellable = self.a.postgresql.cancellable
        with mock.patch.object(self.a.ha._rewind, "single_user_mode", lambda **_: cancellable.call(["sh", "-c", script])):
            self.assertTrue(self.a.ha._rewind.ensure_clean_shutdown())
        self.assertTrue(is_locked(self.a))
        orphan.unlink()
        self.assertTrue(within(30, lambda: not is_locked(self.a)))

    def test_orphan_of_a_clone_is_ended(self):
        self.a.crash()
        self.a.postgresql.remove_data_directory()
        with data_lock.held(data_of(self.a)) as lock:
            subprocess.run(["setsid", "--fork", self.a.postgresql.pgcommand("pg_basebackup"), f"--pgdata={data_of(self.a)}/.new",
                            f"--dbname=postgresql://postgres@{self.p.address}", "--max-rate=32k", "--checkpoint=fast"], pass_fds=[lock])
        until((data_of(self.a) / ".new/backup_label").exists)
        until(lambda: self.a.rows() == 0, self.p, self.a)

    def test_nothing_starts_or_moves_unless_the_contents_are_known(self):
        self.a.crash()
        switching = data_of(self.a) / contract.UPGRADE_SWITCHING
        switching.parent.mkdir(parents=True)
        switching.touch()
        (data_of(self.a) / contract.UNFINISHED).mkdir()
        before = state_of(self.a)
        unknown = mock.patch.object(data_contents, "PROGRAM", pathlib.Path("/bin/false"))
        for doubt, sentence in ((contextlib.nullcontext(), "an upgrade exchanges"), (unknown, "not accessible")):
            with doubt:
                self.assertIn(sentence, self.a.loop())
                self.a.postgresql.remove_data_directory()
            self.assertEqual(state_of(self.a), before)

    def test_only_an_unfinished_database_is_deleted(self):
        for mark, is_kept in (("backup_manifest.tmp", True), (contract.UNFINISHED, False)):
            self.a.crash()
            (data_of(self.a) / mark).touch()
            self.a.postgresql.remove_data_directory()
            self.assertEqual(bool(list(data_of(self.a).glob(f"{contract.SET_ASIDE}/*/{mark}"))), is_kept)
            self.assertFalse((data_of(self.a) / "base").exists())
            until(lambda: self.a.rows() == 0, self.p, self.a)

import contextlib
import json
import os
import pathlib
import signal
import subprocess
import sys
import unittest
from unittest import mock

import psycopg2
from fluxpg_patroni import last_settings
from settings_stage import SettingsStage, scratch_folders
from stage import BIN, until


class Evidence(SettingsStage):
    @contextlib.contextmanager
    def first_start_is_killed(self):
        wait = self.a.postgresql.wait_for_port_open

        def kill(postmaster, timeout):
            patched.side_effect = wait
            postmaster.kill()
            until(lambda: not postmaster.is_running() and not os.path.exists(f"/proc/{postmaster.pid}"))
            return wait(postmaster, timeout)
        with mock.patch.object(self.a.postgresql, "wait_for_port_open", side_effect=kill) as patched:
            yield

    def test_killed_postmaster_blames_nothing(self):
        self.set_for_all(max_connections=120, work_mem="7MB", min_wal_size="2MB")
        with self.first_start_is_killed():
            self.a.ha.restart({})
        self.assertEqual(self.notices(), [])
        self.a.start()
        self.assert_shows(work_mem="7MB", max_connections="120")

    def test_too_many_clients_stop_nothing(self):
        self.set_for_all(work_mem="7MB")
        clients, started = [], []

        def take_all_sessions():
            started.append(self.a.postgresql.is_running().pid)
            with contextlib.suppress(psycopg2.OperationalError):
                for _ in range(200):
                    clients.append(psycopg2.connect(f"postgresql://postgres@{self.a.address}/postgres"))
        self.assertTrue(self.a.postgresql.restart(after_start=take_all_sessions))
        self.assertEqual((self.notices(), [self.a.postgresql.is_running().pid]), ([], started))
        self.assertNotIn("work_mem", (self.data / "fluxpg-settings.json").read_text())
        for client in clients:
            client.close()

    def test_disturbed_scratch_server_proves_nothing(self):
        programs = self.data.parent / "bin"
        programs.mkdir()
        for program in pathlib.Path(BIN).iterdir():
            (programs / program.name).symlink_to(program)
        self.a.postgresql._bin_dir = str(programs)
        self.set_for_all(work_mem="7MB")
        for fault in ("kill -KILL $$", "echo 'FATAL:  could not write: No space left on device' >&2; exit 1",
                      "echo 'LOG:  startup process (PID 1) was terminated by signal 9: Killed' >&2; exit 1"):
            (self.data / "fluxpg-settings.json").unlink()  # the last start has worked with that value
            (programs / "postgres").unlink()
            (programs / "postgres").write_text(f"""#!/bin/sh
                case $2 in *scratch*) if grep -q 7MB "$2/postgresql.conf"; then {fault}; fi; esac; exec {BIN}/postgres "$@" """)
            (programs / "postgres").chmod(0o700)
            with self.first_start_is_killed():
                self.a.ha.restart({})
            self.assertEqual(self.notices(), [], fault)
            self.a.start()

    def test_folder_of_a_killed_patroni_is_removed(self):
        script = ("import os; from unittest.mock import MagicMock; from fluxpg_patroni import scratch_server as s\n"
                  "s.ScratchServer = MagicMock()\nwith s.created(None, bool): os.kill(os.getpid(), 9)")
        self.assertEqual((subprocess.run([sys.executable, "-c", script]).returncode, len(scratch_folders())), (-signal.SIGKILL, 1))
        self.a.patroni.reload_config()

    @unittest.skipUnless(os.path.exists(f"{BIN}/postgres-with-module"), "the build tests Patroni before it adds the module")
    def test_a_refusal_that_depends_on_the_data_needs_the_servers_server_messages(self):
        self.a.postgresql.pgcommand = lambda name: f"{BIN}/{name}" + "-with-module" * (name == "postgres")
        self.a.patroni.config._local_configuration["postgresql"]["parameters"]["log_min_messages"] = "fatal"  # the module hears only these
        self.a.sql("SELECT pg_create_physical_replication_slot('s' || n) FROM generate_series(1, 6) n")
        self.set_for_all()
        self.restart_refuses()
        self.set_for_all(max_replication_slots=4, work_mem="9MB")
        self.assertIn("too many replication slots", self.restart_refuses("max_replication_slots", "work_mem"))
        self.assert_shows(max_replication_slots="10", work_mem="4MB")

        self.set_for_all(timezone="Nowhere/Land")
        self.a.crash()
        (self.data / "pg_logical/replorigin_checkpoint").write_text("damaged")
        self.assertFalse(self.a.postgresql.start())
        self.assertEqual(self.notices(), [])


class ServerMessages(unittest.TestCase):
    def test_only_last_words_of_the_server_name_a_setting(self):
        names = ("fsync", "wal_level", "work_mem")
        for process, severity, message, named in [
                ("startup", "FATAL", 'slot exists, but "wal_level" < "logical"', True), ("patroni", "FATAL", "wal_level", False),
                ("walreceiver", "FATAL", "wal_level", False), ("postmaster", "LOG", "wal_level", False),
                ("startup", "PANIC", "could not fsync file", False), ("postmaster", "FATAL", "maintenance_work_mem", False),
                ("startup", "FATAL", "out of shared memory: increase work_mem", False)]:
            line = json.dumps({"process": process, "severity": severity, "message": message, "hint": ""})
            self.assertEqual(last_settings._error_that_names(names, f"a torn line\n{line}\n"), message if named else "", line)

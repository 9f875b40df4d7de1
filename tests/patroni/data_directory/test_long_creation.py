import pathlib
import tempfile
import threading
import unittest
from unittest import mock

from patroni.postgresql import Postgresql
from patroni.postgresql.cancellable import CancellableSubprocess
from sentinel_stage import comes_true


class LongCreation(unittest.TestCase):
    def setUp(self):
        self.data = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()), "data")
        self.data.mkdir()
        self.new = self.data / ".new"
        self.postgresql = mock.Mock(_data_dir=str(self.data), data_dir=str(self.data), cancellable=CancellableSubprocess(),
                                    pgcommand=lambda _: "sh", is_running=lambda: False, pg_wal_realpath=dict, pg_tblspc_realpaths=dict)

    def test_failure_leaves_an_empty_data_directory(self):
        self.new.mkdir()
        Postgresql.move_data_directory(self.postgresql)
        self.assertTrue(self.data.is_dir())
        self.assertEqual(list(self.data.iterdir()), [])

    def test_stop_ends_the_import(self):
        results = []
        endless = ("-c", 'mkdir "$0"; exec sleep 300')
        threading.Thread(target=lambda: results.append(Postgresql.initdb(self.postgresql, *endless)), daemon=True).start()
        self.assertTrue(comes_true(self.new.exists))
        self.postgresql.cancellable.cancel()
        self.assertTrue(comes_true(lambda: results == [False]))

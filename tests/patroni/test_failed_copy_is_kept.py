import pathlib
from unittest.mock import patch

from stage import Stage, until


class FailedCopyIsKept(Stage):
    def test_database_without_control_file_is_set_aside(self):
        self.a.crash()
        data = pathlib.Path(self.a.postgresql.data_dir)
        (data / "global/pg_control").unlink()
        self.a.postgresql.remove_data_directory()
        self.assertTrue(list(data.glob("pgsql_tmp.set-aside/*/base")))
        until(lambda: self.a.rows() == 0, self.p, self.a)

        self.a.crash()
        (data / "base/mark").touch()
        with patch("fluxpg_patroni.data_directory.set_aside", return_value=True):  # its script fails
            self.assertFalse(self.a.postgresql.bootstrap.clone(self.keys().leader))
        self.a.postgresql.remove_data_directory()
        self.assertTrue(list(data.glob("pgsql_tmp.set-aside/*/base/mark")))
        until(lambda: self.a.rows() == 0, self.p, self.a)
        self.assertEqual(len(list(data.glob("pgsql_tmp.set-aside/*/base"))), 2)  # neither a removal nor a clone touches these

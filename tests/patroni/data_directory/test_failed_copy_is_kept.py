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

    def test_rest_of_an_interrupted_move_is_set_aside(self):
        self.a.crash()
        data = pathlib.Path(self.a.postgresql.data_dir)
        first = data / "pgsql_tmp.set-aside/first"
        first.mkdir(parents=True)
        for name in ("PG_VERSION", "base"):
            (data / name).rename(first / name)
        self.a.postgresql.remove_data_directory()
        for name in ("global/pg_control", "pg_xact/0000"):
            self.assertTrue(list(data.glob(f"pgsql_tmp.set-aside/*/{name}")), name)
        until(lambda: self.a.rows() == 0, self.p, self.a)

import pathlib

from stage import Stage, until


class FailedCopyIsKept(Stage):
    def test_database_without_control_file_is_set_aside(self):
        self.a.crash()
        data = pathlib.Path(self.a.postgresql.data_dir)
        (data / "global/pg_control").unlink()
        self.a.postgresql.remove_data_directory()
        self.assertTrue(list(data.glob("pgsql_tmp.set-aside/*/base")))
        until(lambda: self.a.rows() == 0, self.p, self.a)

import pathlib

from stage import Stage, until


class DataSetAside(Stage):
    def test_clone_keeps_it(self):
        self.a.crash()
        kept = pathlib.Path(self.a.postgresql.data_dir, "pgsql_tmp.set-aside", "file")
        kept.parent.mkdir()
        kept.write_text("old")
        self.a.postgresql.remove_data_directory()
        self.assertTrue(kept.exists())
        until(lambda: self.a.rows() == 0, self.p, self.a)
        self.assertEqual(kept.read_text(), "old")

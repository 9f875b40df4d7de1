import os

from stage import Stage, until


class MajorOfData(Stage):
    def test_node_that_would_create_another_major_clones_and_runs(self):
        self.a.crash()
        self.a.postgresql.remove_data_directory()
        self.a.postgresql._bin_dir = "/usr/lib/postgresql/99/bin"
        self.assertTrue(os.path.exists(self.a.postgresql.pgcommand("pg_basebackup")))
        until(lambda: self.a.rows() == 0, self.p, self.a)

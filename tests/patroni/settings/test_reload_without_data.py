import os

from stage import Stage, until


class ReloadWithoutData(Stage):
    def test_node_still_clones(self):
        self.a.crash()
        self.a.postgresql.remove_data_directory()
        os.makedirs(self.a.postgresql.data_dir, 0o700, exist_ok=True)
        self.a.postgresql.config._postgresql_base_conf = os.devnull  # as with the image's `custom_conf`
        self.a.postgresql.reload_config(self.a.patroni.config["postgresql"], sighup=True)
        self.assertEqual(os.listdir(self.a.postgresql.data_dir), ["pgsql_tmp.set-aside"])
        until(lambda: self.a.rows() == 0, self.p, self.a)

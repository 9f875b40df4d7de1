import shutil
from unittest import mock

from fluxpg_patroni import clone
from stage import Stage, until


class Compression(Stage):
    def test_speed_of_the_link_chooses_the_method(self):
        program = self.b.postgresql.cancellable
        self.p.sql("INSERT INTO t VALUES (1)")
        for fast_link_ms, option in ((0, "--compress=server-zstd:1"), (60000, "--compress=server-lz4")):
            self.b.crash()
            shutil.rmtree(self.b.postgresql.data_dir)
            with mock.patch.object(clone, "FAST_LINK_MS", fast_link_ms), mock.patch.object(program, "call", wraps=program.call) as call:
                until(lambda: self.b.rows() == 1, self.p, self.b)
            self.assertIn(option, [word for each in call.call_args_list for word in each.args[0]])

    def test_unquoted_error_turns_it_off_until_an_attempt_succeeds(self):
        copy = self.b.postgresql.bootstrap.copy
        for output, is_compressed in (("pg_basebackup: error: could not read COPY data", True),
                                      ("pg_basebackup: error: COPY stream ended before last file was finished", False),
                                      ("pg_basebackup: error: backup failed: ERROR:  could not open file", False),
                                      ("", True)):
            copy.read_errors(output)
            option = copy.compression(f"postgresql://postgres@{self.p.address}/postgres", {})
            self.assertEqual(option != "--compress=none", is_compressed, output)
        copy.read_errors(clone.HIDDEN_ERROR)
        for source, is_compressed in (("p", False), ("a", True)):
            copy.begin(source)
            option = copy.compression(f"postgresql://postgres@{self.p.address}/postgres", {})
            self.assertEqual(option != "--compress=none", is_compressed, source)

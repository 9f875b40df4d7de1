import psycopg2

from sentinel_stage import comes_true, start_threads
from stage import Stage, until


class BlockingReader(Stage):
    def reader(self, statement):
        connection = psycopg2.connect(f"postgresql://postgres@{self.a.address}/postgres")
        self.addCleanup(connection.close)
        connection.cursor().execute(statement)
        return lambda: self.a.sql(f"SELECT count(*) FROM pg_stat_activity WHERE pid = {connection.get_backend_pid()}")

    def test_only_the_reader_in_the_way_ends_with_the_stream(self):
        p, a, _ = self.nodes
        start_threads(a)
        a.sql("ALTER SYSTEM SET max_standby_streaming_delay = -1")
        a.sql("SELECT pg_reload_conf()")
        blocker_lives, other_lives = self.reader("TABLE t"), self.reader("SELECT 1")
        p.sql("ALTER TABLE t ADD x int")
        until(lambda: a.sql("SELECT wait_event_type = 'Lock' FROM pg_stat_activity WHERE backend_type = 'startup'"))
        a.sql("SELECT pg_sleep(1.5)")
        self.assertTrue(blocker_lives())
        p.crash()
        self.assertTrue(comes_true(lambda: not blocker_lives()))
        self.assertTrue(other_lives())

from stage import Stage, until


class KilledAfterClone(Stage):
    def test_copy_that_never_ran_starts_as_a_standby(self):
        self.a.crash()
        self.assertTrue(self.a.postgresql.bootstrap.clone(self.keys().leader))  # over the old data, like `patronictl reinit`
        self.a.postgresql.set_role("replica")
        self.assertEqual(self.a.loop(), "starting as a secondary")
        self.p.sql("INSERT INTO t VALUES (1)")
        until(lambda: self.a.rows() == 1, self.p, self.a)

from stage import Stage, until


class LostSlot(Stage):
    def status(self):
        return self.p.sql("SELECT max(wal_status) FROM pg_replication_slots WHERE slot_name = 'a'")

    def test_standby_gets_a_new_slot(self):
        self.a.crash()
        self.p.sql("ALTER SYSTEM SET max_slot_wal_keep_size = '1MB'")
        self.p.sql("ALTER SYSTEM SET wal_keep_size = 0")
        self.p.sql("SELECT pg_reload_conf()")
        until(lambda: self.p.sql("SELECT pg_switch_wal(); CHECKPOINT") or self.status() == "lost")
        self.p.sql("ALTER SYSTEM RESET ALL")
        self.p.sql("SELECT pg_reload_conf()")
        self.a.postgresql.remove_data_directory()
        until(lambda: self.p.sql("SELECT active FROM pg_replication_slots WHERE slot_name = 'a'"), self.a)
        for _ in range(50):
            if self.status() != "reserved":
                self.p.loop()
        self.assertEqual(self.status(), "reserved")
        until(lambda: self.p.sql("SELECT active FROM pg_replication_slots WHERE slot_name = 'a'"), self.p, self.a)

from stage import Stage, until


class SessionDefaults(Stage):
    def test_standby_with_serializable_transactions_can_vote(self):
        self.a.postgresql.config._server_parameters["default_transaction_isolation"] = "serializable"
        self.a.crash()
        self.a.start()
        self.assertEqual(self.a.postgresql.get_guc_value("default_transaction_isolation"), "serializable")
        self.assertTrue(self.b.ha.fetch_node_status(self.keys().get_member("a")).reachable)

    def test_reload_with_another_date_style_leaves_times_readable(self):
        started = self.a.postgresql.query("SELECT pg_postmaster_start_time()")
        self.a.sql("ALTER SYSTEM SET datestyle = german")
        self.a.sql("SELECT pg_reload_conf()")
        until(lambda: self.a.sql("SELECT reset_val FROM pg_settings WHERE name = 'DateStyle'").startswith("German"))
        self.assertEqual(self.a.postgresql.query("SELECT now()::text LIKE '2___-%'")[0], (True,))
        self.assertEqual(self.a.postgresql.query("SELECT pg_postmaster_start_time()"), started)

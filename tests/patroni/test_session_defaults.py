from stage import Stage


class SessionDefaults(Stage):
    def test_standby_with_serializable_transactions_can_vote(self):
        self.a.postgresql.config._server_parameters["default_transaction_isolation"] = "serializable"
        self.a.crash()
        self.a.start()
        self.assertEqual(self.a.postgresql.get_guc_value("default_transaction_isolation"), "serializable")
        self.assertTrue(self.b.ha.fetch_node_status(self.keys().get_member("a")).reachable)

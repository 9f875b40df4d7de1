from stage import Stage


class SessionDefaults(Stage):
    def test_standby_with_serializable_transactions_can_vote(self):
        self.a.sql("ALTER SYSTEM SET default_transaction_isolation = serializable")
        self.a.crash()
        self.a.start()
        self.assertTrue(self.b.ha.fetch_node_status(self.keys().get_member("a")).reachable)

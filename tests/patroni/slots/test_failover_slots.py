import stage
from stage import Stage, until

stage.DYNAMIC["postgresql"] = {"parameters": {"wal_level": "logical"}}


def has_copy(node):
    return node.sql("SELECT count(*) FROM pg_replication_slots WHERE slot_name = 'cdc' AND synced AND NOT temporary")


def inserts(node):
    return node.sql("SELECT count(*) FROM pg_logical_slot_peek_changes('cdc', NULL, NULL) WHERE data LIKE '%INSERT%'")


class FailoverSlots(Stage):
    def test_slot_without_a_consumer_follows_the_primary(self):
        p, a, b = self.nodes
        p.sql("SELECT pg_create_logical_replication_slot('cdc', 'test_decoding', failover => true)")
        for _ in range(5):
            p.sql("INSERT INTO t VALUES (1)")
        p.postgresql.slots_handler.schedule()
        p.loop()
        self.assertEqual(p.sql("SELECT count(*) FROM pg_replication_slots WHERE slot_name = 'cdc'"), 1)
        until(lambda: has_copy(a) and has_copy(b), *self.nodes)
        self.assertEqual(p.sql("SHOW synchronized_standby_slots"), "a,b")

        p.postgresql.stop()
        self.expire_leader_key()
        winner = self.elect(a, b)
        until(lambda: winner.sql("SHOW synchronized_standby_slots") == ("b" if winner is a else "a"), a, b)
        self.assertEqual(inserts(winner), 5)
        until(lambda: has_copy(p), *self.nodes)

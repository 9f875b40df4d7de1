import threading

from stage import Stage, until


class DecidedRace(Stage):
    def test_loser_follows_the_winner_before_its_votes_arrive(self):
        p, a, b = self.nodes
        asked, may_answer = threading.Event(), threading.Event()
        self.addCleanup(may_answer.set)

        def slow_voters(_):
            asked.set()
            may_answer.wait()
            return []
        b.ha.fetch_nodes_statuses = slow_voters
        b.disconnect()
        p.sql("INSERT INTO t VALUES (1)")
        p.crash()
        self.expire_leader_key()
        race = threading.Thread(target=until, args=(asked.is_set, b), daemon=True)
        race.start()
        until(asked.is_set)
        self.elect(a)
        race.join(40)
        self.assertFalse(race.is_alive())
        until(lambda: f"port={a.address.split(':')[1]}" in b.sql("SHOW primary_conninfo"))

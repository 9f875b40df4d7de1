import threading
import unittest
from unittest import mock

import patroni.postgresql  # noqa: F401 - without it, the next import is circular
from fluxpg_patroni.race import Race
from patroni.ha import Ha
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


class Bystander(unittest.TestCase):
    def test_waits_in_a_switchover_only_until_the_key_is_taken(self):
        ha = mock.Mock(is_healthiest_node=lambda: False)
        ha._race = Race(ha)
        ha.dcs._client._kv_cache.get.side_effect = [None, {"value": "candidate"}]
        with mock.patch("time.sleep") as sleep, mock.patch("fluxpg_patroni.race.HEAD_START", 600):
            Ha.process_unhealthy_cluster(ha)
        sleep.assert_called_once()
        self.assertLess(sleep.call_args.args[0], 0.1)
        ha.follow.assert_called_once()

import json
import subprocess
import threading
from unittest import mock

from stage import BIN, DYNAMIC, Stage, until


class StartedInPause(Stage):
    def set_pause(self, pause):
        self.p.dcs.set_config_value(json.dumps({**DYNAMIC, "pause": pause}))
        until(lambda: all(node.dcs.get_cluster().config.data.get("pause") is pause for node in self.nodes))

    def stop_in_pause(self) -> None:
        self.set_pause(True)
        self.a.crash()
        until(lambda: self.keys().get_member("a").state == "stopped", self.a)

    def start_by_hand(self) -> None:
        subprocess.run([f"{BIN}/pg_ctl", "start", "-D", self.a.postgresql.data_dir], check=True, stdout=subprocess.DEVNULL)

    def states_of_resuming_loop(self) -> list[str]:
        """Those that the first loop after the pause gives to the server of `a`."""
        self.set_pause(False)
        with mock.patch.object(self.a.postgresql, "set_state", wraps=self.a.postgresql.set_state) as set_state:
            self.a.loop()
        return [call.args[0] for call in set_state.call_args_list]

    def test_server_that_starts_after_the_last_paused_loop_confirms_commits_again(self):
        self.stop_in_pause()
        self.start_by_hand()
        self.set_pause(False)
        self.a.loop()
        self.assertEqual(self.a.postgresql.state, "running")
        until(lambda: self.keys().get_member("a").state == "running" and self.keys().sync.voters == ["a", "b"], *self.nodes)

    def test_running_action_keeps_its_state(self) -> None:
        self.stop_in_pause()
        self.start_by_hand()
        may_end = threading.Event()
        self.addCleanup(may_end.set)
        self.assertIsNone(self.a.ha._async_executor.try_run_async("restart", may_end.wait))
        self.assertEqual(self.states_of_resuming_loop(), [])

    def test_server_that_is_down_is_not_taken_for_a_starting_one(self) -> None:
        self.stop_in_pause()
        with mock.patch.object(self.a.ha, "recover", return_value="Patroni starts it") as recover:
            self.assertEqual(self.states_of_resuming_loop(), [])
        recover.assert_called_once()

    def test_server_that_has_run_all_the_time_keeps_its_state(self) -> None:
        self.set_pause(True)
        self.assertIn("PAUSE", self.a.loop())
        self.assertEqual(self.states_of_resuming_loop(), [])

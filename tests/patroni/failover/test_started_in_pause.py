import json
import subprocess

from stage import BIN, DYNAMIC, Stage, until


class StartedInPause(Stage):
    def set_pause(self, pause):
        self.p.dcs.set_config_value(json.dumps({**DYNAMIC, "pause": pause}))
        until(lambda: all(node.dcs.get_cluster().config.data.get("pause") is pause for node in self.nodes))

    def test_server_that_starts_after_the_last_paused_loop_confirms_commits_again(self):
        self.set_pause(True)
        self.a.crash()
        until(lambda: self.keys().get_member("a").state == "stopped", self.a)
        subprocess.run([f"{BIN}/pg_ctl", "start", "-D", self.a.postgresql.data_dir], check=True, stdout=subprocess.DEVNULL)
        self.set_pause(False)
        self.a.loop()
        self.assertEqual(self.a.postgresql.state, "running")
        until(lambda: self.keys().get_member("a").state == "running" and self.keys().sync.voters == ["a", "b"], *self.nodes)

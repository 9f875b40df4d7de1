import json
import pathlib
import tempfile

from fluxpg_patroni import server_messages
from stage import Stage


class ServerMessages(Stage):
    def test_failed_clone_is_told(self):
        file = pathlib.Path(self.enterContext(tempfile.NamedTemporaryFile()).name)
        server_messages.SERVER_MESSAGES = str(file)
        self.a.crash()
        self.a.postgresql.bootstrap.basebackup(f"postgresql://nobody@{self.p.address}/postgres", {}, {})
        said = {(line["process"], line["severity"]): line["message"] for line in map(json.loads, file.read_text().splitlines())}
        self.assertIn('role "nobody" does not exist', said.get(("pg_basebackup", "error"), ""))
        self.assertIn("pg_basebackup exited", said[("patroni", "ERROR")])

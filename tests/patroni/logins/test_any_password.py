import base64
import pathlib
import random

import psycopg2
from patroni.request import PatroniRequest
from stage import Stage, until

PIECES = ["$$", "'", '"', "\\", " ", "#", ":", "%s", "{0}", "*", ";", "--", "ä", "€", "²", "😀", "a"]


class AnyPassword(Stage):
    def logs_in(self, **login):
        try:
            psycopg2.connect(f"postgresql://odd@{self.p.address}/postgres", **login).close()
            return True
        except psycopg2.OperationalError:
            return False

    def test_it_survives_sql_pgpass_and_http(self):
        postgresql = self.p.postgresql
        self.p.sql("CREATE ROLE odd LOGIN")
        rules = pathlib.Path(postgresql.config.pg_hba_conf)
        rules.write_text("host all odd all scram-sha-256\n" + rules.read_text())
        postgresql.reload()
        until(lambda: not self.logs_in())
        seeded = ["".join(random.Random(seed).choices(PIECES, k=5)) for seed in range(40)]
        for password in ["md5" + "0" * 32, "long-pa$$word-81c7e2", *seeded]:
            postgresql.bootstrap.create_or_update_role("odd", password, [])
            file = postgresql.config.write_pgpass({"password": password})["PGPASSFILE"]
            self.assertTrue(self.logs_in(password=password) and self.logs_in(passfile=file), password)
            header = PatroniRequest({"restapi": {"auth": password}})._pool.headers["authorization"]
            self.assertEqual(base64.b64decode(header.split()[1]).decode(), password)

#!/usr/bin/env python3
"""`fluxpgctl init`, as a user types it."""
import datetime
import json
import os
import pathlib
import subprocess
import tempfile
import unittest
from urllib.parse import quote

ROOT = pathlib.Path(__file__).resolve().parents[2]
PROGRAM = pathlib.Path(os.environ.get("FLUXPG_BUILD", ROOT / "build")).resolve() / "bin/fluxpgctl"
NODES = "db1.example.com,db2.example.com,198.18.0.13"
SECRETS = ("CLUSTER_SECRET", "POSTGRES_SUPERUSER_PASSWORD", "POSTGRES_REPLICATION_PASSWORD", "POSTGRES_PASSWORD")


def variables(lines):
    return dict(line.split("=", 1) for line in lines if "=" in line and not line.startswith("#"))


class Init(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def init(self, *arguments, code=0):
        done = subprocess.run([PROGRAM, "init", *arguments], cwd=self.folder, capture_output=True, text=True)
        self.assertEqual(done.returncode, code, done.stderr)
        return done

    def env(self, *arguments):
        folder = pathlib.Path(tempfile.mkdtemp(dir=self.folder)) / "new folder"
        self.init(*arguments, "--dir", f"{folder}/")
        return variables((folder / ".env").read_text().splitlines())

    def assert_refused(self, arguments, cause, code=64):
        before = set(self.folder.iterdir())
        with self.subTest(arguments):
            done = self.init(*arguments, code=code)
            self.assertIn(cause, done.stderr)
            self.assertEqual((done.stdout, done.stderr.count("\n"), set(self.folder.iterdir())), ("", 1, before))

    def test_files_are_written_and_secrets_stay_private(self):
        said = self.init("--nodes", NODES).stdout
        self.assertEqual((self.folder / "docker-compose.yml").read_text(), (ROOT / "docker/host/docker-compose.yml").read_text())
        self.assertEqual((self.folder / ".env").stat().st_mode & 0o777, 0o600)
        self.assertNotRegex(said, "[0-9a-f]{48}")
        self.assertIn("postgresql://app:PASSWORD@127.0.0.1:6432/appdb\n", said)
        self.assertIn("postgresql://app:PASSWORD@pg:6432/appdb\n", self.init("--flux").stderr)

    def test_each_secret_is_new(self):
        made = [self.env("--nodes", NODES), variables(json.loads(self.init("--flux").stdout)["environmentParameters"])]
        secrets = {each[name] for each in made for name in SECRETS}
        self.assertEqual([len(secret) for secret in secrets], [48] * 8)

    def test_nodes_may_be_separated_by_blanks(self):
        spaced = NODES.replace(",", ", ")
        for words in ([NODES], [spaced], spaced.split(), NODES.split(",")):
            self.assertEqual(self.env("--nodes", *words)["NODES"], NODES)

    def test_only_one_address_means_one_node(self):
        self.assertEqual(self.env("--nodes", "198.18.0.13")["EXPECTED_NODES"], "1")
        self.assertNotIn("EXPECTED_NODES", self.env("--nodes", "db.example.com"))

    def test_values_are_quoted_for_compose(self):
        env = self.env("--nodes", NODES, "--app", "shop", "--image", "own:1", "--set", "POSTGRES_PASSWORD=a$b #cdefgh",
                       "--set", "POSTGRES_SETTINGS=search_path='a, b'")
        self.assertEqual([env[name] for name in ("APP_NAME", "FLUXPG_IMAGE", "POSTGRES_PASSWORD", "POSTGRES_SETTINGS")],
                         ["shop", "own:1", "'a$b #cdefgh'", "\"search_path='a, b'\""])

    def test_no_file_is_replaced(self):
        for name in (".env", "docker-compose.yml", "compose.yaml"):
            (self.folder / name).write_text("mine")
            self.assert_refused(["--nodes", NODES], f"{name} exists", code=73)
            self.assertEqual((self.folder / name).read_text(), "mine")
            (self.folder / name).unlink()
        (self.folder / ".env").symlink_to("missing")
        self.assert_refused(["--nodes", NODES], ".env exists", code=73)

    def test_bad_input_gets_one_sentence(self):
        self.assert_refused([], "--nodes")
        for nodes, cause in ((" , ", "--nodes"), ("db1,db2,db1", "twice"), ("db1,2001:db8::1", "IPv6")):
            self.assert_refused(["--nodes", nodes], cause)
        for assignment, cause in (("SYNCHRONOUS", "NAME=VALUE"), ("SYNCHRONOUS=often", "SYNCHRONOUS"), ("SYNCRONOUS=off", "did you mean"),
                                  ("POSTGRES_PASSWORD=123", "guessed"), ("A=b\nC=d", "one line"), ("A=${B}", "compose"),
                                  ("ADVERTISE_ADDRESS=198.18.0.13", "all nodes")):
            self.assert_refused(["--nodes", NODES, "--set", assignment], cause)

    def test_component_follows_the_options(self):
        made = json.loads(self.init("--flux", "--image", "example.com/pg:2", "--cpu", "2.3", "--ram", "4000", "--hdd", "50",
                                    "--set", "HOST_GOSSIP_PORT=31000", "--set", "POSTGRES_PORT=5000").stdout)
        self.assertEqual(made.keys(), json.loads((ROOT / "docker/flux-app.json").read_text()).keys())
        self.assertEqual([made[name] for name in ("repotag", "cpu", "ram", "hdd")], ["example.com/pg:2", 2.3, 4000, 50])
        self.assertEqual(dict(zip(made["containerPorts"], made["ports"])),
                         {5000: 35432, 8008: 38008, 2379: 32379, 2380: 32380, 7946: 31000})
        self.assertEqual(list(self.folder.iterdir()), [])

    def test_limits_of_flux_are_checked(self):
        most = ["--set", "LONG=" + "x" * 395, *(f"OWN_{n}=1" for n in range(7))]
        self.assertEqual(len(json.loads(self.init("--flux", *most).stdout)["environmentParameters"]), 20)
        self.assert_refused(["--flux", *most, "MORE=1"], "20 variables")
        for option, value, cause in (("--set", "LONG=" + "x" * 396, "400"), ("--set", "HOST_GOSSIP_PORT=16299", "16299"),
                                     ("--set", "HOST_GOSSIP_PORT=35432", "already"), ("--cpu", "0.25", "--cpu"), ("--ram", "2048", "--ram"),
                                     ("--hdd", "0", "--hdd"), ("--image", "example.com:5000/pg", "tag"), ("--app", "fluxshop", "begins"),
                                     ("--image", "ghcr.io/Acme/fluxpg:1", "lower case"), ("--image", "Acme/fluxpg:1", "lower case"),
                                     ("--image", "acme/fluxpg@sha256:" + "0" * 64, "digest"), ("--image", "my-host:5000/pg:1", "dot"),
                                     ("--image", "example.com/a/b/c/d/e:1", "4 parts"), ("--set", "BACKUP_URL=s3://bucket", "ENDPOINT")):
            self.assert_refused(["--flux", option, value], cause)
        for image in ("Example.com:5000/a/b/c/d:V1", "acme/fluxpg:RC1"):
            self.assertEqual(json.loads(self.init("--flux", "--image", image).stdout)["repotag"], image)

    def test_bucket_alerts_settings_and_local_reads_fit_into_flux(self):
        done = self.init("--flux", "--set", "BACKUP_URL=s3://KEY:se/cr+et@s3.eu-central-1.amazonaws.com/backups",
                         "ALERT_WEBHOOK=https://alerts.example.com/hook", "LOCAL_READS=on",
                         "POSTGRES_SETTINGS=work_mem=16MB,jit=off")
        self.assertEqual(len(json.loads(done.stdout)["environmentParameters"]), 17)

    def made_for_flux(self, *assignments):
        made = json.loads(self.init("--flux", "--set", *assignments).stdout)
        return dict(each.split("=", 1) for each in made["environmentParameters"])

    def test_repository_gets_a_key_of_its_own(self):
        bucket = "BACKUP_URL=s3://KEY:SECRET@s3.example.com/backups"
        for repository in (bucket, "BACKUP_TYPE=posix"):
            self.assertRegex(self.made_for_flux(repository)["BACKUP_CIPHER_PASS"], "^[0-9a-f]{48}$")
        self.assertEqual(self.made_for_flux(bucket, "BACKUP_CIPHER_PASS=own")["BACKUP_CIPHER_PASS"], "own")
        for others in (["LOCAL_READS=on"], [bucket, "BACKUP_CIPHER_TYPE=none"], [bucket, "RESTORE=latest"]):
            self.assertNotIn("BACKUP_CIPHER_PASS", self.made_for_flux(*others))

    def test_new_database_is_allowed_for_a_week(self):
        until = datetime.date.fromisoformat(self.made_for_flux("LOCAL_READS=on")["NEW_DATABASE_UNTIL"])
        self.assertIn((until - datetime.datetime.now(datetime.timezone.utc).date()).days, (6, 7))  # midnight may have passed
        self.assert_refused(["--flux", "--set", "NEW_DATABASE_UNTIL=2027-02-30"], "a day such as")


OLD_PASSWORD = "Xq7@k/9:z#%41 ü?"
OWN_PASSWORD = "Zr4@m/8?w#1"
OLD_URL = f"postgresql://postgres:{quote(OLD_PASSWORD, safe='')}@"
N8N = ["DB_TYPE=postgresdb", "DB_POSTGRESDB_HOST=pgcluster", "DB_POSTGRESDB_PORT=5433", "DB_POSTGRESDB_DATABASE=n8n",
       "DB_POSTGRESDB_USER=postgres", f"DB_POSTGRESDB_PASSWORD={OLD_PASSWORD}"]


def old_app(*clients, own=(), **fields):
    """Each client is a list of variables. `own` and `fields` change the database's component."""
    server = {"name": "pgcluster", "repotag": "runonflux/flux-pg-cluster:latest", "cpu": 0.5, "ram": 4000, "hdd": 50,
              "containerPorts": [5433, 5432], "ports": [15433, 15432],
              "environmentParameters": [f"POSTGRES_SUPERUSER_PASSWORD={OLD_PASSWORD}", "SSL_ENABLED=true", *own], **fields}
    others = [{"name": f"web{n}", "repotag": "example.com/web:1", "environmentParameters": each} for n, each in enumerate(clients)]
    return {"version": 8, "name": "Shop", "compose": [*others, server], "enterprise": "c2VhbGVk"}


class InitFromOldApp(unittest.TestCase):
    def init(self, app, *arguments, hosts="198.18.0.1,198.18.0.2", path="-", code=0):
        """Returns the standard output and the messages, in which no secret may be."""
        done = subprocess.run([PROGRAM, "init", "--flux", "--from", path, *(["--old-hosts", hosts] if hosts else []), *arguments],
                              input=app if isinstance(app, bytes) else json.dumps(app).encode(), capture_output=True)
        said = done.stderr.decode()
        self.assertEqual(done.returncode, code, said)
        self.assertNotRegex(said, "Xq7|Zr4|[0-9a-f]{48}")
        return done.stdout, said

    def made(self, app, *arguments, **options):
        component, said = self.init(app, *arguments, **options)
        return variables(json.loads(component)["environmentParameters"]), said

    def assert_refused(self, app, cause, *arguments, **options):
        with self.subTest(cause):
            component, said = self.init(app, *arguments, code=64, **options)
            self.assertIn(cause, said)
            self.assertEqual((component, said.count("\n")), (b"", 1))

    def test_layout_of_n8n(self):
        env, said = self.made(old_app(N8N, own=["POSTGRES_DB=n8n"]))
        self.assertEqual(env["IMPORT_FROM"], OLD_URL + "198.18.0.1:15432,198.18.0.2:15432/n8n?target_session_attrs=primary&sslmode=require")
        self.assertEqual((env["POSTGRES_DB"], env["POSTGRES_SUPERUSER_PASSWORD"]), ("n8n", OLD_PASSWORD))
        self.assertFalse({"POSTGRES_USER", "POSTGRES_PASSWORD", "SSL_ENABLED"} & env.keys())
        self.assertIn("imports the database n8n, as named in DB_POSTGRESDB_DATABASE of the component web0.", said)
        self.assertIn("The role postgres keeps its password", said)
        self.assertIn("In the component web0, set DB_POSTGRESDB_HOST=pgcluster and DB_POSTGRESDB_PORT=6432.", said)
        self.assertNotRegex(said, "NOT|Change the host|5433")

    def test_port_of_the_pool_is_advised_if_there_is_one(self):
        self.assertIn("set PGHOST=pgcluster and PGPORT=6432.", self.made(old_app(["PGHOST=pgcluster", "PGDATABASE=shop"]))[1])
        self.assertNotRegex(self.made(old_app([f"URL={OLD_URL}pgcluster:6432/shop"]))[1], "Change the host")
        self.assertNotRegex(self.made(old_app(N8N), "--set", "POOL_PORT=5433")[1], "6432|In the component")

    def test_numbers_are_read_as_flux_reads_them(self):
        for port in (15432.0, "15432", " 15432.0 ", "1.5432e4"):
            made, _ = self.init(old_app(N8N, cpu="2.5", ram=4000.0, hdd="120", containerPorts=[5432.0], ports=[port]))
            self.assertEqual([json.loads(made)[name] for name in ("cpu", "ram", "hdd")], [2.5, 4000, 120])
            self.assertIn(b":15432/n8n", made)
        self.assert_refused(old_app(N8N, hdd="120 GB"), "`hdd` of the component")

    def test_layout_of_deploy_with_git(self):
        env, said = self.made(old_app([f"DATABASE_URL={OLD_URL}pg:5433/appdb?sslmode=require"], name="pg"))
        self.assertIn(":15432/appdb?", env["IMPORT_FROM"])
        self.assertEqual(env["POSTGRES_SUPERUSER_PASSWORD"], OLD_PASSWORD)
        self.assertIn("appdb, as named in DATABASE_URL", said)

    def test_component_keeps_its_name_and_its_room(self):
        for arguments, hdd in (([], 50), (["--hdd", "30"], 30)):
            made = json.loads(self.init(old_app(N8N), *arguments)[0])
            self.assertEqual([made[name] for name in ("name", "cpu", "ram", "hdd")], ["pgcluster", 1, 4000, hdd])

    def test_own_role_keeps_its_login_in_each_spelling(self):
        encoded = quote(OWN_PASSWORD, safe="")
        for client in ([f"URL=postgres://web:{encoded}@pgcluster:5433/my%20shop"],
                       [f"URL='postgres://web:{OWN_PASSWORD}@PGcluster/my shop'"],
                       [f"URL=postgresql+asyncpg://web:{encoded}@fluxpgcluster_Shop:5432/other?dbname=my%20shop"],
                       [f"URL=jdbc:postgresql://198.18.0.2:15432/my%20shop?user=web&password={encoded}"],
                       ["PGHOST=pgcluster", "PGDATABASE=my shop", "PGUSER=web", f"PGPASSWORD={OWN_PASSWORD}"],
                       ["a__db__host=pgcluster:5433", "a__db__name=my shop", "a__db__username=web", f"a__db__passwd={OWN_PASSWORD}"]):
            with self.subTest(client):
                env, said = self.made(old_app(client))
                self.assertEqual([env["POSTGRES_" + name] for name in ("DB", "USER", "PASSWORD")], ["my shop", "web", OWN_PASSWORD])
                self.assertIn(":15432/my%20shop?", env["IMPORT_FROM"])
                self.assertRegex(env["POSTGRES_SUPERUSER_PASSWORD"], "^[0-9a-f]{48}$")
                self.assertIn("The role web keeps its password", said)
                self.assertRegex(said, r"Change the host .* to pgcluster:6432|=pgcluster and \w+=6432")

    def test_weak_password_is_replaced(self):
        for user, variable in (("postgres", "POSTGRES_SUPERUSER_PASSWORD"), ("web", "POSTGRES_PASSWORD")):
            env, said = self.made(old_app([f"URL=postgres://{user}:Xq7@pgcluster:5433/shop"], own=["POSTGRES_SUPERUSER_PASSWORD=Xq7"]))
            self.assertRegex(env[variable], "^[0-9a-f]{48}$")
            self.assertIn("//postgres:Xq7@", env["IMPORT_FROM"])
            self.assertRegex(said, f"The role {user} gets a NEW password, because .* weak.* the value of {variable}")

    def test_public_password_is_replaced(self):
        for user, variable in (("postgres", "POSTGRES_SUPERUSER_PASSWORD"), ("web", "POSTGRES_PASSWORD")):
            env, said = self.made({**old_app([f"URL=postgres://{user}:{OWN_PASSWORD}@pgcluster:5433/shop"]), "enterprise": ""})
            self.assertRegex(env[variable], "^[0-9a-f]{48}$")
            self.assertRegex(said, f"The role {user} gets a NEW password, because the old one is public.* the value of {variable}")

    def test_messages_follow_what_was_set(self):
        env, said = self.made(old_app(N8N), "--set", f"POSTGRES_SUPERUSER_PASSWORD={OWN_PASSWORD}", "POSTGRES_DB=flows")
        self.assertIn("/n8n?", env["IMPORT_FROM"])
        self.assertIn("The role postgres gets a NEW password.", said)
        self.assertIn("connect to the database flows at pgcluster:6432", said)

    def test_what_stays_behind_is_named(self):
        clients = [[f"URL=postgres://{user}:{OWN_PASSWORD}@pgcluster:5433/{database}"]
                   for user, database in (("stats", "figures"), ("web", "shop"), ("worker", "shop"))]
        app = old_app(*clients, own=["POSTGRES_DB=first", "SSL_ENABLED=false"])
        self.assert_refused(app, "several databases (figures in URL of the component web0, shop in URL of the component web1)")
        env, said = self.made(app, "--database", "shop")
        self.assertEqual((env["POSTGRES_USER"], env["IMPORT_FROM"].split("/")[-1]), ("web", "shop?target_session_attrs=primary"))
        for part in ("shop, as named in --database", "NOT import the database figures", "NOT import the database first",
                     "worker loses its login", "unencrypted"):
            self.assertIn(part, said)

    def test_database_is_never_guessed(self):
        for client in ([], [f"URL={OLD_URL}db.example.com/shop"], ["URL=mysql://pgcluster/shop"], [f"URL={OLD_URL}pgcluster:5433"],
                       [f"URL={OLD_URL}pgcluster/${{NAME}}"], ["DB_HOST=pgcluster", "DB_USER=postgres"], [*N8N, "OTHER_HOST=pgcluster"],
                       ["URL=postgres://pgcluster:1/Xq7@db.example.com/shop"]):
            app = old_app(client, own=["POSTGRES_DB=appdb"])
            self.assert_refused(app, "--database NAME (POSTGRES_DB of the old server is appdb)")
            self.assertIn("/appdb?", self.made(app, "--database", "appdb")[0]["IMPORT_FROM"])

    def test_file_is_read_as_people_save_it(self):
        app = old_app(N8N, containerPorts=["5432"], ports=["15432"], repotag="example.com:5000/copy/flux-pg-cluster")
        expected = self.made(old_app(N8N))[0]["IMPORT_FROM"]
        path = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())) / "old app.json"
        for content in (app, {"status": "success", "data": app}, {**app, "enterprise": ""}):
            text = json.dumps(content, indent=2, ensure_ascii=False).replace("\n", "\r\n")
            for encoding in ("utf-8", "utf-16-le", "utf-16-be"):
                path.write_bytes(("\ufeff" + text).encode(encoding))
                env, _ = self.made(b"", path=path, hosts="198.18.0.1:16137, 198.18.0.2:15432 198.18.0.1")
                self.assertEqual(env["IMPORT_FROM"], expected)
        self.made(json.dumps(app).encode().ljust(1 << 20))

    def test_bad_input_gets_one_sentence(self):
        good = old_app(N8N)
        text = json.dumps(good).encode()
        for app, cause in ((b"", "empty"), (text[:-9], "not valid JSON"), (text.ljust((1 << 20) + 1), "1 MB"), ([good], "compose"),
                           (b"[" * 400000 + b"]" * 400000, "compose"), ({"compose": [1, None, {"repotag": []}]}, "No component"),
                           ({"status": "error", "data": {"message": "Application not found"}}, "Flux API"),
                           ({"status": "success", "data": {**good, "compose": [], "enterprise": "c2VhbGVk"}}, "encrypted"),
                           (old_app(N8N, repotag="postgres:15"), "No component"), ({"compose": good["compose"] * 2}, "Several"),
                           (old_app(N8N, ports=[15433]), "does not publish"), (old_app(N8N, ports=[1, "x"]), "does not publish"),
                           (old_app(N8N, environmentParameters=None), "POSTGRES_SUPERUSER_PASSWORD")):
            self.assert_refused(app, cause)
        for hosts in ("", " , ", "198.18.0.1:5432", "2001:db8::1", OLD_URL + "198.18.0.1"):
            self.assert_refused(good, "--old-hosts", hosts=hosts)
        for path in ("/", "", text[:200] + b"Xq7"):
            self.assert_refused(b"", "cannot be read", path=path)
        self.assert_refused(good, "1 to 63", "--database", "")
        self.assert_refused(good, "leave out one", "--set", f"IMPORT_FROM={OLD_URL}198.18.0.1/shop")


if __name__ == "__main__":
    unittest.main()

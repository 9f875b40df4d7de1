#!/usr/bin/env python3
"""`fluxpgctl init`, as a user types it."""
import json
import os
import pathlib
import subprocess
import tempfile
import unittest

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
        self.assertIn("postgresql://app:PASSWORD@127.0.0.1:6432/appdb?sslmode=require", said)
        self.assertIn("postgresql://app:PASSWORD@pg:6432/appdb?sslmode=require", self.init("--flux").stderr)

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
        most = ["--set", "LONG=" + "x" * 395, *(f"OWN_{n}=1" for n in range(8))]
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
        done = self.init("--flux", "--set", "BACKUP_URL=s3://KEY:se/cr+et@s3.eu-central-1.amazonaws.com/backups", "RESTORE=latest",
                         "BACKUP_CIPHER_PASS=" + "x" * 48, "ALERT_WEBHOOK=https://alerts.example.com/hook", "LOCAL_READS=on",
                         "POSTGRES_SETTINGS=work_mem=16MB,jit=off")
        self.assertEqual(len(json.loads(done.stdout)["environmentParameters"]), 17)


if __name__ == "__main__":
    unittest.main()

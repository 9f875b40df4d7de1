"""NODES in place of the Flux API: the commands of docs/tasks/deploy-on-servers.md, and lists with mistakes."""
import json
import os
import re
import shutil
import time

import psycopg2
import pytest

from clients import Writer
from machines import Site
from reader import Reader, blocks, section
from stores import POSTGRES
from waiting import run, wait_until

pytestmark = pytest.mark.xdist_group("site")  # one at a time, because each machine has a Docker of its own
PAGE = "tasks/deploy-on-servers"
OF_FLUX = re.compile(r".*flux(?!pg).*", re.IGNORECASE)


@pytest.fixture
def site(request, image, logs):
    with Site() as made:
        made.open(image, {"fluxpg:new", *re.findall(r"fluxpg:[\w.]+", section(PAGE, "Set up"))})
        made.reader = Reader()
        yield made
        if not getattr(request.node, "passed", False):
            made.keep_logs(logs)


def follow(site, heading, page=PAGE, own=None):
    """Types each block of the section on the machines that its first line names."""
    for block in blocks(page, heading, own):
        others = [each.name for each in site.running() if (each.folder / ".env").exists() and each.name not in block.machines]
        for name in block.machines + (others if "each other machine" in block.commands else []):
            machine = site.machines[name]
            for file in ("docker-compose.yml", ".env"):
                if name not in ("db1", "db9") and not (machine.folder / file).exists():
                    shutil.copy(site.machines["db1"].folder / file, machine.folder)
            said = site.reader.check(block, machine.type(block.commands)) + machine.sh("docker logs fluxpg 2>&1", check=False).stdout
            assert OF_FLUX.findall(said) == []
            print(f"{time.strftime('%T')} {heading}: done on {name}", flush=True)


def wait_for_voters(site, count):
    def settled(machine):
        status = json.loads(machine.sh("docker exec fluxpg fluxpgctl --json status").stdout)
        return status["voters"] == status["voters_live"] == count and not any("NODES" in line for line in status.get("warnings", []))
    for machine in site.running():
        wait_until(f"{machine.name} is healthy with {count} voters", lambda: settled(machine), step=2)


def test_the_manual_word_for_word(site):
    db1, db2, db3 = site.add(1), site.add(2, behind_nat=True), site.add(3)
    site.records["db1.example.com", db1.address] = "127.0.1.1"
    site.records["db2.example.com", db2.address] = db2.inner
    follow(site, "Set up")
    wait_for_voters(site, 3)
    site.password = db1.variable("POSTGRES_PASSWORD")
    with pytest.raises(psycopg2.OperationalError, match="pg_hba"):  # a neighbour with a private address
        db1.connect(user="postgres", password=db1.variable("POSTGRES_SUPERUSER_PASSWORD"))
    wait_until("db3 is the primary", lambda: db1.ctl("switchover node-" + db3.address.replace(".", "-"))
               and db3.rows("CREATE TABLE IF NOT EXISTS written (n bigint PRIMARY KEY)") == [], step=3)
    wait_for_voters(site, 3)
    targets = site.running()
    writer = Writer(targets, "written", port=5432)
    site.callback(writer.stop)
    writer.wait_for_more()

    db3.power_off()
    del site.records["db3.example.com"]
    writer.wait_for_more()
    db4 = targets[2] = site.add(4, behind_nat=True)
    site.records["db4.example.com", db4.address] = "127.0.1.1"
    follow(site, "Replace a dead machine")
    wait_for_voters(site, 3)
    assert OF_FLUX.findall("".join(db1.ctl(verb) for verb in ("decisions", "explain", "members", "metrics", "events"))) == []

    targets += [site.add(5), site.add(6)]
    follow(site, "Grow to five")
    follow(site, "On your own servers", "tasks/update")
    wait_for_voters(site, 5)
    writer.wait_for_more()
    follow(site, "Shrink to three")
    for name in ("db5", "db6"):
        site.machines[name].power_off()
    wait_for_voters(site, 3)
    writer.wait_for_more()
    writer.stop()
    for machine in site.running():
        wait_until(f"{machine.name} has all {len(writer.acknowledged)} rows", lambda: writer.missing(machine) == [])
    site.reader.finish()


def test_manual_connects_another_machine_and_restores_everything(site):
    nodes, application = [site.add(number) for number in (1, 2, 3)], site.add(9)
    db1 = nodes[0]
    follow(site, "Set up")
    site.password = db1.variable("POSTGRES_PASSWORD")
    follow(site, "Connect an application", own={"192.0.2.50": application.address, "HOSTS=": f"PASSWORD={site.password}; HOSTS="})
    application.type(f"PGPASSWORD={site.password} pgbench -h {db1.address} -p 5433 -U app -nf - -c 50 -t 1 appdb <<< 'SELECT pg_sleep(1)'")

    (site.folder / "backups").mkdir()
    os.chown(site.folder / "backups", POSTGRES, POSTGRES)
    for machine in nodes:  # a shared folder, as the page on backups describes it
        machine.type(f"""sed -i 's#"etcd:/var/lib/etcd"#&, "{site.folder}/backups:/backups"#' docker-compose.yml
                         printf '%s\\n' BACKUP_TYPE=posix BACKUP_PATH=/backups >> .env""")
    follow(site, "On your own servers", "tasks/update")
    db1.type(f"psql postgresql://app:{site.password}@127.0.0.1:6432/appdb -c 'CREATE TABLE kept AS SELECT 7'")
    wait_until("a primary makes a backup", lambda: any(each.sh("docker exec fluxpg fluxpgctl backup now", check=False).returncode == 0
                                                       for each in nodes), step=5)
    for machine in nodes:
        machine.type("docker-compose kill; docker-compose down --volumes")
    follow(site, "On your own servers", "tasks/restore-everything")
    assert [machine.rows("TABLE kept") for machine in nodes] == [[(7,)]] * 3
    *_, new_files = blocks("tasks/restore-everything", "On your own servers", {"OLD-URL": "s3://k:s@s3.example.com/b"})
    application.type(new_files.commands)
    assert [application.variable(name) for name in ("APP_NAME", "RESTORE", "BACKUP_CIPHER_PASS")] == ["shop", "latest", "OLD-PASSPHRASE"]
    site.reader.finish()


def test_closed_ports_are_named(site):
    def wait_for(*parts):
        wait_until(f"db1 says {parts}", lambda: all(part in db1.ctl("--json status") for part in parts), step=3)

    db1, db2, db3 = site.add(1), site.add(2), site.add(3, behind_nat=True)
    site.router.sh("iptables -A FORWARD -p tcp --dport 2380 -j DROP; iptables -I FORWARD -o db3 -p tcp --dport 7946 -j DROP")
    db1.type(blocks(PAGE, "Set up")[0].commands)
    for machine in (db1, db2, db3):
        machine.type(f"test -e .env || cp -a {db1.folder}/. .; docker-compose up -d")
    wait_for(f"db3.example.com ({db3.address}) does not answer on port 7946")
    wait_until("db3 names its port", lambda: "no entry leads to its port 7946" in db3.ctl("--json status"))
    site.router.sh("iptables -D FORWARD 1")
    wait_for(f"({db2.address}:2380) cannot be reached")
    site.router.sh("iptables -R FORWARD 1 -o db2 -p tcp --dport 5432 -j REJECT")
    wait_for(f"({db2.address}:5432) cannot be reached")
    site.router.sh("iptables -F FORWARD")
    wait_for_voters(site, 3)


def test_a_name_gets_a_new_address(site):
    db1, _, db3 = site.add(1), site.add(2), site.add(3, behind_nat=True)
    follow(site, "Set up")
    site.router.sh(f"iptables -t nat -F; iptables -t raw -A PREROUTING -d {db3.address} -j DROP")
    db3.publish(f"{site.subnet}.33")
    wait_until("db1 knows the new address", lambda: f"{db3.address}:7946" in db1.ctl("--json status"))
    wait_for_voters(site, 3)
    assert "no decision" in db1.ctl("decisions")


def test_one_name_and_wrong_lists(make_cluster):
    def start(*aliases, **env):
        node = cluster.add(env=env, args=[f"--dns={cluster.subnet}.9", *(f"--network-alias={alias}" for alias in aliases)])
        node.start()
        return node

    def says(node, part):
        wait_until(f"{node} says {part}", lambda: part in node.ctl("--json", "status").stdout, step=2)
        assert OF_FLUX.findall(node.ctl("status").stdout + node.log()) == []

    cluster = make_cluster(0, env={"NODES": "db", "ADVERTISE_ADDRESS": None, "FLUX_API_URL": None}, settings={"patroni": {"manage": False}})
    run("docker", "rm", "-f", f"{cluster.name}-2")  # the mock
    first = start("db", "first")
    says(first, "3 nodes, but NODES leads to 1")
    start("db")
    third = start("db", CLUSTER_SECRET="0f3a9c71d2b84e65")
    says(first, f"db ({third.address}) has another")
    third.replace(env={"CLUSTER_SECRET": None})
    wait_until("the cluster is healthy", lambda: first.exec("fluxpgctl", "status"))
    wait_until("--app uses NODES", lambda: first.exec("fluxpgctl", "--app", "shop", "status"))

    says(start(), f"This node ({cluster.subnet}.14) does not find itself in NODES (db)")
    third.replace(env={"NODES": f"first; {first.address}  gone.invalid, six"}, args=["--add-host=six:2001:db8::1"])
    says(third, f"NODES names the node {first.address} twice")
    says(third, "gone.invalid in NODES does not resolve")
    says(third, "six in NODES has only an IPv6 address")
    wait_until("the node without an entry is still a voter", lambda: third.status()["voters_live"] == 3)

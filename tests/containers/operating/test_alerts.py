"""The journal, and the alerts that a receiver on this machine gets."""
import http.server
import json
import threading
import time

import pytest

from cluster import QUICK
from stores import configure, folder_store
from waiting import run, wait_until

TOKEN = "token-of-the-webhook"
JOURNAL = "etcd/fluxpg/events.jsonl"


class Hook(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        body = self.rfile.read(int(self.headers["Content-Length"])).decode()
        answer = self.server.answers.pop(0) if self.server.answers else 204
        print(time.strftime("%T"), answer, body, flush=True)
        if answer == "hang":
            self.rfile.read(1)
            return
        if answer == 204:
            self.server.taken.append(json.loads(body))
        self.send_response(answer)
        self.send_header("Retry-After", "2")
        self.end_headers()

    def log_message(self, *_):
        pass


class Receiver(http.server.ThreadingHTTPServer):
    def __init__(self, address):
        super().__init__((address, 0), Hook)
        self.taken, self.answers = [], []

    def kinds(self):
        return [message["kind"] for message in self.taken]

    def wait_for(self, kind):
        return wait_until(f"an alert says {kind}", lambda: next((one for one in self.taken if one["kind"] == kind), None), timeout=150)


@pytest.fixture
def alerting(make_cluster, request):
    """Makes a healthy cluster and its receiver."""
    def make(after, own_hosts=False):
        cluster = make_cluster(start=False)
        if own_hosts:
            run("docker", "rm", "-f", f"{cluster.name}-2")  # the mock
            addresses = ",".join(node.address for node in cluster.nodes)
            configure(cluster, {"NODES": addresses, "ADVERTISE_ADDRESS": None, "FLUX_API_URL": None})
        receiver = Receiver(cluster.gateway)
        threading.Thread(target=receiver.serve_forever, daemon=True).start()
        request.addfinalizer(receiver.server_close)
        request.addfinalizer(receiver.shutdown)
        for node in cluster.nodes:
            node.env.update(ALERT_WEBHOOK=f"http://{cluster.gateway}:{receiver.server_port}/{TOKEN}", ALERT_AFTER=after)
        cluster.start()
        cluster.wait_healthy()
        wait_until("a slow start has had its all-clear", lambda: receiver.kinds()[-1:] in ([], ["resolved"], ["majority_back"]))
        receiver.taken.clear()
        return cluster, receiver
    return make


def events(node, kind):
    return [event for event in node.ctl_json("events", "--since", "1h")["events"] if event["kind"] == kind]


def block(node, others, action="-A"):
    process = run("docker", "inspect", "-f", "{{.State.Pid}}", node.container).stdout.strip()
    for chain, side in (("INPUT", "-s"), ("OUTPUT", "-d")):
        run("nsenter", "-t", process, "-n", "iptables", action, chain, side, ",".join(other.address for other in others), "-j", "DROP")


@pytest.mark.claim("a hanging primary, own hosts and alerts")
def test_sick_primary_on_own_hosts_is_replaced_and_reported(alerting):
    cluster, receiver = alerting("40s", own_hosts=True)
    writer = cluster.writer()
    old, others = cluster.wait_streaming(), cluster.standbys()
    old.exec("sh", "-c", "kill -STOP $(psql -U postgres -Atc 'SELECT pid FROM pg_stat_replication')")
    cluster.primary(others)
    wait_until("a standby names the cause", lambda: any("The primary is sick" in node.log() for node in others))
    wait_until("an alert names the old primary",
               lambda: any(one["kind"] == "failover" and one["details"]["from"] == old.name for one in receiver.taken))
    writer.wait_for_more()
    assert writer.missing(cluster.primary(others)) == []


def test_failover_loss_and_return_are_one_message_each(alerting):
    cluster, receiver = alerting("40s")
    old = cluster.primary()
    reader = ["--env=APP_NAME=shop", "--env=CLUSTER_READER_KEY=" + old.ctl("reader-key").stdout.strip()]
    watch = cluster.run_beside(3, "fluxpgctl", "--connect", old.address, "watch", args=reader)
    wait_until("it watches", lambda: "as seen by" in run("docker", "logs", watch).stdout)
    old.kill()
    details = receiver.wait_for("failover")["details"]
    new, (standby,) = cluster.primary(), cluster.standbys()
    assert (details["from"], details["to"]) == (old.name, new.name)

    standby.kill()
    receiver.wait_for("majority_lost")
    new.exec("supervisorctl", "restart", "updater")
    (failover,) = wait_until("the journal is read again", lambda: events(new, "failover"))
    assert failover["details"]["seconds"] > 0
    outside = ["docker", "exec", watch, "fluxpgctl", "--connect", new.address]
    wait_until("the missing journals are named", lambda: old.name in run(*outside, "events").stderr, timeout=60)
    alone = run(*outside, "events")
    assert "without a majority" in alone.stdout and old.name in alone.stderr
    assert run(*outside, "alert", "test", check=False).returncode == 64

    with open(old.folder / JOURNAL, "ab") as journal:
        journal.write(b'\xff\0{"at_ms":')
    cluster.start(old, standby)
    receiver.wait_for("majority_back")
    cluster.wait_healthy()
    watched = run("docker", "logs", watch).stdout
    print(old.ctl("events").stdout, watched, alone.stderr, sep="\n")
    assert watched.count(f"replaced {old.name}") == 1
    assert len([event for event in events(old, "failover") if event["details"]["from"] == old.name]) == 1
    assert "events.jsonl is damaged" in old.log()
    # The standby may win the election after the loss.
    assert receiver.kinds()[:2] == ["failover", "majority_lost"]
    assert [receiver.kinds().count(kind) for kind in ("failover", "majority_lost", "majority_back")] == [len(events(new, "failover")), 1, 1]


def test_partition_with_a_bad_webhook_is_told_once_per_side(alerting):
    cluster, receiver = alerting("25s")
    assert cluster.nodes[0].ctl("switchover").returncode == 0
    alone = cluster.wait_healthy()
    others = cluster.standbys()
    receiver.answers = [429, "hang"]
    block(alone, others)
    for kind in ("failover", "degraded", "majority_lost"):
        receiver.wait_for(kind)
    block(alone, others, "-D")
    receiver.wait_for("majority_back")
    cluster.wait_healthy()
    print(alone.ctl("events").stdout)
    assert sorted(kind for kind in receiver.kinds() if kind != "resolved") == ["degraded", "failover", "majority_back", "majority_lost"]
    assert [len(events(alone, kind)) for kind in ("switchover", "failover")] == [1, 1]

    receiver.answers = [404]
    refused = alone.ctl("alert", "test")
    assert refused.returncode == 1 and "HTTP status 404" in refused.stderr
    assert "HTTP status 404" in str(alone.status()["warnings"])
    assert alone.ctl("--connect", others[0].address, "alert", "test").returncode == 0
    assert receiver.kinds().count("test") == 1
    for node in cluster.nodes:
        assert TOKEN not in node.log() + node.exec("grep", "-rs", TOKEN, "/var/log", check=False).stdout


def test_backup_and_removal_are_noted_although_a_journal_hangs(make_cluster):
    cluster = make_cluster(start=False, settings=QUICK)
    folder_store(cluster)
    cluster.start()
    cluster.wait_healthy()
    stuck, gone = cluster.standbys()
    (backup,) = wait_until("the first backup is noted", lambda: events(stuck, "backup"))
    assert backup["details"]["bytes"] > 0
    # To open a pipe that has no reader takes for ever, like a write to a disk that hangs.
    wait_until("the journal's next write hangs", lambda: run("mkfifo", stuck.folder / (JOURNAL + ".new")))
    gone.kill()
    cluster.list(cluster.running(), instances=3)
    (removal,) = wait_until("the removal is noted", lambda: [one for one in events(stuck, "removal") if len(one["seen_by"]) == 2])
    print(stuck.ctl("events").stdout)
    assert {(vote["name"], vote["vote"]) for vote in removal["details"]["votes"]} == {(node.name, "dead") for node in cluster.running()}
    assert "removal" not in (stuck.folder / JOURNAL).read_text()

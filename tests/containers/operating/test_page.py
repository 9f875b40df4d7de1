"""`fluxpgctl ui` from the image, in Chromium. The screenshots are in build/screenshots."""
import json
import re
import socketserver
import threading
import time
import urllib.error

import pytest

from browser import chromium, process_of
from cluster import LABEL, QUICK, http
from upgrade.upgrading import RAISED, Gates, replace_all, wait_upgraded
from waiting import run, wait_until

MARKUP = "<img src=x onerror=alert(1)></script><b id=injected>&amp; `<i id=injected>`"


@pytest.fixture
def page():
    with chromium() as opened:
        yield opened


def serve(cluster, option, *arguments):
    """Starts the command as the manual does, and returns the address of the page."""
    name = cluster.name + "-ui"
    run("docker", "create", f"--name={name}", f"--label={LABEL}={cluster.name}", "--no-healthcheck", "-p", "127.0.0.1::8432", option,
        f"--env=FLUX_API_URL={cluster.api}", cluster.image, "fluxpgctl", *arguments, "ui", "--listen", "0.0.0.0:8432")
    run("docker", "network", "connect", f"--ip={cluster.subnet}.9", cluster.name, name)
    run("docker", "start", name)
    url = "http://" + run("docker", "port", name, 8432).stdout.strip()
    wait_until("the page is served", lambda: http(url), timeout=60)
    return url


def cut(node, others, how="-A"):
    addresses = ",".join(other.address for other in others)
    run("nsenter", "-t", process_of(node), "-n", "sh", "-c",
        f"iptables {how} INPUT -s {addresses} -j DROP && iptables {how} OUTPUT -d {addresses} -j DROP")


def calls_dead(node):
    return lambda status: any(row["name"] == node.name and row["gossip"] == "dead" for row in status["members"])


def test_page_follows_failover_partition_and_removal(make_cluster, page):
    cluster = make_cluster(settings={**QUICK, "rules": {**QUICK["rules"], "dead_for_listed": "600s"}})
    first = cluster.wait_healthy()
    others = cluster.standbys()
    key = first.ctl("reader-key").stdout.strip()
    page.open(serve(cluster, f"--env=CLUSTER_READER_KEY={key}", "--app", "shop", "--connect", first.address))
    page.wait_for("#freshness", "Live from 3 of 3")
    page.wait_for("#answers strong", "Yes 1 No backup Nothing")
    wait_until("all links have a round trip", lambda: page.text("#graph .label").count("ms") == 3)
    page.screenshots("healthy")
    others[0].exec("fluxpgctl", "backup", "now")
    page.wait_for("#answers", "It is a dump on the nodes")

    delays = {"death": page.delay(threading.Thread(target=first.kill).start, others, calls_dead(first), "h1", f"{first.name} is down")}
    second = cluster.primary()
    page.wait_for("#writes", f"Yes{second.name} is the primary")
    page.wait_for("#decisions .voices", f"{second.name} promised")
    page.wait_for("#graph .card.down", first.name)
    page.screenshots("killed-primary")

    delays["return"] = page.delay(threading.Thread(target=first.start).start, others, lambda status: not calls_dead(first)(status),
                                  "#graph .card:not(.down)", first.name)
    alone = cluster.wait_healthy()
    rest = cluster.standbys()
    page.wait_for("h1", "Healthy")
    delays["partition"] = page.delay(lambda: cut(alone, rest), rest, calls_dead(alone), "h1", "split 2 | 1")
    page.wait_for("#writes", f"Yes, on one side{cluster.primary(rest).name}")
    page.wait_for("#graph .band", "Majority · 2 of 3 voters · writes No majority · 1 of 3 voters · no writes")
    page.wait_for("#timeline", f"{alone.name}: cut off")
    wait_until("both failovers have their parts", lambda: len(page.texts("#decisions .parts")) >= 2, timeout=60)
    page.screenshots("partition")
    print("seconds from the daemon to the page:", {what: round(seconds, 2) for what, seconds in delays.items()})

    alone.kill()
    cluster.list(rest, instances=3)
    page.wait_for("#decisions h3", "removal")
    for voter in rest:
        page.wait_for("#decisions .voices", f"{voter.name} dead")
    page.screenshots("removal")
    listed = len(page.texts("#events li"))
    for button in ("#events .more", "#ranges :last-child"):
        page.driver.find_element("css selector", button).click()
    assert len(page.texts("#events li")) > listed and page.text("#ranges [aria-pressed=true]") == "90 d"

    rest[0].kill()
    page.wait_for("h1", "Majority lost")
    page.screenshots("majority-lost")
    rest[1].kill()
    page.wait_for("h1", "Old data")
    assert page.text("#writes strong") == "Unknown"
    page.screenshots("old")
    assert page.errors() == []


class MarkupDaemon(socketserver.StreamRequestHandler):
    """A status socket with markup in every text."""

    def handle(self):
        row = {"node_id": "1", "name": MARKUP, "address": "", "gossip": "alive", "postgres": "primary", "note": MARKUP, "version": MARKUP,
               "etcd": {"role": "voter"}}
        status = {"app": MARKUP, "self": "1", "cluster_id": "1", "health": "degraded", "evictions": "enforce", "voters": 1,
                  "voters_live": 1, "failures_survivable": 0, "problems": [MARKUP], "backups": MARKUP, "members": [row], "doing": [],
                  "conditions": [{"code": MARKUP, "severity": "error", "text": text} for text in (MARKUP, "x" * 400)]}
        now = int(time.time() * 1000)
        event = {"at_ms": now - 9000, "kind": "failover", "level": MARKUP, "node": MARKUP, "text": MARKUP, "key": "1",
                 "details": {"promised_by": [MARKUP], "votes": [{"name": MARKUP, "vote": MARKUP}]}}
        lines = {"status": [status], "matrix": [], "events": [{"node": MARKUP, "revision": "1", "now_ms": now}, event]}
        body = "\n".join(map(json.dumps, lines[json.loads(self.rfile.readline())["verb"]]))
        self.wfile.write(json.dumps({"exit": 0, "body": body}).encode() + b"\n")


@pytest.fixture
def served(make_cluster, request):
    """A cluster without nodes, and the address of a page that shows MarkupDaemon."""
    cluster = make_cluster(0)
    daemon = socketserver.UnixStreamServer(str(cluster.folder / "status.sock"), MarkupDaemon)
    threading.Thread(target=daemon.serve_forever, daemon=True).start()
    request.addfinalizer(daemon.shutdown)
    return cluster, serve(cluster, f"--volume={cluster.folder}:/run/fluxpg")


def test_page_loads_again_after_a_lost_file(served, page):
    for file in ("main.js", "layout.js", "page.css"):
        with page.without(file):
            page.driver.get(f"{served[1]}/?{file}")  # the same address again would count as a reload
        page.wait_whole()
        assert page.driver.execute_script("return performance.getEntriesByType('navigation')[0].type") == "reload", file


@pytest.mark.claim("the page")
def test_page_keeps_text_as_text_and_refuses_strangers(served, page):
    cluster, url = served
    page.open(url)
    for part in ("app", "backup", "notes", "graph", "nodes", "timeline", "decisions", "events"):
        page.wait_for("#" + part, MARKUP.split("`")[0])
    assert page.texts("#injected, main img") == []
    page.screenshots("markup")
    assert page.errors() == []

    with pytest.raises(urllib.error.HTTPError, match="403"):
        http(url + "/state.json", headers={"Host": "example.com"})
    with pytest.raises(urllib.error.HTTPError, match="405"):
        http(url, "POST")
    for arguments, code, words in ((["ui"], 64, "in use"), (["ui", "--listen", "x"], 64, "--listen needs"),
                                   (["--socket", "/none", "ui", "--listen", "0"], 3, "fluxpgd cannot")):
        refused = run("docker", "exec", cluster.name + "-ui", "fluxpgctl", *arguments, check=False, timeout=60)
        assert refused.returncode == code and re.fullmatch(f".*{words}.*\n", refused.stderr), refused

    run("docker", "stop", cluster.name + "-ui")
    assert run("docker", "wait", cluster.name + "-ui").stdout == "0\n"
    page.wait_for("#outage", "fluxpgctl ui does not answer")
    assert page.text("#writes strong") == "Unknown"


def test_page_shows_an_upgrade(make_cluster, both_majors, page):
    cluster = make_cluster(image=both_majors)
    first = cluster.wait_healthy()
    key = first.ctl("reader-key").stdout.strip()
    gates = Gates(cluster)
    gates.close("build")
    replace_all(cluster, env=RAISED)
    primary = gates.reached("build")  # first, because the command ends if no daemon answers at its start
    page.open(serve(cluster, f"--env=CLUSTER_READER_KEY={key}", "--app", "shop", "--connect", first.address))
    page.wait_for("body", f"{primary.name} converts a copy of the data (step 3 of 5)")
    page.wait_for("#writes", "Paused")
    page.wait_for("#action", "Stop no node")
    page.screenshots("upgrade")
    gates.open("build")
    wait_upgraded(cluster)
    page.wait_for("h1", "Healthy")

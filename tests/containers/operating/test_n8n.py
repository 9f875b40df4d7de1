"""n8n from npm, with the variables of the manual, through three switchovers."""
import json
import os
import shutil
import socket
import subprocess
import threading
import time

import pytest

from applications import APP, APP_VARIABLES, make_table
from cluster import ROOT, http
from manual.reader import variables
from waiting import NOT_YET, run, wait_until

pytestmark = pytest.mark.weekly
FOLDER = ROOT / "build/n8n"
PROGRAM = FOLDER / "node_modules/n8n/bin/n8n"
DEFAULT_PING_TIMEOUT = 5  # seconds
# Without these, n8n calls its makers.
QUIET = dict.fromkeys(["N8N_DIAGNOSTICS_ENABLED", "N8N_VERSION_NOTIFICATIONS_ENABLED", "N8N_TEMPLATES_ENABLED",
                       "N8N_LICENSE_AUTO_RENEW_ENABLED", "N8N_COMMUNITY_PACKAGES_ENABLED", "N8N_VERIFIED_PACKAGES_ENABLED",
                       "N8N_DYNAMIC_BANNERS_ENABLED", "N8N_VERSION_NOTIFICATIONS_WHATS_NEW_ENABLED",
                       "N8N_PERSONALIZATION_ENABLED"], "false")
# It answers only after its execution has been saved.
WORKFLOW = {"id": "order", "name": "order", "active": False, "connections": {}, "settings": {},
            "nodes": [{"id": "1", "name": "Webhook", "type": "n8n-nodes-base.webhook", "typeVersion": 2, "position": [0, 0],
                       "webhookId": "order", "parameters": {"path": "order", "responseMode": "lastNode"}}]}


def path_with_recent_node():
    """n8n needs Node.js 24, which Debian 13 lacks."""
    path = f"{FOLDER}/node/bin:{os.environ['PATH']}"
    if int(run("node", "-p", "parseInt(process.versions.node)", env={"PATH": path}).stdout) < 24:
        assert shutil.which("micromamba"), "this test needs Node.js 24 on the PATH, or micromamba to get it from conda-forge"
        run("micromamba", "create", "-qy", "-p", FOLDER / "node", "-c", "conda-forge", "nodejs=24", timeout=900)
    return path


def free_port():
    with socket.create_server(("127.0.0.1", 0)) as server:
        return str(server.getsockname()[1])


def test_n8n_answers_every_webhook_through_switchovers(make_cluster, tmp_path):
    path = path_with_recent_node()
    if not PROGRAM.exists():
        run("npm", "install", "--no-audit", "--no-fund", "--ignore-scripts", "--prefix", FOLDER, "n8n@2.41.0", timeout=3000,
            env={**os.environ, "PATH": path})
    cluster = make_cluster(env=APP_VARIABLES)
    make_table(cluster)
    own = {"HOST=pg": f"HOST={cluster.nodes[0].address}", "=PASSWORD": "=" + APP_VARIABLES["POSTGRES_PASSWORD"]}
    port = free_port()
    environment = {"PATH": path, "HOME": str(tmp_path), **variables("tasks/connect", "n8n", own), **QUIET,
                   "N8N_LISTEN_ADDRESS": "127.0.0.1", "N8N_PORT": port, "N8N_RUNNERS_BROKER_PORT": free_port(),
                   "N8N_DISABLED_MODULES": "mcp-registry"}
    (tmp_path / "workflow.json").write_text(json.dumps(WORKFLOW))
    run(PROGRAM, "import:workflow", f"--input={tmp_path}/workflow.json", env=environment, timeout=900)
    run(PROGRAM, "publish:workflow", "--id=order", env=environment, timeout=900)

    answered, waits, errors, stopped = [], [], [], threading.Event()

    def call():
        return json.loads(http(f"http://127.0.0.1:{port}/webhook/order?n={len(answered)}"))["query"]["n"] == str(len(answered))

    def keep_calling():
        while not stopped.wait(0.2):
            began = time.monotonic()
            try:
                answered.append(call())
                waits.append(time.monotonic() - began)
            except (*NOT_YET, ValueError, KeyError) as error:
                errors.append(error)

    caller = threading.Thread(target=keep_calling, daemon=True)
    with subprocess.Popen([PROGRAM, "start"], env=environment) as n8n:
        try:
            wait_until("n8n answers", lambda: "query" in http(f"http://127.0.0.1:{port}/webhook/order"), timeout=600)
            caller.start()
            for _ in range(3):
                old = cluster.wait_healthy()
                # The switchover waits for this transaction, so the pause outlasts n8n's default limit for its pings.
                with cluster.nodes[0].connect(port=6432, **APP) as session:
                    session.sql("BEGIN; INSERT INTO t VALUES (1)")
                    cluster.nodes[0].exec("fluxpgctl", "switchover")
                assert cluster.primary() is not old
                goal = len(answered) + 20
                wait_until("more webhooks are answered", lambda: len(answered) >= goal or errors)
            stopped.set()
            caller.join()
        finally:
            stopped.set()
            n8n.kill()
    print(f"{len(answered)} webhooks were answered, the slowest after {max(waits):.1f} s")
    assert errors == [] and all(answered)
    assert max(waits) > DEFAULT_PING_TIMEOUT, "no pause was long enough to test DB_PING_TIMEOUT_MS"
    assert cluster.primary().sql("SELECT count(*) FROM execution_entity", dbname="appdb") >= len(answered)

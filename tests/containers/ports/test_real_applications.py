"""Programs that we did not write, unchanged: two copies of each, with port 6432 as their only address, before and after a failover."""
import contextlib
import functools
import itertools
import json
import re
import subprocess
import urllib.parse

import pytest

from applications import (APP, APP_VARIABLES, MEDIAWIKI, MEDIAWIKI_CONFIGURES, REDMINE, REDMINE_DATA, REDMINE_STARTS, build_image,
                          install_mediawiki, make_table, mediawiki_options, url_of)
from cluster import ROOT, http
from sources import source_beside
from stores import wait_for_status
from waiting import run, wait_until

QUEUE = ROOT / "build/job-queue"
MEDIAWIKI_STARTS = f"{MEDIAWIKI_CONFIGURES}\nexec php -S 0.0.0.0:80 -t /var/lib/mediawiki"


@pytest.fixture
def cluster(make_cluster):
    made = make_cluster(env=APP_VARIABLES)
    make_table(made)
    return made


def image_with(name, line):
    """It has only the packages of our image, so Docker's cache keeps it when our code changes."""
    packages = run("docker", "build", "-q", "-f", "docker/Dockerfile", "--target=runtime", ".", cwd=ROOT, timeout=1800).stdout.strip()
    run("docker", "tag", packages, "fluxpg-test:runtime")
    return build_image(f"fluxpg-test:{name}", "fluxpg-test:runtime", line)


def fail_over(cluster):
    cluster.primary().kill()
    return cluster.primary()


def test_job_queue_wakes_up(cluster, tmp_path):
    """Graphile Worker looks for jobs only once an hour here, so each one that runs was announced by NOTIFY."""
    def wait_for_listeners(primary, count):
        wait_until("the copies listen", lambda: primary.sql("SELECT count(*) FROM pg_stat_activity WHERE query ~ '^LISTEN'") == count)

    def job_runs(primary):
        wait_for_listeners(primary, 2)
        number = next(numbers)
        nodes[0].sql("SELECT graphile_worker.add_job('note', %s::json)", [json.dumps({"n": number})], port=6432, **APP)
        wait_until("the job has run", lambda: primary.sql("SELECT count(*) = 1 FROM t WHERE n = %s", [number], **APP), timeout=30)

    if not (QUEUE / "node_modules/graphile-worker").exists():
        run("npm", "install", "--no-audit", "--no-fund", "--prefix", QUEUE, "graphile-worker@0.16.6", "pg@8.16.3", timeout=600)
    (tmp_path / "tasks").mkdir()
    (tmp_path / "tasks/note.js").write_text("module.exports = (job, { query }) => query('INSERT INTO t VALUES ($1)', [job.n])\n")
    nodes, numbers = cluster.standbys(), itertools.count()
    with contextlib.ExitStack() as at_end:
        for started, node in enumerate(nodes):
            wait_for_listeners(cluster.primary(), started)  # two new copies would both create their schema, on any PostgreSQL
            copy = subprocess.Popen(["node", QUEUE / "node_modules/graphile-worker/dist/cli.js", "--poll-interval=3600000",
                                     "--connection", url_of(node) + "&uselibpqcompat=true"], cwd=tmp_path)
            at_end.callback(copy.wait)
            at_end.callback(copy.kill)
        job_runs(cluster.primary())
        job_runs(fail_over(cluster))


def ask_redmine(cluster, copy, path, body=None):
    return json.loads(http(f"http://{cluster.subnet}.{copy}{path}", "POST" if body else "GET", body,
                           {"Authorization": "Basic YWRtaW46YWRtaW4="}))  # admin:admin


def test_redmine_installs_migrates_and_saves(cluster):
    ask = functools.partial(ask_redmine, cluster)

    def saves(subject):
        for copy, other in ((5, 6), (6, 5)):
            made = ask(copy, "/issues.json", {"issue": {"project_id": "shop", "subject": subject}})["issue"]["id"]
            assert ask(other, f"/issues/{made}.json")["issue"]["subject"] == subject

    redmine = image_with("redmine", REDMINE)
    copies = [cluster.run_beside(5 + number, "sh", "-ec", REDMINE_STARTS, image=redmine, args=[f"--env=DATABASE_URL={url_of(node)}"])
              for number, node in enumerate(cluster.standbys())]
    for copy in (5, 6):
        wait_until("Redmine answers", lambda: http(f"http://{cluster.subnet}.{copy}/login"), step=3, timeout=600)
    in_redmine = ("docker", "exec", "--env=RAILS_ENV=production", "--workdir=/usr/share/redmine", copies[0])
    run(*in_redmine, "bin/rails", "runner", REDMINE_DATA, timeout=300)
    ask(5, "/projects.json", {"project": {"name": "Shop", "identifier": "shop"}})
    saves("before")
    run(*in_redmine, "bin/rake", "db:rollback", "db:migrate", timeout=300)  # while both copies use their pools
    fail_over(cluster)
    saves("after")


def test_running_redmine_moves_in_as_an_ordinary_role(make_cluster, image):
    def start(copy, url):
        container = cluster.run_beside(copy, "sh", "-ec", REDMINE_STARTS, image=redmine, args=[f"--env=DATABASE_URL={url}"])
        wait_until("Redmine answers", lambda: http(f"http://{cluster.subnet}.{copy}/login"), step=3, timeout=600)
        return container

    def save(copy):
        return ask(copy, "/issues.json", {"issue": {"project_id": "shop", "subject": "Größe", "description": "a\\\n*b*"}})["issue"]["id"]

    def pages(copy):
        """Without the host, the token of each request, and times such as `1 minute ago`."""
        paths = ("/projects", "/projects/shop", "/issues", "/issues/1", "/issues/20", "/issues.json", "/search?q=e", "/activity")
        texts = (run("curl", "-fsS", "--noproxy", "*", "-HHost:shop", f"http://{cluster.subnet}.{copy}{path}").stdout for path in paths)
        return [re.sub(r'[\w-]{86}|-[0-9a-f]{8}"|>[^<>]*minutes?<', "", text) for text in texts]

    cluster = make_cluster(1, start=False, env={**APP_VARIABLES, "IMPORT_FOLLOW": "on"})
    (node,), ask = cluster.nodes, functools.partial(ask_redmine, cluster)
    redmine = image_with("redmine", REDMINE)
    with source_beside(cluster, 0, "-c wal_level=logical") as source:
        source.sql("CREATE ROLE redmine LOGIN REPLICATION PASSWORD 'redmine'", database="postgres")
        source.sql("CREATE DATABASE redmine OWNER redmine", database="postgres")
        url = node.env["IMPORT_FROM"] = f"postgresql://redmine:redmine@{source.host}:{source.port}/redmine"
        run("docker", "exec", "--env=RAILS_ENV=production", "--workdir=/usr/share/redmine", start(5, url), "bin/rails", "runner",
            REDMINE_DATA, timeout=300)
        ask(5, "/projects.json", {"project": {"name": "Shop", "identifier": "shop"}})
        save(5)
        said = run("docker", "run", "--rm", f"--network={cluster.name}", image, "fluxpgctl", "import", "check", url).stdout
        print(said)
        for table in source.connect("redmine").rows("SELECT oid::regclass FROM pg_class WHERE relnamespace = 2200 AND relkind = 'r' "
                                                    "AND oid NOT IN (SELECT indrelid FROM pg_index WHERE indisprimary)"):
            assert "REPLICA IDENTITY FULL" in said
            source.sql("ALTER TABLE %s REPLICA IDENTITY FULL" % table, database="redmine")
        node.start()
        wait_until("it follows", lambda: save(5) >= 20 and "MB behind" in node.ctl("status").stdout, step=0.5)
        wait_for_status(node, "MB behind")
        last, before = save(5), pages(5)
        assert "other clients are connected: redmine" in node.ctl("import", "finish").stderr
        print(node.exec("fluxpgctl", "import", "finish", "--end-clients").stdout)
        start(6, url_of(node))
        assert pages(6) == before and "Größe" in before[2]
        assert save(6) == last + 1


def test_mediawiki_saves_a_page(cluster, tmp_path):
    def api(copy, **values):
        data = urllib.parse.urlencode({"format": "json", "formatversion": 2, **values})
        return json.loads(run("curl", "-fsS", "--noproxy", "*", "-d", data, f"http://{cluster.subnet}.{copy}/api.php").stdout)

    def saves(text):
        for copy, other in ((5, 6), (6, 5)):
            assert api(copy, action="edit", title=f"Page {copy}", text=text, token="+\\")["edit"]["result"] == "Success"
            assert api(other, action="parse", page=f"Page {copy}", prop="wikitext")["parse"]["wikitext"] == text

    mediawiki = image_with("mediawiki", MEDIAWIKI)
    nodes = cluster.standbys()
    install_mediawiki(mediawiki, nodes[0], tmp_path)
    for number, node in enumerate(nodes):
        cluster.run_beside(5 + number, "sh", "-ec", MEDIAWIKI_STARTS, image=mediawiki, args=mediawiki_options(node, tmp_path))
        wait_until("MediaWiki answers", lambda: api(5 + number, action="query", meta="siteinfo")["query"])
    saves("before")
    fail_over(cluster)
    saves("after")

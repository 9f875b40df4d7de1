"""The address that `init` prints works with libpq and with Node's driver, and so does verify-full with the cluster's certificate."""
import re
import urllib.parse

import psycopg2

from applications import APP, APP_VARIABLES, make_table
from cluster import ROOT
from waiting import run

DRIVER = ROOT / "build/node-driver"
QUERY = """const client = new (require('pg').Client)(process.argv[1]);
client.connect().then(() => client.query('SELECT user')).then(result => { console.log(result.rows[0].user); client.end(); });"""
# Leads each name to one address, as the DNS of an app's network does.
NAMES = """const dns = require('dns'), lookup = dns.lookup;
dns.lookup = (name, ...rest) => lookup(process.argv[2], ...rest);"""


def test_address_works_in_both_drivers(make_cluster):
    cluster = make_cluster(2, env={**APP_VARIABLES, "FLUX_NODE_HOST_IP": "198.18.0.1"}, args=["--hostname=database"])
    make_table(cluster)
    node, = cluster.standbys()
    if not (DRIVER / "node_modules/pg").exists():
        run("npm", "install", "--no-audit", "--no-fund", "--prefix", DRIVER, "pg@8.16.3", timeout=600)
    authority = cluster.folder / "ca.crt"
    authority.write_text(node.ctl("ca").stdout)
    printed = re.search(r"postgresql://\S+", node.ctl("init", "--flux").stderr)[0].replace("PASSWORD", urllib.parse.quote(APP["password"]))

    verified = f"?sslmode=verify-full&sslrootcert={authority}"
    urls = [printed, *(printed.replace("@pg:6432", f"@{name}:{port}") + verified
                       for name in ("pg", "database", "fluxdatabase_shop", "localhost") for port in (6432, 5433))]
    for url in urls:
        psycopg2.connect(url, hostaddr=node.address).close()
        assert run("node", "-e", NAMES + QUERY, url, node.address, cwd=DRIVER).stdout == "app\n", url
    assert "altnames" in run("node", "-e", NAMES + QUERY, urls[1].replace("@pg:", "@other:"), node.address, cwd=DRIVER, check=False).stderr

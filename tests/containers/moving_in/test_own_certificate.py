"""Clients get the user's certificate, and nodes keep theirs."""
import pytest

from stores import configure, wait_for_status
from waiting import run, wait_until


def issue(folder, name, kind="rsa:2048"):
    """A new authority, and a pair from it for db.example. Returns the authority's file."""
    def openssl(file, subject, *more):
        run("openssl", "req", "-x509", "-nodes", "-days", "90", "-subj", subject, "-keyout", f"{file}.key", "-out", f"{file}.crt", *more,
            cwd=folder)

    openssl(name, f"/CN={name}", "-newkey", "rsa:2048")
    openssl("new", "/CN=db.example", "-newkey", *kind.split(), "-CA", f"{name}.crt", "-CAkey", f"{name}.key", "-addext",
            "subjectAltName=DNS:db.example", "-addext", "basicConstraints=CA:FALSE")
    return folder / f"{name}.crt"


def verifies(cluster, authority):
    return all(node.sql("SELECT true", host="db.example", hostaddr=node.address, port=port, sslmode="verify-full", sslrootcert=authority)
               for node in cluster.nodes for port in (5432, 5433, 5434, 6432))


def install(folder, *kinds):
    for kind in kinds:
        (folder / f"new.{kind}").rename(folder / f"server.{kind}")


def test_renewed_certificate_reaches_all_ports(make_cluster):
    cluster = make_cluster(2, start=False)
    folder = cluster.folder / "tls"
    folder.mkdir()
    first = issue(folder, "first")
    install(folder, "crt", "key")
    configure(cluster, {"POSTGRES_TLS_CERT_FILE": "/tls/server.crt", "POSTGRES_TLS_KEY_FILE": "/tls/server.key"},
              [f"--volume={folder}:/tls:ro"])
    cluster.start()
    primary = cluster.wait_healthy()
    assert verifies(cluster, first)
    second = issue(folder, "second", "ec -pkeyopt ec_paramgen_curve:P-256")
    install(folder, "key")
    wait_for_status(primary, "the key does not fit")
    assert verifies(cluster, first)
    install(folder, "crt")
    wait_until("the renewed one is shown", lambda: verifies(cluster, second))
    cluster.wait_healthy()
    assert cluster.switch_over() is cluster.wait_healthy()


@pytest.mark.parametrize("way", ["settings", "one line"])
def test_other_ways_to_name_it(make_cluster, way):
    cluster = make_cluster(2, start=False)
    authority = issue(cluster.folder, "first")
    texts = [(cluster.folder / f"new.{kind}").read_text() for kind in ("crt", "key")]
    configure(cluster, {"POSTGRES_SETTINGS": "ssl_cert_file=/tls/new.crt,ssl_key_file=/tls/new.key"} if way == "settings" else
              {"POSTGRES_TLS_CERT": texts[0].replace("\n", " "), "POSTGRES_TLS_KEY": texts[1].replace("\n", "\\n")},
              [f"--volume={cluster.folder}/new.{kind}:/tls/new.{kind}:ro" for kind in ("crt", "key")])
    cluster.start()
    primary = cluster.wait_healthy()
    assert verifies(cluster, authority)
    assert "ssl_" not in primary.ctl("status").stdout and texts[1].split()[4] not in primary.log()

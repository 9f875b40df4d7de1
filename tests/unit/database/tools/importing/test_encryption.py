"""An import does not cross the Internet unencrypted, unless its URL says so. No connection is made."""
import socket

import pytest
from psycopg2.extensions import parse_dsn

from fluxpg.importing.arguments import source_address

KNOWN = {"db.internal": "10.0.0.5", "db.example.com": "8.8.8.8"}


@pytest.fixture(autouse=True)
def own_names(monkeypatch):
    resolve = socket.getaddrinfo
    monkeypatch.setattr(socket, "getaddrinfo", lambda host, port: resolve(KNOWN.get(host, host), port, flags=socket.AI_NUMERICHOST))


@pytest.mark.parametrize("place, mode", [
    ("db.example.com/shop", "require"), ("8.8.8.8:5432/shop", "require"), ("[2001:4860::1]/shop", "require"),
    ("10.0.0.5,8.8.8.8/shop", "require"), ("unknown/shop", "require"), ("db.internal/shop?hostaddr=8.8.8.8", "require"),
    ("db.example.com/shop?sslmode=disable", "disable"), ("db.example.com/shop?sslmode=verify-ca", "verify-ca"),
    ("db.internal/shop", None), ("127.0.0.1/shop", None), ("198.18.0.1:1,198.18.0.2:2/shop", None)])
def test_public_source_needs_tls(place, mode):
    assert parse_dsn(source_address(f"postgresql://me:secret@{place}").url).get("sslmode") == mode

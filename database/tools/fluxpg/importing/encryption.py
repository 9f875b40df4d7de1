"""Demands TLS of a source in the Internet. By itself, libpq goes on without TLS if the server offers none."""
import ipaddress
import socket

import psycopg2.extensions

from .arguments import Address, address

NO_TLS = "server does not support SSL"  # libpq's words
ADVICE = "Turn on TLS in the source, or add sslmode=disable to the URL to send its password and all rows unencrypted"


def _is_public(host: str) -> bool:
    try:
        found = socket.getaddrinfo(host, None)
    except (OSError, UnicodeError):
        return True  # the name may be known when libpq asks
    return any(ipaddress.ip_address(place[0]).is_global for *_, place in found)


def source_address(text: str) -> Address:
    given = address(text)
    try:
        parameters = psycopg2.extensions.parse_dsn(given.url)
    except psycopg2.ProgrammingError:
        return given  # no connection is made with it, and the attempt says why
    hosts = parameters.get("hostaddr", parameters["host"]).split(",")
    if "sslmode" in parameters or not any(map(_is_public, hosts)):
        return given
    return given._replace(url=f"{given.url}&sslmode=require")

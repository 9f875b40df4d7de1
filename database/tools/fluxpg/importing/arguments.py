"""Reads POSTGRES_INITDB_ARGS and IMPORT_FROM."""
import getopt
import ipaddress
import re
import shlex
import socket
from typing import NamedTuple
from urllib.parse import quote, unquote

import psycopg2.extensions

from ..common.errors import Failed

SHORT = {"-E": "--encoding", "-T": "--text-search-config", "-k": "--data-checksums", "-A": "--auth"}
LOCALE = ["encoding=", "locale=", "no-locale", "lc-collate=", "lc-ctype=", "locale-provider=", "icu-locale=", "icu-rules=",
          "builtin-locale="]
OTHER = ["lc-messages=", "lc-monetary=", "lc-numeric=", "lc-time=", "text-search-config=", "data-checksums", "no-instructions"]
WITHOUT_EFFECT = ["auth=", "auth-host=", "auth-local=", "no-sync"]

# The user's own parameters come later, and win. Without these, a vanished source would hold the import for hours.
CONNECTION = ["connect_timeout=10", "keepalives_idle=30", "keepalives_interval=10", "keepalives_count=9", "application_name=fluxpg-import"]
ALLOW_EMPTY = "allow_empty"  # a parameter of ours, which libpq would refuse
ON, OFF = ("on", "true", "yes", "y", "1"), ("off", "false", "no", "n", "0")
HOST = r"(?:[\w.-]+|\[[0-9a-f:.]+\])(?::\d{1,5})?"
URL = re.compile(rf"postgres(?:ql)?://(?:(?P<user>[^:]*)(?::(?P<password>.*))?@)?(?P<place>{HOST}(?:,{HOST})*(?:/[^?]*)?)", re.IGNORECASE)


class InitdbOptions(NamedTuple):
    words: list[str]
    chosen: dict[str, str]  # by the long name, without dashes in front


class Address(NamedTuple):
    url: str  # without the password, so that it may appear in messages and in the list of processes
    password: str
    place: str  # HOST:PORT/DATABASE
    allows_empty: bool = False  # although another database of that server has tables

    def of_database(self, name: str) -> "Address":
        """Another one of the same server."""
        return self._replace(url=f"{self.url}&dbname={quote(name, safe='')}")


def initdb_options(text: str) -> InitdbOptions:
    try:
        found, rest = getopt.gnu_getopt(shlex.split(text), "E:T:kA:", LOCALE + OTHER + WITHOUT_EFFECT)
        if rest:
            raise ValueError(f"{rest[0]} is no option")
    except (ValueError, getopt.GetoptError) as error:
        reason = str(error).replace("not recognized", "is not supported")
        raise Failed(f"{reason}; it can choose the encoding, the locales and the text search") from None
    words, chosen = [], {}
    for option, value in found:
        name = SHORT.get(option, option)[2:]
        name += "=" if name + "=" in LOCALE + OTHER + WITHOUT_EFFECT else ""
        chosen[name.rstrip("=")] = value
        if name not in WITHOUT_EFFECT:
            words.append(f"--{name}{value}")
    return InitdbOptions(words, chosen)


def address(text: str) -> Address:
    """The password ends at the last @. libpq ends it at the first one, and would print its rest as an unknown host."""
    text = text.strip()
    if text[:1] in ("'", '"') and text.endswith(text[0]):
        text = text[1:-1]
    front, *query = re.split(r"\?(?=(?:\w+=[^&@]*&?|(?:user|password)=[^&]*&?)$|\w+=[^&@]*&\w+=|(?:user|password)=)", text, maxsplit=1)
    if not (found := URL.fullmatch(front)):
        raise Failed("it must look like postgresql://USER:PASSWORD@HOST:PORT/DATABASE")
    password, parameters = found["password"] or "", list(CONNECTION)
    allows_empty = False
    for parameter in filter(None, "".join(query).split("&")):
        if parameter.startswith("password="):
            password = parameter.removeprefix("password=")
        elif parameter.startswith(f"{ALLOW_EMPTY}="):
            if (value := parameter.partition("=")[2].lower()) not in ON + OFF:
                raise Failed(f"{ALLOW_EMPTY} in the URL must be on or off")
            allows_empty = value in ON
        elif not parameter.startswith("application_name="):  # ours tells our sessions from the application's
            parameters.append(parameter.replace("@", "%40"))
    user = quote(unquote(found["user"]), safe="") + "@" if found["user"] else ""
    url = f"postgresql://{user}{found['place'].replace(' ', '%20')}?{'&'.join(parameters)}"
    return Address(url, unquote(password), found["place"], allows_empty)


def _is_public(host: str) -> bool:
    try:
        found = socket.getaddrinfo(host, None)
    except (OSError, UnicodeError):
        return True  # the name may be known when libpq asks
    return any(ipaddress.ip_address(place[0]).is_global for *_, place in found)


def source_address(text: str) -> Address:
    """Demands TLS of a source in the Internet. By itself, libpq goes on without TLS if the server offers none."""
    given = address(text)
    try:
        parameters = psycopg2.extensions.parse_dsn(given.url)
    except psycopg2.ProgrammingError:
        return given  # no connection is made with it, and the attempt says why
    hosts = parameters.get("hostaddr", parameters["host"]).split(",")
    if "sslmode" in parameters or not any(map(_is_public, hosts)):
        return given
    return given._replace(url=f"{given.url}&sslmode=require")

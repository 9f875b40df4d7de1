"""fluxpg's own files in the store: JSON in the folder `fluxpg`, encrypted with the key of the backups."""
import json
import re
from pathlib import Path
from typing import Any

from . import pgbackrest
from .errors import Undecodable
from .settings import CONF


def _key(conf: str) -> dict[str, str]:
    """pgBackRest finds the key by itself only for its own files."""
    return {"PGBACKREST_CIPHER_PASS": key for key in re.findall("^repo1-cipher-pass=(.*)", Path(conf).read_text(), re.M)}


def get(name: str, conf: str = CONF) -> Any:
    """None if there is no such file."""
    content = pgbackrest.run("repo-get", "--ignore-missing", f"fluxpg/{name}", conf=conf, env=_key(conf))
    try:
        return json.loads(content) if content else None
    except ValueError:
        raise Undecodable(f"the file fluxpg/{name} in the repository is damaged") from None


def put(name: str, value: Any) -> None:
    pgbackrest.run("repo-put", f"fluxpg/{name}", content=json.dumps(value).encode(), env=_key(CONF))


def names(folder: str, conf: str = CONF) -> list[str]:
    return pgbackrest.run("repo-ls", f"fluxpg/{folder}", conf=conf).decode(errors="replace").splitlines()


def remove(name: str) -> None:
    pgbackrest.run("repo-rm", f"fluxpg/{name}")

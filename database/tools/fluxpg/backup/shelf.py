"""fluxpg's own files in the store: JSON in the folder `fluxpg`, encrypted with the key of the backups. All stanzas share them."""
import json
import re
from pathlib import Path
from typing import Any

from . import pgbackrest
from .errors import Undecodable
from .pgbackrest import Stanza
from .settings import CONF


def _key(conf: str) -> dict[str, str]:
    """pgBackRest finds the key by itself only for its own files."""
    return {"PGBACKREST_CIPHER_PASS": key for key in re.findall("^repo1-cipher-pass=(.*)", Path(conf).read_text(), re.M)}


def get(name: str, conf: str = CONF) -> Any:
    """None if there is no such file."""
    content = pgbackrest.run(Stanza(conf), "repo-get", "--ignore-missing", f"fluxpg/{name}", env=_key(conf))
    try:
        return json.loads(content) if content else None
    except ValueError:
        raise Undecodable(f"the file fluxpg/{name} in the repository is damaged") from None


def put(name: str, value: Any) -> None:
    pgbackrest.run(Stanza(CONF), "repo-put", f"fluxpg/{name}", content=json.dumps(value).encode(), env=_key(CONF))


def names(folder: str, conf: str = CONF) -> list[str]:
    return pgbackrest.run(Stanza(conf), "repo-ls", f"fluxpg/{folder}").decode(errors="replace").splitlines()


def remove(name: str) -> None:
    pgbackrest.run(Stanza(CONF), "repo-rm", f"fluxpg/{name}")

"""Whether every node has the folder of a new tablespace. A standby without it would stop.

PostgreSQL's module runs this with the folder in FLUXPG_LOCATION, and refuses the statement if it prints a sentence.
"""
import json
import os
import sys
from typing import Any
from urllib.parse import urlencode

from fluxpg.contract import PATRONI_FOLDER


def is_usable(folder: str) -> bool:
    """PostgreSQL sets the folder's mode, which only its owner may."""
    return os.path.isdir(folder) and os.stat(folder).st_uid == os.geteuid()


def obstacle(config: Any, folder: str) -> str:
    from patroni.dcs import get_dcs, slot_name_from_member_name
    from patroni.request import PatroniRequest

    cluster, request = get_dcs(config).get_cluster(), PatroniRequest(config)
    if absent := set(cluster.status.retain_slots) - {slot_name_from_member_name(member.name) for member in cluster.members}:
        return f"{min(absent).replace('_', '-')} is away, so it is not known whether it has that folder"
    for member in cluster.members:
        try:
            usable = json.loads(request(member, endpoint="folder?" + urlencode({"path": folder}), timeout=5, retries=0).data)["usable"]
        except Exception:
            return f"{member.name} does not tell whether it has that folder"
        if not usable:
            return f"{member.name} has no such folder that belongs to postgres, so its PostgreSQL would stop"
    return ""


def main() -> None:
    from patroni.config import Config

    print(obstacle(Config(PATRONI_FOLDER), os.environ["FLUXPG_LOCATION"]), end="")
    sys.stdout.flush()
    os._exit(0)  # Patroni's threads cannot be ended


if __name__ == "__main__":
    main()

"""Compares Patroni's copy of its keys with etcd. Patroni reads them only once, and then relies on a watch."""
import json
import logging
import time
from typing import Any, Iterable

from patroni.dcs.etcd3 import build_range_request, prefix_range_end

logger = logging.getLogger(__name__)

PRIMARY_PERIOD = 2  # seconds; also the time that the watch has to deliver a change
STANDBY_PERIOD = 20  # longer, because up to 100 nodes read the keys of all nodes

Revisions = dict[str, int]
Entries = set[tuple[str, int | None]]


def revisions(keys: Iterable[dict[str, Any]]) -> Revisions:
    return {key["key"]: int(key["mod_revision"]) for key in keys}


def differences(cached: Revisions, stored: Revisions) -> Entries:
    """Each key that differs, with its revision in the copy."""
    return {(key, cached.get(key)) for key in cached.keys() | stored.keys() if cached.get(key) != stored.get(key)}


def _stored(dcs: Any) -> Revisions:
    """Bypasses Patroni's retries, so that a failure here does not move the loop to another etcd."""
    client = dcs._client
    request = build_range_request(dcs.cluster_prefix, prefix_range_end(dcs.cluster_prefix))
    body = json.dumps({**request, "keys_only": True, "serializable": True})
    answer = client.http.urlopen("POST", f"{client._base_uri}{client.version_prefix}/kv/range", body=body, timeout=2, retries=0)
    if answer.status != 200:
        raise OSError(f"etcd has answered with the status {answer.status}")
    return revisions(json.loads(answer.data).get("kvs", []))


class KeyAudit:
    """A duty for sentinels.start()."""

    def __init__(self) -> None:
        self._looked = time.monotonic()
        self._doubted: Entries = set()

    def __call__(self, patroni: Any) -> None:
        is_urgent = self._doubted or patroni.postgresql.role == "primary"
        if time.monotonic() - self._looked < (PRIMARY_PERIOD if is_urgent else STANDBY_PERIOD):
            return
        self._looked = time.monotonic()
        cache = patroni.dcs._client._kv_cache
        stored = _stored(patroni.dcs)
        before = self._doubted
        self._doubted = differences(revisions(cache.copy()), stored)
        # A single difference is normal while a change is on its way.
        if before & self._doubted:
            logger.warning("Reading all keys again, because the watched copy differs from etcd")
            self._doubted = set()
            cache.kill_stream()

"""Keeps all nodes from repeating an import that has burdened the source and failed."""
import contextlib
import hashlib
import json

from ..common import cluster
from ..common.errors import Failed
from .errors import may_pass
from .node import Node

MOST_TRIES = 3  # after errors that may pass


class Setback(Failed):
    """A failure after the cheap checks."""


def _key(node: Node) -> str:
    return f"/fluxpg/{node.app}/import-setback"


def _digest(node: Node) -> str:
    """Other variables begin anew. The password is among them, so the digest is a slow one."""
    return hashlib.pbkdf2_hmac("sha256", json.dumps(node.variables, sort_keys=True).encode(), node.app.encode(), 20000).hex()[:16]


def _stored(node: Node) -> tuple[int, str]:
    with contextlib.suppress(ValueError, TypeError):
        digest, tries, text = json.loads(cluster.get(_key(node)) or "")
        if digest == _digest(node):
            return int(tries), str(text)
    return 0, ""


def standing(node: Node) -> str:
    """The error, if nobody may try."""
    tries, text = _stored(node)
    return text if tries >= MOST_TRIES else ""


def count(node: Node, text: str) -> None:
    cluster.put(_key(node), json.dumps([_digest(node), _stored(node)[0] + 1 if may_pass(text) else MOST_TRIES, text]))


def lift(node: Node) -> None:
    if not cluster.put(_key(node), ""):
        raise Failed("etcd does not answer, so the import stays as it is")

"""When commits wait for standbys, and when /sync may change."""
from collections.abc import Set
from typing import Any


def expects_standbys(patroni: Any, cluster: Any) -> bool:
    """True if the cluster has other nodes. Their Patroni may not run yet, but their etcd does."""
    has_others = any(member.name != patroni.postgresql.name for member in cluster.members)
    return has_others or len(patroni.config.get("etcd3", {}).get("hosts", [])) > 1


def may_commit_alone(config: Any, sync: Any, is_strict: bool) -> bool:
    """fluxpgd allows it for one revision of /sync, so a late permission does not count for another standby."""
    return not is_strict and str(config.get("alone_under")) == str(sync.version)


def safe_quorum(listed: Set[str], wanted: Set[str], quorum: int, caught_up: int) -> int | None:
    """The quorum with which /sync may list the `wanted` standbys, of which `caught_up` have all acknowledged commits.

    None means that /sync stays as it is until more have caught up. If standbys are only added, a higher quorum is enough.
    """
    needed = max(quorum, len(wanted) - caught_up)
    return needed if needed == quorum or listed < wanted else None

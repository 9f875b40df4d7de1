"""Which nodes confirm commits and may lead. fluxpgd gives each node its standing as a tag in patroni.yml.

A standing only chooses among safe options. /sync and the votes keep the commits, also if a tag is wrong or late.
"""
import enum
from typing import Any, Collection, Iterable, Mapping

OTHERS_GO_FIRST = 10  # seconds. If the better nodes have elected no leader by then, they may be unable to.
IS_KNOWN_WITHIN = 60  # seconds after a port has closed, or after all nodes have restarted
STARTS_WITHIN = 60  # seconds of an election, for a better node whose PostgreSQL is down


class Standing(enum.IntEnum):
    """A lower value is better."""
    VOTER = 0  # an eligible voter of etcd, or a node whose fluxpgd sets no tag
    NO_VOTE = 1
    SURPLUS = 2
    UNREACHABLE = 3


Standings = Mapping[str, Standing]  # by the name of the node


def of(tags: Mapping[str, Any]) -> Standing:
    match tags.get("standing"):
        case None:
            return Standing.VOTER
        case "no-vote":
            return Standing.NO_VOTE
        case "unreachable":
            return Standing.UNREACHABLE
        case _:  # also a value of a later release
            return Standing.SURPLUS


def of_members(members: Iterable[Any]) -> Standings:
    return {member.name: of(member.tags) for member in members}


def best_standbys(streaming: Standings, listed: Collection[str], node_count: int) -> set[str]:
    """The synchronous standbys that the primary aims at. `listed` are those in /sync, and `node_count` of them confirm a commit."""
    # Each further standby in /sync is one more vote that an election needs.
    size = 2 * node_count

    def having(standing: Standing) -> list[str]:
        names = [name for name in streaming if streaming[name] == standing]
        return sorted(names, key=lambda name: (name not in listed, name))

    voters = having(Standing.VOTER)
    room = max(size - len(voters), 0)
    eligible = voters + having(Standing.NO_VOTE)[:room]
    return set(eligible or having(Standing.SURPLUS)[:size] or having(Standing.UNREACHABLE)[:size])


def next_standbys(streaming: Standings, listed: Collection[str], confirming: Collection[str], caught_up: Collection[str],
                  node_count: int) -> set[str]:
    """The synchronous standbys for now. `confirming` are those in synchronous_standby_names."""
    best = best_standbys(streaming, listed, node_count)
    if all(name in listed and name in caught_up for name in best):
        return best
    # The present ones stay, so that no commit waits for a standby that still catches up.
    return best | {name for name in streaming if name in listed or name in confirming}


def rivals(cluster: Any, may_still_start: bool) -> Standings:
    """The nodes that could lead. With `may_still_start`, PostgreSQL need not run on those in /sync."""
    running = [member for member in cluster.members if member.is_running]
    if cluster.sync.is_empty:
        return of_members(running)
    members = cluster.members if may_still_start else running
    return of_members(member for member in members if cluster.sync.matches(member.name, check_leader=True))


def must_not_lead(name: str, own: Standing, others: Standings) -> bool:
    """True for an unreachable node while a better one could lead."""
    return own == Standing.UNREACHABLE and any(others[other] < own for other in others if other != name)


def would_stand(member: Any, cluster: Any) -> bool:
    """A primary steps down only for such a standby."""
    is_named = bool(cluster.failover) and cluster.failover.candidate == member.name
    return is_named or not must_not_lead(member.name, of(member.tags), rivals(cluster, may_still_start=False))


def streams(member: Any) -> bool:
    return bool(member.data.get("replication_state") == "streaming")


def is_reserve(member: Any) -> bool:
    """True for a standby that /sync may omit only because of its standing."""
    return of(member.tags) != Standing.VOTER and streams(member)


def switchover_refusal(candidate: str | None, cluster: Any) -> str | None:
    """A surplus node may be the only way out of a primary that has a full disk, or that leaves. So only a better standby forbids it."""
    own = of_members(cluster.members).get(candidate or "", Standing.VOTER)
    if own < Standing.SURPLUS:
        return None
    could_stay = cluster.leader_name if own == Standing.UNREACHABLE else None
    working = of_members(member for member in cluster.members if streams(member) or member.name == could_stay)
    better = [name for name in working if working[name] < own]
    if not better:
        return None
    best = min(better, key=lambda name: (name == cluster.leader_name, working[name], name))
    reason = "the other nodes cannot reach it" if own == Standing.UNREACHABLE else "it is a surplus instance, which Flux may remove"
    advice = f"Keep {best} as the primary" if best == cluster.leader_name else f"Switch over to {best} instead"
    return f"{candidate} cannot become the primary, because {reason}. {advice}."

"""Decides whether pg_upgrade may carry the planner's statistics over.

It parses their values while no table has its rows. A domain's check may need those, and would run as a superuser.
"""
from .servers import Server

HAS_ACTIVE_DOMAIN = r"""
SELECT true FROM pg_constraint, regexp_matches(conbin::text, 'funcid (\d+)', 'g') called JOIN pg_proc p ON p.oid = called[1]::oid
WHERE contypid >= 16384 AND (provolatile <> 'i' OR prolang NOT IN (SELECT oid FROM pg_language WHERE lanname IN ('c', 'internal')))"""
# ANALYZE reads at most 30,000 pages of a table.
SAMPLED = "SELECT sum(least(pg_relation_size(oid), 30000 * 8192))::bigint FROM pg_class WHERE relkind IN ('r', 'm')"


def can_be_kept(server: Server) -> bool:
    return not any(session.value(HAS_ACTIVE_DOMAIN) for _, session in server.databases())


def options(are_kept: bool) -> list[str]:
    return [] if are_kept else ["--no-statistics"]

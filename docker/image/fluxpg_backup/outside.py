"""Turns off what lets a restored database act on others: subscriptions, and the jobs of pg_cron. fluxpgd holds the alerts back."""
import json

from . import notes
from .postgres import Server

SENTENCE = ("subscriptions, scheduled jobs and alerts are off, because this database was restored {}. "
            "`fluxpgctl backup activate` turns them on")
BESIDE = SENTENCE.format("from another cluster that may still use them")
FOR_NOW = SENTENCE.format("a moment ago, and stay so if the cluster that it came from lives")

SUBSCRIPTIONS = "FROM pg_subscription WHERE subdbid = (SELECT oid FROM pg_database WHERE datname = current_database())"
LISTED = "IN (SELECT json_array_elements_text(:'ids')::bigint)"


def _switch(server: Server, database: str, ids: dict[str, list[int]], on: bool) -> None:
    if ids["subscriptions"]:
        server.sql(f"SELECT format('ALTER SUBSCRIPTION %I {'ENABLE' if on else 'DISABLE'}', subname) {SUBSCRIPTIONS} "
                   f"AND subslotname IS NOT NULL AND oid::bigint {LISTED} \\gexec", database, ids=json.dumps(ids["subscriptions"]))
    if ids["jobs"] and _has_cron(server, database):
        server.sql(f"UPDATE cron.job SET active = {on} WHERE jobid {LISTED}", database, ids=json.dumps(ids["jobs"]))


def _has_cron(server: Server, database: str) -> bool:
    return bool(server.sql("SELECT 1 FROM pg_extension WHERE extname = 'pg_cron'", database))


def turn_off(server: Server) -> None:
    """On a server without background workers. A copy of a copy keeps what that one has noted."""
    off = notes.read(server).get("off") or {}
    for oid, database in server.databases().items():
        found = {"subscriptions": server.values(f"SELECT oid::bigint {SUBSCRIPTIONS} AND subenabled", database),
                 "jobs": server.values("SELECT jobid FROM cron.job WHERE active", database) if _has_cron(server, database) else []}
        _switch(server, database, found, False)
        if any(found.values()):
            off[oid] = {kind: sorted({*ids, *off.get(oid, {}).get(kind, ())}) for kind, ids in found.items()}
    notes.update(server, off=off, copy=True, seen=None, beside=None)


def turn_on(server: Server) -> None:
    off = notes.read(server).get("off") or {}
    for oid, database in server.databases().items():
        if oid in off:
            _switch(server, database, off[oid], True)
    notes.update(server, off=None, beside=None)

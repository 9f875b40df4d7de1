"""Turns off what lets a restored database act on others: subscriptions, and the jobs of pg_cron. fluxpgd holds the alerts back."""
from ..common.report import Condition
from ..common.session import Session
from ..common.text import some
from . import notes
from .postgres import Server

SENTENCE = ("subscriptions, scheduled jobs and alerts are off, because this database was restored {}. "
            "`fluxpgctl backup activate` turns them on")
BESIDE = Condition("restored-copy", "", SENTENCE.format("from another cluster that may still use them"), "warning")
FOR_NOW = BESIDE._replace(text=SENTENCE.format("a moment ago, and stay so if the cluster that it came from lives"))

IDENTIFIER = "SELECT system_identifier::text FROM pg_control_system()"
SUBSCRIPTIONS = "FROM pg_subscription WHERE subdbid = (SELECT oid FROM pg_database WHERE datname = current_database())"


def gap(server: Server, end: str) -> str:
    """A publisher goes on where its slot stands, whatever position the subscriber asks for. Empty without subscriptions."""
    names = server.values("SELECT format('%I in %I', subname, datname) FROM pg_subscription JOIN pg_database d ON d.oid = subdbid "
                          "WHERE subslotname IS NOT NULL ORDER BY 1")
    return (f"the tables of these subscriptions lack all changes that the old cluster received after {end}, because a publisher does "
            f"not send them again: {some(names)}. Compare the tables with the publisher's, or copy them again") if names else ""


def _switch(session: Session, ids: dict[str, list[int]], on: bool) -> None:
    session.run_results(f"SELECT format('ALTER SUBSCRIPTION %%I {'ENABLE' if on else 'DISABLE'}', subname) {SUBSCRIPTIONS} "
                        "AND subslotname IS NOT NULL AND oid::bigint = ANY (%s::bigint[])", ids["subscriptions"])
    if ids["jobs"] and _has_cron(session):
        session.rows("UPDATE cron.job SET active = %s WHERE jobid = ANY (%s)", on, ids["jobs"])


def _has_cron(session: Session) -> bool:
    return bool(session.value("SELECT 1 FROM pg_extension WHERE extname = 'pg_cron'"))


def _names(server: Server) -> dict[str, str]:
    """For the number of each subscription, a text that an upgrade does not change."""
    return dict(server.values("SELECT ARRAY[oid::text, subdbid || ' ' || encode(namesend(subname), 'hex')] FROM pg_subscription"))


def _turned_off(server: Server) -> dict[str, dict[str, list[int]]]:
    """An upgrade keeps the numbers of databases and jobs, but gives the subscriptions new ones."""
    noted = notes.read(server)
    off = dict(noted.get("off") or {})
    then = noted.get("names")
    if then and then["database"] != server.sql(IDENTIFIER):
        numbers = {name: int(oid) for oid, name in _names(server).items()}
        for ids in off.values():
            ids["subscriptions"] = [numbers.get(then["subscriptions"].get(str(oid)), 0) for oid in ids["subscriptions"]]
    return off


def turn_off(server: Server) -> None:
    """On a server without background workers. A copy of a copy keeps what that one has noted."""
    off = _turned_off(server)
    for oid, database in server.databases().items():
        with server.session(database) as session:
            found = {"subscriptions": session.column(f"SELECT oid::bigint {SUBSCRIPTIONS} AND subenabled"),
                     "jobs": session.column("SELECT jobid FROM cron.job WHERE active") if _has_cron(session) else []}
            _switch(session, found, False)
        if any(found.values()):
            off[oid] = {kind: sorted({*ids, *off.get(oid, {}).get(kind, ())}) for kind, ids in found.items()}
    names = {"database": server.sql(IDENTIFIER), "subscriptions": _names(server)} if off else None
    notes.update(server, off=off, names=names, copy=True, seen=None, beside=None)


def _count_on(session: Session, ids: dict[str, list[int]]) -> int:
    count = session.value(f"SELECT count(*) {SUBSCRIPTIONS} AND subenabled AND oid::bigint = ANY (%s::bigint[])", ids["subscriptions"])
    if ids["jobs"] and _has_cron(session):
        count += session.value("SELECT count(*) FROM cron.job WHERE active AND jobid = ANY (%s)", ids["jobs"])
    return int(count)


def turn_on(server: Server) -> int:
    """Returns how many of those that the restore had turned off are not on afterwards."""
    off = _turned_off(server)
    left = sum(len(ids) for kinds in off.values() for ids in kinds.values())
    for oid, database in server.databases().items():
        if oid in off:
            with server.session(database) as session:
                _switch(session, off[oid], True)
                left -= _count_on(session, off[oid])
    notes.update(server, off=None, names=None, beside=None)
    return left

"""Finds the settings with which the entries of an index were computed: those of the roles that can write its table.

A function that is declared as immutable may still depend on the time zone or on the search path. A rebuild with other settings than
the application's would store other keys, and its queries would miss rows.
"""
from typing import NamedTuple

from ..common import pinning, session_settings
from ..common.session import Session
from .indexes import Index

# A role keeps the settings of its login after SET ROLE. Rows reach a partition with the privileges on any of its parents.
LOGINS = """
WITH privileged AS MATERIALIZED (
  SELECT DISTINCT r.oid FROM pg_roles r, pg_class t
  WHERE t.oid IN (SELECT %s::oid UNION SELECT relid::oid FROM pg_partition_ancestors(%s::oid::regclass))
    AND NOT rolsuper AND (r.oid = relowner OR has_any_column_privilege(r.oid, t.oid, 'INSERT, UPDATE')))
SELECT l.oid, rolname::text FROM pg_roles l
WHERE rolcanlogin AND NOT rolsuper AND has_database_privilege(l.oid, current_database(), 'CONNECT')
  AND EXISTS (SELECT FROM privileged p WHERE p.oid = l.oid OR pg_has_role(l.oid, p.oid, 'SET')) ORDER BY 2"""


class Writer(NamedTuple):
    role: str
    settings: dict[str, str]
    pins: pinning.Pins  # of the functions that the index calls


class Writers:
    """Create it before any function is pinned."""

    def __init__(self, session: Session) -> None:
        self.session = session
        self.usual_settings = session_settings.of_owner(session)
        self.usual_path = pinning.path_of_owner(session)
        self.functions = pinning.readable_functions(session)
        self.usual_pins = self._pins(self.usual_path, None)
        self._logins: dict[int, tuple[dict[str, str], str]] = {}

    def _pins(self, path: str, called: list[int] | None) -> pinning.Pins:
        return self.functions.pins(path, called) if self.functions else {}

    def _login(self, oid: int, role: str) -> tuple[dict[str, str], str]:
        """Its settings and its search path."""
        if oid not in self._logins:
            path = self.session.pairs(session_settings.OF_ROLE, oid, ["search_path"])["search_path"]
            if self.session.value("SELECT to_regnamespace(%s)", self.session.identifier(role)):
                path = path.replace('"$user"', self.session.identifier(role))
            self._logins[oid] = session_settings.of_role(self.session, oid), path
        return self._logins[oid]

    def of(self, index: Index) -> list[Writer]:
        """One for each distinct choice of settings. If only superusers can write the table, those of the database's owner count."""
        found: list[Writer] = []
        for oid, role in self.session.rows(LOGINS, index.table, index.table) if index.users_functions else []:
            settings, path = self._login(oid, role)
            pins = self._pins(path, index.users_functions)
            if not any((other.settings, other.pins) == (settings, pins) for other in found):
                found.append(Writer(role, settings, pins))
        return found or [Writer("", self.usual_settings, self._pins(self.usual_path, index.users_functions))]

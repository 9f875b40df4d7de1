"""What an import must know about its source before it copies anything, and what prevents it."""
import contextlib
import json
import locale
from pathlib import Path
from typing import Any, NamedTuple

import psycopg2

from ..common import catalog, majors
from ..common.errors import Failed
from ..common.session import Session
from ..common.text import some
from .arguments import ALLOW_EMPTY, Address
from .node import open_source

DATABASE = """
SELECT pg_database_size(oid), datname, pg_encoding_to_char(encoding), to_json(d), pg_get_userbyid(datdba),
  ARRAY(SELECT extname::text FROM pg_extension ORDER BY 1)
FROM pg_database d WHERE datname = current_database()"""
UNREADABLE = f"""
SELECT {catalog.NAME} FROM {catalog.RELATIONS} AND relkind IN ('r', 'p', 'S')
AND (NOT has_schema_privilege(n.oid, 'USAGE') OR NOT has_table_privilege(c.oid, 'SELECT') OR row_security_active(c.oid)) ORDER BY 1"""
OTHER_DATABASES = "SELECT datname FROM pg_database WHERE NOT datistemplate AND datname <> current_database() ORDER BY 1"
HAS_TABLES = f"SELECT EXISTS (SELECT FROM {catalog.RELATIONS} AND relkind IN ('r', 'p'))"
PATRONI_FILE = "patroni.dynamic.json"  # Patroni's copy of its configuration, in the data directory
# Any role sees the application_name of other sessions. The Patroni of fluxpg keeps all logical slots.
SEES_PATRONI = "SELECT EXISTS (SELECT FROM pg_stat_activity WHERE starts_with(application_name, 'Patroni'))"
IS_FLUXPG = "SELECT to_regrole('fluxpg_last_replication_password') IS NOT NULL"


class Source(NamedTuple):
    major: int
    size: int
    name: str
    encoding: str
    row: dict[str, Any]  # of pg_database, whose columns depend on the version
    owner: str
    extensions: list[str]

    def locale(self, chosen: dict[str, str]) -> dict[str, str]:
        """The options of CREATE DATABASE with which text sorts as in the source. `chosen` are those of POSTGRES_INITDB_ARGS."""
        if chosen.keys() & {"locale", "no-locale", "lc-collate", "locale-provider", "icu-locale", "icu-rules", "builtin-locale"}:
            return {}
        provider = {"c": "libc", "i": "icu", "b": "builtin"}[self.row.get("datlocprovider", "c")]
        options = {"ENCODING": chosen.get("encoding", self.encoding), "LC_COLLATE": self.row["datcollate"],
                   "LC_CTYPE": chosen.get("lc-ctype", self.row["datctype"]), "LOCALE_PROVIDER": provider,
                   f"{provider}_LOCALE": self.row.get("datlocale") or self.row.get("daticulocale"),
                   "ICU_RULES": self.row.get("daticurules")}
        if options["ENCODING"].upper().replace("-", "") == "UTF8" != self.encoding:  # the same language, for that encoding
            options |= {name: value.partition(".")[0].partition("@")[0] + ".UTF-8" for name, value in options.items()
                        if name.startswith("LC_") and value not in ("C", "POSIX")}
        return {name: value for name, value in options.items() if value}


def examine(session: Session) -> Source:
    return Source(session.major, *session.rows(DATABASE)[0])


def _has_locale(name: str) -> bool:
    try:
        locale.setlocale(locale.LC_COLLATE, name)
    except locale.Error:
        return False
    locale.setlocale(locale.LC_COLLATE, "C")
    return True


def obstacles(session: Session, source: Source, major: int, chosen: dict[str, str]) -> list[str]:
    found = []
    if source.major > major:
        cure = f"set POSTGRES_VERSION={source.major}" + ", and use an image that has it" * (source.major not in majors.carried())
        found.append(f"the source has PostgreSQL {source.major}, which is newer than this cluster's {major}: {cure}")
    folder = Path(f"/usr/share/postgresql/{major}/extension")
    if missing := [name for name in source.extensions if not (folder / f"{name}.control").exists()]:
        found.append(f"the source needs extensions that this image lacks ({some(missing)}): "
                     "build it with EXTRA_PACKAGES, or drop them in the source")
    if missing := sorted({value for name, value in source.locale(chosen).items() if name.startswith("LC_") and not _has_locale(value)}):
        found.append(f"this image lacks the source's locale ({some(missing)}): build it with EXTRA_PACKAGES=locales-all, "
                     "or choose another one, such as POSTGRES_INITDB_ARGS=--locale=en_US.utf8")
    used = session.column("SELECT DISTINCT collcollate::text FROM pg_collation WHERE collprovider = 'c' AND (oid >= 16384 OR oid IN "
                          "(SELECT attcollation FROM pg_attribute UNION SELECT unnest(indcollation::oid[]) FROM pg_index)) ORDER BY 1")
    if missing := [name for name in used if not _has_locale(name)]:
        found.append(f"columns or collations use locales that this image lacks ({some(missing)}): build it with EXTRA_PACKAGES=locales-all")
    if unreadable := session.column(UNREADABLE):
        found.append(f"the source's user cannot read all rows of {some(unreadable)}: use their owner, or a superuser")
    return found


def has_tables(address: Address, database: str) -> bool | None:
    """None if the source's user cannot look into it."""
    with contextlib.suppress(Failed, psycopg2.Error), open_source(address.of_database(database)) as session:
        return bool(session.value(HAS_TABLES))
    return None


def wrong_database(session: Session, address: Address) -> list[str]:
    """An obstacle. Its import would succeed, and the operator might then delete the server that has the data."""
    if address.allows_empty or session.value(HAS_TABLES):
        return []
    others = {name: has_tables(address, name) for name in session.column(OTHER_DATABASES)}
    full, unknown = ([name for name, found in others.items() if found is answer] for answer in (True, None))
    said = [f"there are tables in {some(full)}"] * bool(full) + [f"its user cannot look into {some(unknown)}"] * bool(unknown)
    return [f"the source's database {session.value('SELECT current_database()')} has no tables, but {', and '.join(said)}: name your "
            f"application's database in the URL, or add the parameter {ALLOW_EMPTY}=on to import the empty one"] * bool(said)


def left_out_databases(session: Session, address: Address) -> list[str]:
    """Each server has `postgres`, so that one counts unless it is seen to have no tables."""
    return [name for name in session.column(OTHER_DATABASES) if name != "postgres" or has_tables(address, name) is not False]


def ignores_our_slot(configuration: str, database: str) -> bool:
    """As ignore_replication_slot() of Patroni decides. Our slot's name is not known beforehand."""
    ours = {"type": "logical", "database": database, "plugin": "pgoutput"}
    with contextlib.suppress(ValueError, TypeError, AttributeError):
        return any(matcher.get("name") is None and all(not matcher.get(key) or matcher[key] == value for key, value in ours.items())
                   for matcher in json.loads(configuration).get("ignore_slots") or ())
    return False


def patroni_warnings(session: Session, database: str) -> list[str]:
    """Patroni drops each slot that it does not know, unless the slot is in use at that moment."""
    configuration = None
    if session.value("SELECT has_function_privilege('pg_read_file(text, bigint, bigint, boolean)', 'EXECUTE')"):
        configuration = session.value("SELECT pg_read_file(%s, 0, 1000000, true)", PATRONI_FILE)
    if not (configuration or session.value(SEES_PATRONI)) or session.value(IS_FLUXPG) or ignores_our_slot(configuration or "", database):
        return []
    return [f"The source runs under Patroni, which drops the slot of IMPORT_FOLLOW=on {'because' if configuration else 'if'} its "
            "ignore_slots lacks that slot, for example when Patroni restarts. The import must then begin again. Before the import, run "
            "`patronictl edit-config` there, and add `ignore_slots: [{type: logical, plugin: pgoutput}]`."]

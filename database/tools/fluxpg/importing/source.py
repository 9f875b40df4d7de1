"""What an import must know about its source before it copies anything, and what prevents it."""
import locale
from pathlib import Path
from typing import Any, NamedTuple

from ..common.session import Session
from . import catalog
from .errors import some

DATABASE = """
SELECT pg_database_size(oid), datname, pg_encoding_to_char(encoding), to_json(d), pg_get_userbyid(datdba),
  ARRAY(SELECT extname::text FROM pg_extension ORDER BY 1)
FROM pg_database d WHERE datname = current_database()"""
UNREADABLE = f"""
SELECT {catalog.NAME} FROM {catalog.RELATIONS} AND relkind IN ('r', 'p', 'S')
AND (NOT has_schema_privilege(n.oid, 'USAGE') OR NOT has_table_privilege(c.oid, 'SELECT') OR row_security_active(c.oid)) ORDER BY 1"""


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
        found.append(f"the source has PostgreSQL {source.major}, which is newer than this image's {major}")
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

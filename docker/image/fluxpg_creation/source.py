"""What an import must know about its source before it copies anything."""
import contextlib
from typing import Any, NamedTuple

import psycopg2

from .arguments import Address
from .errors import Failed, first_error

QUERY = """
SELECT current_setting('server_version_num')::int / 10000, pg_database_size(oid), datname, pg_encoding_to_char(encoding), to_json(d),
  ARRAY(SELECT extname::text FROM pg_extension ORDER BY 1),
  ARRAY(SELECT rolname::text FROM pg_roles
        WHERE oid IN (SELECT unnest(polroles) FROM pg_policy UNION SELECT umuser FROM pg_user_mappings)),
  ARRAY(SELECT unnest(setconfig) FROM pg_db_role_setting WHERE setdatabase = d.oid AND setrole = 0)
FROM pg_database d WHERE datname = current_database()"""


class Source(NamedTuple):
    major: int
    size: int
    name: str
    encoding: str
    row: dict[str, Any]  # of pg_database, whose columns depend on the version
    extensions: list[str]
    roles: list[str]  # those that a dump without owners and grants still names
    settings: list[str]  # NAME=VALUE, from ALTER DATABASE

    def locale(self) -> dict[str, str]:
        """The options of CREATE DATABASE with which text sorts as in the source."""
        provider = {"c": "libc", "i": "icu", "b": "builtin"}[self.row.get("datlocprovider", "c")]
        options = {"ENCODING": self.encoding, "LC_COLLATE": self.row["datcollate"], "LC_CTYPE": self.row["datctype"],
                   "LOCALE_PROVIDER": provider, f"{provider}_LOCALE": self.row.get("datlocale") or self.row.get("daticulocale"),
                   "ICU_RULES": self.row.get("daticurules")}
        return {name: value for name, value in options.items() if value}


def examine(address: Address) -> Source:
    try:
        with contextlib.closing(psycopg2.connect(address.url, password=address.password, client_encoding="UTF8")) as connection:
            cursor = connection.cursor()
            cursor.execute("SET TRANSACTION READ ONLY; SET LOCAL search_path = pg_catalog; SET LOCAL statement_timeout = '10min';" + QUERY)
            return Source(*cursor.fetchall()[0])
    except psycopg2.Error as error:
        raise Failed(f"{address.place} cannot be read: {first_error(str(error))}") from None

"""Carries over the settings of the database and of roles, and those of the server that change the results of queries."""
import re

from ..common.session import Session
from .incomplete import Missing
from .roles import Names, is_reserved

OF_RESULTS = ["array_nulls", "backslash_quote", "bytea_output", "datestyle", "default_text_search_config", "default_transaction_deferrable",
              "default_transaction_isolation", "extra_float_digits", "gin_fuzzy_search_limit", "intervalstyle", "lc_monetary", "lc_numeric",
              "lc_time", "lo_compat_privileges", "quote_all_identifiers", "row_security", "search_path", "standard_conforming_strings",
              "timezone", "timezone_abbreviations", "transform_null_equals", "xmlbinary", "xmloption"]
# These name what is left out, or are lists that would need their own quoting.
LEFT_OUT = {"default_tablespace", "temp_tablespaces", "session_preload_libraries", "local_preload_libraries"}
DEFAULTS = "SELECT lower(name), reset_val FROM pg_settings WHERE lower(name) = ANY(%s)"
STORED = """
SELECT coalesce(rolname, ''), setdatabase <> 0, unnest(setconfig) FROM pg_db_role_setting LEFT JOIN pg_roles ON oid = setrole
WHERE setdatabase IN (0, (SELECT oid FROM pg_database WHERE datname = current_database())) ORDER BY setdatabase"""
IN_FILES = "SELECT lower(name), setting FROM pg_file_settings WHERE applied ORDER BY seqno"
OF_INITDB = {"locale": "lc_ datestyle default_text_search_config", "no-locale": "lc_", "lc-monetary": "lc_monetary",
             "lc-numeric": "lc_numeric", "lc-time": "lc_time", "text-search-config": "default_text_search_config"}


class Settings:
    def __init__(self, source: Session, notes: list[str]) -> None:
        self.notes = notes
        self.stored = [(role, here, *setting.split("=", 1)) for role, here, setting in source.rows(STORED)]
        self.of_server = source.pairs(DEFAULTS, OF_RESULTS)
        reads_files = source.value("SELECT has_table_privilege('pg_file_settings', 'SELECT') AND "
                                   "has_function_privilege('pg_show_all_file_settings()', 'EXECUTE')")
        in_files = source.pairs(IN_FILES) if reads_files else {}
        of_extensions = set(source.column("SELECT split_part(name, '.', 1) FROM pg_settings WHERE name ~ '[.]'"))
        self.of_server |= {name: value for name, value in in_files.items() if "." in name and name.split(".")[0] not in of_extensions}
        for name in {name.lower() for role, _, name, _ in self.stored if not role}:  # the database's own wins anyway
            self.of_server.pop(name, None)
        own = source.value("SELECT session_user")
        for name in {name.lower() for role, _, name, _ in self.stored if role == own} & self.of_server.keys():  # it hides the server's
            del self.of_server[name]
            if name in in_files:
                self.of_server[name] = in_files[name]
            elif not reads_files:
                notes.append(Missing(f"The server's {name} is not known, because the source's user has its own. Compare it."))

    def search_path(self, of: str = "") -> str:
        paths = {role: value for role, _, name, value in self.stored if name == "search_path"}
        return str(paths.get(of, paths.get("", self.of_server.get("search_path", "public"))))

    def apply(self, target: Session, names: Names, chosen: list[str], options: list[str]) -> None:
        """The server's become the database's, except the `chosen` of POSTGRES_SETTINGS and those that `options` of initdb set."""
        database = target.identifier(target.value("SELECT current_database()"))
        ours = target.pairs(DEFAULTS, OF_RESULTS)
        prefixes = tuple(prefix for option in options for prefix in OF_INITDB.get(option, "").split())
        for name, value in self.of_server.items():
            if _plain(value) == _plain(ours.get(name, "")) or name.startswith(prefixes):
                continue
            if name in chosen:
                self.notes.append(f"POSTGRES_SETTINGS sets {name}, which is {value} in the source.")
            elif self._set(target, f"DATABASE {database}", name, value):
                self.notes.append(f"The server's setting {name} is now one of the database.")
        for role, here, name, value in self.stored:
            if role in names.dropped or (not role and name == "default_transaction_read_only"):  # it has stopped the application
                continue
            for each in {names.here(role), *([role] if role == names.replaced and not is_reserved(role) else [])}:
                subject = f"ROLE {target.identifier(each)}" + f" IN DATABASE {database}" * (here or each == "postgres")
                if each == "postgres" and database == '"postgres"':
                    self.notes.append(Missing(f"The setting {name} of postgres is left out, because the cluster uses that role."))
                else:
                    self._set(target, subject if role else f"DATABASE {database}", name, names.here(value) if name == "role" else value)
                if name == "default_transaction_read_only" and value.lower() in ("on", "true"):
                    self.notes.append(f"{each} has default_transaction_read_only, as in the source.")
        self._keep_own_schema(target, names, database)

    def _keep_own_schema(self, target: Session, names: Names, database: str) -> None:
        """`$user` in the search path names another schema after a role was renamed."""
        for old, new in names.renamed.items():
            path = self.search_path(old)
            schema = target.identifier(old)
            if '"$user"' in path and target.value("SELECT to_regnamespace(%s)", schema):
                self._set(target, f"ROLE {target.identifier(new)} IN DATABASE {database}", "search_path", path.replace('"$user"', schema))

    def _set(self, target: Session, subject: str, name: str, value: str) -> bool:
        change = f"ALTER {subject} SET {target.identifier(name)}"
        text = target.literal(value)
        # Stored text is a literal, except for a list of names, which only set_config() reads.
        statement = (f"SELECT set_config('search_path', {text}, true); {change} FROM CURRENT" if name == "search_path"
                     else f"{change} TO {text}")
        if name not in LEFT_OUT and not target.attempt(statement):
            return True
        owner = subject.replace("ROLE", "the role").replace("DATABASE", "the database").replace(" IN ", " in ")
        self.notes.append(Missing(f"The setting {name} of {owner} is left out, because it does not work here."))
        return False


def _plain(value: str) -> str:
    """Without the ways to write the same."""
    return re.sub(r"^(etc/)?(utc|gmt)$", "utc", re.sub(r"^(c|posix)(\.utf-?8)?$", "c", value.lower()))

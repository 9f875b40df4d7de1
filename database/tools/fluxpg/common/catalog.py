"""Queries that mean the same in PostgreSQL 14 and later."""

USERS = "nspname !~ '^(pg_|information_schema$)'"
OUR_COMMENT = "fluxpg has made this database read-only: "  # how the comment of our publication begins
# quote_ident() quotes these only since PostgreSQL 16 or 17.
NEW_KEYWORDS = "^(system_user|merge_action|json(_(array|arrayagg|exists|object|objectagg|query|scalar|serialize|table|value))?)$"


def quoted(name: str) -> str:
    """Each version gives the same text, so that names can be compared, and the source's can be used here."""
    return f"""CASE WHEN {name} ~ '{NEW_KEYWORDS}' THEN concat('"', {name}, '"') ELSE quote_ident({name}) END"""


def qualified(schema: str, name: str) -> str:
    return f"concat({quoted(schema)}, '.', {quoted(name)})"


def role(oid: str) -> str:
    return f"CASE {oid} WHEN 0 THEN 'PUBLIC' ELSE {quoted(f'pg_get_userbyid({oid})')} END"


def not_of_extension(catalog: str, oid: str) -> str:
    return f"NOT EXISTS (SELECT FROM pg_depend WHERE classid = '{catalog}'::regclass AND objid = {oid} AND deptype = 'e')"


def row_versions(table: str) -> str:
    """Its answer changes with each write."""
    return f"SELECT ARRAY[pg_catalog.count(*), pg_catalog.sum(xmin::text::bigint)] FROM {table}"


RELATIONS = f"pg_class c JOIN pg_namespace n ON n.oid = relnamespace WHERE {USERS} AND {not_of_extension('pg_class', 'c.oid')}"
ROUTINES = (f"pg_proc p JOIN pg_namespace n ON n.oid = pronamespace WHERE {USERS} AND NOT EXISTS "
            "(SELECT FROM pg_depend WHERE classid = 'pg_proc'::regclass AND objid = p.oid AND deptype IN ('e', 'i'))")
NAME = qualified("nspname", "relname")
TABLES = f"SELECT {NAME} FROM {RELATIONS} AND relkind = 'r' ORDER BY relpages, 1"
LOGGED_TABLES = f"SELECT {NAME} FROM {RELATIONS} AND relkind = 'r' AND relpersistence = 'p' ORDER BY 1"
SEQUENCES = f"SELECT {NAME} FROM {RELATIONS} AND relkind = 'S' ORDER BY 1"
VIEWS = f"SELECT {NAME} FROM {RELATIONS} AND relkind = 'm'"
FILLED_VIEWS = f"SELECT {NAME} FROM {RELATIONS} AND relkind = 'm' AND relispopulated ORDER BY c.oid"
# Their rows are found by all their values.
KEYLESS = f"""SELECT {NAME}, c.oid FROM {RELATIONS} AND relkind = 'r' AND relpersistence = 'p' AND relreplident = 'f'
  AND NOT EXISTS (SELECT FROM pg_index WHERE indrelid = c.oid AND indisprimary AND indimmediate) ORDER BY 1"""
# Gives a query whose answer changes with each change of the schema. Our own comment must not cause a dump while the application waits.
SCHEMA_VERSION = f"""
SELECT 'SELECT ARRAY[' || string_agg(format('({row_versions('%I%s')})', relname, CASE relname WHEN 'pg_description'
  THEN format(' WHERE NOT starts_with(description, %L)', '{OUR_COMMENT}') END), ', ' ORDER BY relname) || ']::text' FROM pg_class
WHERE relnamespace = 11 AND relkind = 'r' AND has_table_privilege(oid, 'SELECT') AND relname !~ '^pg_(statistic$|largeobject|subscription)'
  AND relname <> 'pg_statistic_ext_data' AND (NOT relisshared OR relname = 'pg_auth_members')"""

# One line for each owner, grant and policy. MAINTAIN is new in PostgreSQL 17.
RIGHTS = f"""
WITH owned (what, owner, acl) AS (
  SELECT {NAME}, relowner, relacl FROM {RELATIONS} AND relkind IN ('r', 'p', 'v', 'm', 'f', 'S')
  UNION ALL SELECT format('%s.%s', name, {quoted('attname')}), owner, attacl FROM pg_attribute
    JOIN (SELECT c.oid, {NAME}, relowner FROM {RELATIONS}) r (id, name, owner) ON attrelid = id WHERE attacl <> '{{}}' AND NOT attisdropped
  UNION ALL SELECT format('%s(%s)', {qualified('nspname', 'proname')}, oidvectortypes(proargtypes)), proowner,
    coalesce(proacl, acldefault('f', proowner)) FROM {ROUTINES}
  UNION ALL SELECT format('schema %s', {quoted('nspname')}), nspowner, nspacl FROM pg_namespace n
    WHERE {USERS} AND {not_of_extension('pg_namespace', 'n.oid')})
SELECT format('%s owns %s', {role('owner')}, what) FROM owned
UNION SELECT format('%s may %s%s on %s', {role('grantee')}, CASE WHEN is_grantable THEN 'grant ' END, privilege_type, what)
  FROM owned, aclexplode(acl) WHERE grantee <> owner AND privilege_type <> 'MAINTAIN'
UNION SELECT format('%s has row-level security%s', {NAME}, CASE WHEN relforcerowsecurity THEN ', forced' END)
  FROM {RELATIONS} AND relrowsecurity
UNION SELECT format('%s has the %s policy %s for %s to %s', {qualified('schemaname', 'tablename')}, lower(permissive),
                    {quoted('policyname')}, cmd, roles)
  FROM pg_policies WHERE {not_of_extension('pg_class', "format('%I.%I', schemaname, tablename)::regclass")}"""
MEMBERSHIPS = """
SELECT r.rolname, m.rolname, bool_or(admin_option), bool_or(coalesce((to_json(a) ->> 'inherit_option')::bool, m.rolinherit)),
       bool_or(coalesce((to_json(a) ->> 'set_option')::bool, true))
FROM pg_auth_members a JOIN pg_roles r ON r.oid = roleid JOIN pg_roles m ON m.oid = member
WHERE m.rolname !~ '^pg_' GROUP BY 1, 2 ORDER BY 1, 2"""
NOW = "SELECT to_char(clock_timestamp() AT TIME ZONE 'UTC', 'YYYY-MM-DD HH24:MI:SS') || ' UTC'"
SORTING = "SELECT string_agg(word, '' ORDER BY word) FROM unnest(ARRAY['a', 'B', 'b', 'A', '_c', 'a b', 'ab', '1']) word"

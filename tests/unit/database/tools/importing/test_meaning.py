"""The names, locales and search paths that an import chooses."""
import types

import pytest

from fluxpg.common import pinning
from fluxpg.importing import errors, roles, source
from fluxpg.importing.arguments import initdb_options
from fluxpg.importing.source import Source, ignores_our_slot


@pytest.mark.parametrize("superusers, owner, user, renamed, dropped", [
    ({"postgres": True, "app": False}, "postgres", "app", {}, set()),
    ({"postgres": True}, "postgres", "app", {"postgres": "app"}, set()),
    ({"postgres": True, "shop": False}, "shop", "app", {"shop": "app"}, set()),
    ({"admin": True, "shop": False}, "shop", "postgres", {}, set()),
    ({"postgres": False, "admin": True}, "postgres", "postgres", {"postgres": "source_postgres"}, set()),
    ({"app": True, "rewind": False, "source_rewind": False}, "app", "app", {"rewind": "source_rewind_"}, set()),
    ({"postgres": True, "rewind": False, "fluxpg_last_replication_password": False}, "postgres", "postgres", {},
     {"rewind", "fluxpg_last_replication_password"})])
def test_no_role_of_the_source_becomes_one_of_the_cluster(superusers, owner, user, renamed, dropped):
    assert roles.choose_names(superusers, owner, user)[:2] == (renamed, dropped)


@pytest.mark.parametrize("arguments, encoding, collation", [
    ("", "LATIN1", "en_US.iso88591"), ("--data-checksums -T german", "LATIN1", "en_US.iso88591"), ("-E utf-8", "utf-8", "en_US.UTF-8"),
    ("--lc-ctype=C", "LATIN1", "en_US.iso88591"), ("--locale=C", None, None), ("--no-locale", None, None)])
def test_order_of_text_stays_unless_a_locale_is_named(arguments, encoding, collation):
    found = Source(15, 0, "shop", "LATIN1", {"datcollate": "en_US.iso88591", "datctype": "en_US.iso88591"}, "app", [])
    options = found.locale(initdb_options(arguments).chosen)
    assert (options.get("ENCODING"), options.get("LC_COLLATE")) == (encoding, collation)


@pytest.mark.parametrize("matchers, ignores", [
    ('[{"type": "logical", "plugin": "pgoutput"}]', True), ('[{"name": "other"}, {"database": "shop"}]', True), ("[]", False),
    ('[{"type": "physical"}]', False), ('[{"type": "logical", "database": "blog"}]', False), ('[{"name": "fluxpg_import_"}]', False),
    ("null", False), ("[1]", False), ("{", False)])
def test_ignore_slots_is_read_as_by_patroni(matchers, ignores):
    assert ignores_our_slot(f'{{"ignore_slots": {matchers}}}', "shop") == ignores


@pytest.mark.parametrize("has_tables, names", [(False, ["blog"]), (True, ["blog", "postgres"]), (None, ["blog", "postgres"])])
def test_database_postgres_is_named_unless_it_is_seen_to_be_empty(monkeypatch, has_tables, names):
    monkeypatch.setattr(source, "has_tables", lambda *_: has_tables)
    session = types.SimpleNamespace(column=lambda _: ["blog", "postgres"])
    assert source.left_out_databases(session, None) == names


def test_names_without_a_schema_are_found():
    found = pinning.unqualified('SELECT Unaccent($1), public.qualified(x), "Odd ""one"(y), "S"."T", a <-> b')
    assert {"unaccent", 'Odd "one', "<->"} <= found and not {"qualified", "public", "S", "T"} & found


def test_error_names_the_object_and_the_cure():
    said = errors.restore_error("pg_restore: error: could not execute query: ERROR:  function unaccent(text) does not exist\n"
                                'CONTEXT:  SQL function "plain" during inlining\nCommand was: CREATE TABLE public.notes (\n secret')
    assert "in TABLE public.notes" in said and 'ALTER FUNCTION "plain" SET search_path' in said and "secret" not in said

import random
import string
from urllib.parse import quote

import pytest

from fluxpg.common.errors import Failed
from fluxpg.importing.arguments import LOCALE, address, initdb_options
from fluxpg.importing.errors import first_error


@pytest.mark.parametrize("text, words, locale", [
    ("", [], False),
    ("-E UTF8 --lc-collate='C'\r", ["--encoding=UTF8", "--lc-collate=C"], True),
    ("--locale-provider icu --icu-rules='&a < b'", ["--locale-provider=icu", "--icu-rules=&a < b"], True),
    ("-k --auth-host=scram-sha-256 -A trust", ["--data-checksums"], False)])
def test_initdb_options_are_read_as_by_a_shell(text, words, locale):
    assert initdb_options(text).words == words
    assert bool(initdb_options(text).chosen.keys() & {name.rstrip("=") for name in LOCALE}) == locale


@pytest.mark.parametrize("text, named", [("-D /x", "-D"), ("--waldir=/x", "--waldir"), ("--username=me", "--username"), ("/x", "/x"),
                                         ("--wal-segsize=64", "--wal-segsize"), ("--locale='C", "quotation"), ("--locale", "argument")])
def test_unusable_initdb_option_is_named(text, named):
    with pytest.raises(Failed, match=named):
        initdb_options(text)


@pytest.mark.parametrize("query", ["", "?sslmode=require", "?sslmode=require&connect_timeout=3"])
def test_any_password_is_taken_out_of_the_url(query):
    generator = random.Random(1)
    plain = address(f"postgresql://me@db.example:6000/shop{query}")
    assert plain.url.startswith("postgresql://me@db.example:6000/shop?") and plain.url.endswith(query[1:])
    for _ in range(2000):
        password = "".join(generator.choices(string.punctuation + "ab12 é", k=generator.randint(1, 12)))
        for typed in (quote(password, safe=""), password.replace("%", "%25")):
            assert address(f"postgresql://me:{typed}@db.example:6000/shop{query}") == plain._replace(password=password)


@pytest.mark.parametrize("text", ['"postgres://me:se@cret@db/shop"\r', "postgresql://db/shop?user=me@corp&password=se@cret",
                                  "postgresql://me@corp:se%40cret@db/shop"])
def test_usual_forms_of_a_url_work(text):
    found = address(text)
    assert (found.place, found.password) == ("db/shop", "se@cret") and "cret" not in found.url


@pytest.mark.parametrize("text", ["mysql://me:secret@db/x", "host=db password=secret", "postgresql://me:secret", "postgresql:///x",
                                  "postgresql://me:secret@db:port/x"])
def test_bad_url_is_not_repeated(text):
    with pytest.raises(Failed, match="^it must look like postgresql://USER:PASSWORD@HOST:PORT/DATABASE$"):
        address(text)


def test_our_own_parameter_does_not_reach_libpq():
    plain = address("postgresql://me:secret@db/shop?sslmode=require")
    assert address("postgresql://me:secret@db/shop?allow_empty=ON&sslmode=require") == plain._replace(allows_empty=True)
    assert address("postgresql://me:secret@db/shop?sslmode=require&allow_empty=off") == plain
    with pytest.raises(Failed, match="^allow_empty in the URL must be on or off$"):
        address("postgresql://me:secret@db/shop?allow_empty=perhaps")


def test_error_leaves_out_the_statement():
    assert first_error("warning: x\npg_restore: error: ERROR:  no.\nCommand was: password 'x'") == "pg_restore: error: ERROR: no"

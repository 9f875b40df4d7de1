"""How an import reads the source's changes and its schema, and how far it raises sequences."""
import random
import struct

import pytest

from fluxpg.common.errors import Failed
from fluxpg.importing import errors, schema, sequences, stream
from fluxpg.importing.redefinition import opposite

UNCHANGED = object()


def row(*values):
    return struct.pack(">H", len(values)) + b"".join(
        b"n" if value is None else b"u" if value is UNCHANGED else b"t" + struct.pack(">I", len(value)) + value for value in values)


def decoded(*messages):
    """Of the table 7, whose key is its second column."""
    columns = b"".join(bytes([is_key]) + name + b"\0" + bytes(8) for is_key, name in ((0, b"n"), (1, b"id")))
    decoder = stream.Decoder()
    for message in (b"B" + bytes(16) + struct.pack(">I", 900), b"R\0\0\0\7public\0t\0d\0\2" + columns, *messages):
        assert decoder.read(message) is None
    done = decoder.read(b"C" + bytes(9) + struct.pack(">Q", 4711) + bytes(8))
    assert (done.xid, done.end) == (900, 4711)
    return done.changes


def test_old_and_new_keys_count():
    changes = decoded(b"I\0\0\0\7N" + row(None, b"1"), b"U\0\0\0\7K" + row(None, b"2") + b"N" + row(b"x", b"3"),
                      b"U\0\0\0\7K" + row(None, b"4") + b"N" + row(b"x", UNCHANGED), b"D\0\0\0\7K" + row(None, b"5"))
    assert changes.keys(7, ["id"]) == {(text,) for text in "12345"}
    assert changes.keys(7, ["n"]) is None


@pytest.mark.parametrize("message", [b"T\0\0\0\1\0\0\0\0\7", b"U\0\0\0\7N" + row(b"x", UNCHANGED)])
def test_unknown_keys_stand_for_the_whole_table(message):
    assert decoded(b"I\0\0\0\7N" + row(None, b"1"), message, b"I\0\0\0\7N" + row(None, b"2")).keys(7, ["id"]) is None


def test_too_many_keys_stand_for_the_whole_table(monkeypatch):
    monkeypatch.setattr(stream, "MOST_BYTES", 200)
    assert decoded(*(b"I\0\0\0\7N" + row(None, b"%d" % n) for n in range(3))).keys(7, ["id"]) is None


@pytest.mark.parametrize("base", [1000, 2 ** 32 - 2, 5 * 2 ** 32 - 2])
def test_snapshot_sees_what_had_ended(base):
    snapshot = stream.Snapshot(f"{base}:{base + 9}:{base},{base + 6}")
    assert [step for step in (-1, 0, 1, 5, 6, 8, 9, 10) if snapshot.sees((base + step) % 2 ** 32)] == [-1, 1, 5, 8]


def header(number, name, kind):
    return (f"--\n-- TOC entry {number} (class 1259 OID 1{number})\n-- Dependencies: 3 4\n"
            f"-- Name: {name}; Type: {kind}; Schema: public; Owner: app\n-- Data Pos: 0\n--\n\n")


def test_text_that_looks_like_a_header_stays_text():
    body = "CREATE VIEW v AS SELECT '\n" + header(9, "x", "TABLE") + "';"
    script = header(5, "t", "TABLE") + "CREATE TABLE t ();\n\n\n" + header(6, "v", "VIEW") + body + "\n\n\n-- Completed on Monday\n\n"
    listing = "5; 1259 15 TABLE public t app\n6; 1259 16 VIEW public v app\n"
    assert [(each.key, each.needs, each.text) for each in schema.parse(script, listing)] == [
        ("table public.t", [3, 4], "CREATE TABLE t ();"), ("view public.v", [3, 4], body)]
    with pytest.raises(Failed, match="lists 3 objects, and prints 2"):
        schema.parse(script, listing + "7; 1259 17 TABLE public u app\n")
    with pytest.raises(Failed, match="its own dump"):
        schema.parse(script + header(5, "t", "TABLE"), listing)


@pytest.mark.parametrize("kind, text, statements", [
    ("ACL", 'REVOKE ALL ON TABLE t FROM app;\nGRANT SELECT ON TABLE t TO "a TO b;" WITH GRANT OPTION;',
     ['REVOKE SELECT ON TABLE t FROM "a TO b;" CASCADE', "GRANT ALL ON TABLE t TO app"]),
    ("COMMENT", 'COMMENT ON TABLE "it IS so" IS \'x IS y\';', ['COMMENT ON TABLE "it IS so" IS NULL']),
    ("TABLE", "CREATE TABLE t ();", [])])
def test_opposite(kind, text, statements):
    assert opposite(schema.Entry(1, (0, 0), [], kind, "t", text)) == statements


def test_raised_sequence_keeps_its_steps_and_most_of_its_room():
    chance = random.Random(1)
    for _ in range(2000):
        step, limit = chance.choice([1, 1, 7, -1, -10]), chance.choice([2 ** 15, 2 ** 31, 2 ** 63]) - 1
        sign, taken = (1 if step > 0 else -1), chance.randrange(1, chance.choice([100, limit // 2]))
        value = sequences.raised([sign, sign * taken], sign, step, *sorted((sign, sign * limit)))
        assert (value - sign) % step == 0 and taken + min(10_000, limit // 300) <= sign * value <= taken + (limit - taken) // 9


@pytest.mark.parametrize("error, passes", [
    ("server closed the connection unexpectedly", True), ("canceling statement due to lock timeout", True),
    ('column "timeout" of relation "jobs" does not exist', False), ("the table public.connection cannot be made here", False)])
def test_names_do_not_make_an_error_pass(error, passes):
    assert errors.may_pass(error) == passes

"""What earlier releases have stored about backups and dumps is read in today's form."""
import io
import json
import zipfile

import pytest

from fluxpg.backup import old_records, origin, ownership
from fluxpg.backup.claim import Claim
from fluxpg.backup.dumps import contents
from fluxpg.backup.moments import parse_logged
from fluxpg.backup.settings import RESTORED, Settings

NOON = "2020-12-24 12:00:00+00:00"


def test_later_restore_to_the_same_point_counts():
    found = old_records.claim(Claim("1", restore_points=("noon shop/", "noon shop", "noon /"), first_timelines={"noon shop": 43}))
    assert (found.restore_points, found.first_timelines) == (("noon shop", "noon /"), {"noon shop": 43, "noon /": 1})


def test_origin_names_its_restore_point_as_the_claim_does(monkeypatch, tmp_path):
    monkeypatch.setattr(origin, "DATA", tmp_path)
    (tmp_path / origin.FILE).write_text(json.dumps({"name": "x", "timeline": 22, "reached": 5, "wish": "noon shop/"}))
    assert origin.read() == origin.Origin("x", 22, 5, "noon shop")


@pytest.mark.parametrize("target, is_used", [(NOON, True), ("2020-12-24 10:00:00+00:00", False), ("2020-12-24 14:00:00+00:00", False),
                                             ("", False)])
def test_restore_without_an_origin_has_used_a_time_between_its_end_and_its_run(monkeypatch, tmp_path, target, is_used):
    monkeypatch.setattr(origin, "DATA", tmp_path)
    (tmp_path / RESTORED).write_text(f"{parse_logged(NOON) + 3600}\nthe commit of 2020-12-24 11:00:00+00")
    assert ownership._own_restore_point(Settings("shop", "", target=target)) == (target if is_used else "")


def test_dump_without_the_later_fields_opens():
    database = {"name": "shop", "file": "1.dump", "size": 1, "settings": {}, "roles": [], "tables": [], "numbers": {}, "pins": [],
                "filled_views": [], "doubtful": []}
    with zipfile.ZipFile(io.BytesIO(), "w") as archive:
        archive.writestr(contents.LIST, json.dumps({"format": 1, "major": 17, "databases": [database]}))
        assert contents.read(archive) == contents.Contents(17, [contents.Database(**database, extensions={})], {})

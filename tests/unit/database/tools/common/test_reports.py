"""A report is whole or missing, whatever its texts hold."""
import json

from fluxpg.common import report
from fluxpg.common.report import Condition, Report


def test_text_that_is_no_utf8_leaves_the_report_readable(tmp_path):
    file = tmp_path / "reports/backups.json"
    report.write(str(file), Report([Condition("backups-fail", "store", "s\udcfcd\nsüd")], "well", figures={"newest": 7}))
    assert json.loads(file.read_bytes().decode())["conditions"][0]["text"] == "s?d\nsüd"
    assert report.read(file) == Report([Condition("backups-fail", "store", "s?d\nsüd")], "well", figures={"newest": 7})


def test_report_that_cannot_be_replaced_is_removed(tmp_path):
    file = tmp_path / "backups.json"
    report.write(str(file), Report(summary="well"))
    (tmp_path / "backups.json~").symlink_to("/dev/full")
    report.write(str(file), Report(summary="worse"))
    assert list(tmp_path.iterdir()) == [] and report.read(file) == Report()

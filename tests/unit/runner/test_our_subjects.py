"""tests/subjects.yml fits this repository. Its lists of tests need a full build, so `tests/run all` checks those."""
import pathlib
import re

import pytest

from runner.subjects import Subjects, matches

ROOT = pathlib.Path(__file__).resolve().parents[3]


@pytest.fixture(scope="module")
def subjects():
    with pytest.MonkeyPatch.context() as patch:
        patch.chdir(ROOT)
        yield Subjects()


def test_each_entry_names_a_file(subjects):
    entries = {entry.removeprefix("!") for subject in subjects.by_name.values() for entry in subject.code + subject.uses}
    assert [entry for entry in entries if not any(matches(file, [entry]) for file in subjects.files)] == []


def test_page_counts_only_for_the_tests_that_name_it(subjects):
    pages = [file for file in subjects.files if file.endswith(".md") or file.startswith("docs/")]
    assert not subjects.common.intersection(pages)
    for name, subject in subjects.by_name.items():
        concerned = {page for page in pages if matches(page, subject.code) or matches(page, subject.uses)}
        assert not subject.tests or concerned <= set(subject.code), name


def test_each_page_with_a_transcript_is_listed(subjects):
    found = [file for file in subjects.files if file.endswith(".md") and "bash\nbuild/bin/fluxpg-sim replay" in (ROOT / file).read_text()]
    assert sorted(found) == sorted(subjects.by_name["transcripts"].code)


def test_no_test_that_types_a_page_changes_the_path(subjects):
    for file in subjects.files:
        if file.startswith(("tests/containers/", "tests/update/")) and re.search(r"reader import|docs/", text := (ROOT / file).read_text()):
            assert not re.search(r"\bPATH=", text), file

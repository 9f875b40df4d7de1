"""A plugin of pytest that gives each test its place of places.txt, and adds the option --place."""
import pathlib

import pytest

TESTS = pathlib.Path(__file__).resolve().parent
ROWS = [line.split() for line in (TESTS / "places.txt").read_text().splitlines() if not line.startswith("#")]
FOLDERS = {place: folders for place, _when, _needs, *folders in ROWS}
PARTS = 4


def place_of(item):
    if item.get_closest_marker("weekly"):
        return "weekly"
    place = "claims" if item.get_closest_marker("claim") else place_of_folder(item)
    if "both_majors" in item.fixturenames and place != "upgrade":  # no further shard spends the time to compile PostgreSQL 18
        return "majors"
    return place


def place_of_folder(item):
    for place, folders in FOLDERS.items():
        if any(item.path.is_relative_to(TESTS / folder) for folder in folders):
            return place
    raise pytest.UsageError(f"{item.nodeid} has no place, because no row of tests/places.txt has its folder.")


def in_groups(items):
    """Lists of the tests that share a cluster. The longest come first, so that no worker begins one at the end of a run."""
    groups = {}
    for item in items:
        shared = item.get_closest_marker("xdist_group")
        groups.setdefault(shared.args[0] if shared else item, []).append(item)
    return sorted(groups.values(), key=len, reverse=True)


def pytest_addoption(parser):
    choices = [*FOLDERS, *(f"{place}/{part}" for place in FOLDERS for part in range(1, PARTS + 1))]
    parser.addoption("--place", choices=choices, metavar="PLACE[/N]", help="only this place of tests/places.txt, or its Nth quarter")


@pytest.hookimpl(tryfirst=True)  # before -k and -m, so that these do not change the quarters
def pytest_collection_modifyitems(config, items):
    places = {item: place_of(item) for item in items}
    wanted, _, part = (config.getoption("place") or "").partition("/")
    if not wanted:
        return
    groups = in_groups(item for item in items if places[item] == wanted)
    if part:
        groups = groups[int(part) - 1::PARTS]
    items[:] = [item for group in groups for item in group]

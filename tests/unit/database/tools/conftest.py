import pathlib
import sys

import pytest

ROOT = pathlib.Path(__file__).resolve().parents[4]
sys.path.insert(0, str(ROOT / "database/tools"))


@pytest.fixture
def data_contents(monkeypatch):
    """The tools ask the program of this build."""
    program = ROOT / "build/bin/data-contents"
    assert program.exists(), "run: cmake --build --preset release --target data-contents"
    monkeypatch.setattr("fluxpg.common.data_contents.PROGRAM", program)

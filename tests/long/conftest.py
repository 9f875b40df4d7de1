"""Long tests may use the fixtures of the container tests."""
import pathlib
import sys

TESTS = pathlib.Path(__file__).resolve().parents[1]
sys.path += [str(TESTS), str(TESTS / "containers")]
from containers.conftest import *  # noqa: E402, F401, F403

"""Each mutant of the module and the pool fails the test that its table in tests/mutants names."""
import runpy

import pytest

from images import MUTANTS, play, with_mutants

IN_C = [mutant for mutant in runpy.run_path(str(MUTANTS / "mutate.py"))["read_tables"]() if mutant.is_in_c]


@pytest.fixture(scope="module")
def mutated(image):
    return with_mutants(image)


@pytest.mark.parametrize("mutant", IN_C, ids=lambda mutant: mutant.name)
def test_mutant_is_noticed(mutated, mutant):
    """An error of the test's set-up would not count."""
    assert mutant.test
    output = play(mutated, mutant.test, FLUXPG_MUTANT=mutant.name)
    assert output.splitlines()[-1].startswith("1 failed")
    assert mutant.symptom in output

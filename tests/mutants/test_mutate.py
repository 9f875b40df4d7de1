"""A copy does what its source does until a mutant is enabled, and a table that no longer fits is refused."""
import subprocess

import pytest

import mutate
from mutate import Change, Misfit, Mutant

SOURCE = """#include <cstdio>
#include <cstdlib>
int enabled_mutant;
int needed(int voters) {
  if (voters == 0) return -1;  // voters / 2 + 1
  int votes = 0;
  votes += voters / 2 +
           1;
  return votes;
}
int main(int, char** arguments) {
  enabled_mutant = std::atoi(arguments[1]);
  std::printf("%d %d %d", needed(0), needed(5), __LINE__);
}
"""


def mutant(**change):
    return Mutant("careless", "votes.yaml", [Change("rule.cpp", **change)])


def test_each_switch_changes_only_its_own_place(tmp_path):
    mutants = [mutant(text="voters / 2 + 1", becomes="1"), mutant(text="`voters / 2` + 1", becomes="voters"),
               mutant(text="voters == 0", becomes="false"), mutant(text="votes += voters/2+1;", becomes=""),
               mutant(before="votes +=", add="return 9;")]
    (tmp_path / "rule.cpp").write_text(mutate.mutated("rule.cpp", SOURCE, mutants))
    subprocess.run(["c++", "-o", "rule", "rule.cpp"], cwd=tmp_path, check=True)
    printed = [subprocess.check_output([tmp_path / "rule", str(number)], text=True) for number in range(-1, len(mutants))]
    assert printed == ["-1 3 13", "-1 1 13", "-1 6 13", "1 3 13", "-1 0 13", "-1 9 13"]


@pytest.mark.parametrize("change, reason", [
    ({"text": "voters / 3"}, "0 times"),
    ({"text": "votes"}, "3 times"),
    ({"text": "`voters / 2"}, "one marked part"),
    ({"before": "return -1;", "add": "return 0;"}, "does not begin a statement of a block"),
])
def test_misfit_names_its_mutant(change, reason):
    with pytest.raises(Misfit, match=f"votes.yaml: the mutant careless does not fit rule.cpp, because .*{reason}"):
        mutate.mutated("rule.cpp", SOURCE, [mutant(**change)])


def test_missing_file_is_refused(tmp_path):
    with pytest.raises(Misfit, match="rule.cpp has mutants, but is no source file"):
        mutate.write_copies(tmp_path / "copies", [mutant(text="votes")], root=tmp_path)

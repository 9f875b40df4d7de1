"""PostgreSQL, the module and PgBouncer check their assertions, while the tests run that send them the most unusual input."""
import pytest

from images import play, with_assertions
from waiting import run

pytestmark = pytest.mark.alone  # the first one compiles PostgreSQL
RANDOM = "containers/ports/test_random_sessions.py"
TESTS = {"regress": "postgres/test_own_suites.py::test_suite_has_the_same_results[regress-local_reads]",
         "isolation": "postgres/test_own_suites.py::test_suite_has_the_same_results[isolation-local_reads]",
         "messages": f"{RANDOM}::test_any_sequence_of_messages_gets_the_answer_of_postgresql[local_reads-1-2]",
         "sessions": f"{RANDOM}::test_every_answer_is_that_of_postgresql[local_reads-1-2]",
         "transactions": f"{RANDOM}::test_transactions_move_at_any_point[1-2]",
         "migrations": f"{RANDOM}::test_no_cache_or_clock_changes_an_answer[local_reads-1-4]",
         "overtaken": "containers/ports/test_overtaken_transactions.py",
         "statements": "containers/ports/test_moved_statements.py",
         "lost_data": "containers/ports/test_lost_data.py"}
ASK = "cd /tmp && PATH=/usr/lib/postgresql/$PG_MAJOR/bin:$PATH && initdb -N data > log && postgres-with-module -D data -C debug_assertions"


@pytest.mark.parametrize("name", TESTS)
def test_no_assertion_fails(image, name):
    checked = with_assertions(image)
    assert run("docker", "run", "--rm", "--user=postgres", checked, "sh", "-c", ASK).stdout == "on\n"
    summary = play(checked, TESTS[name]).splitlines()[-1]
    assert "passed" in summary and "failed" not in summary and "error" not in summary

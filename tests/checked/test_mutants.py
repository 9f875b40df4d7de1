"""Each guard of the module and the pool has a test that fails without it. database/guards.h says how one is turned off."""
import re

import pytest

from cluster import ROOT
from images import play, variant

# The files are in containers/ports.
KILLERS = {
    # Commits
    "commit-holds-signals": "test_unconfirmed_commits.py::test_no_signal_ends_the_wait",
    "no-commit-after-stop": "test_unconfirmed_commits.py::test_restarted_primary_shows_only_confirmed_commits[KILL]",
    "inherited-commits-wait": "test_unconfirmed_commits.py::test_restarted_primary_shows_only_confirmed_commits[session]",
    "commit-appears-whole": "test_whole_commits.py::test_new_rows_never_meet_old_definitions",
    "endless-chain-is-refused": "../healing/test_module.py::test_explain_of_a_statement_that_executes_itself_fails",
    "clients-yield": "../healing/test_precedence.py::test_client_yields_whatever_its_name[shop-6432]",
    "clients-have-own-cores": "../healing/test_precedence.py::test_quota_separates_the_cores_until_it_is_gone",
    # A standby's way to a new primary
    "begun-segment-is-not-sent": "../healing/test_new_timeline.py::test_only_what_is_missing_is_sent[False]",
    "own-wal-is-checked": "../healing/test_new_timeline.py::test_damaged_bytes_come_from_the_primary",
    "own-wal-ends-at-fork": "../healing/test_new_timeline.py::test_bytes_beyond_the_fork_do_not_enter_the_new_timeline",
    # Local reads
    "commit-awaits-holders": "test_local_reads.py::test_dead_holder_holds_up_one_commit_and_gets_its_lease_back",
    "old-leases-are-waited-out": "../healing/test_module.py::test_promoted_standby_waits_for_the_old_lease",
    "read-awaits-replay": "test_local_reads.py::test_late_standby_costs_no_answer",
    "only-listed-functions": "test_local_reads.py::test_postgresql_decides_what_is_a_read",
    "ticket-is-signed": "test_local_reads.py::test_ticket_is_for_one_role_and_password",
    "same-settings": "test_whole_commits.py::test_reader_follows_a_reload_of_the_primary",
    "each-answer-has-its-position": "test_whole_commits.py::test_pool_sees_its_asynchronous_commit_however_it_ends[chain]",
    "later-commits-are-not-awaited": "test_whole_commits.py::test_statement_after_a_read_waits_for_no_later_commit",
    "only-same-settings-are-shown": "test_local_reads.py::test_postgresql_decides_what_is_a_read",
    "same-defaults": "test_local_state.py::test_other_defaults_keep_settings_at_the_primary",
    "role-is-known-by-id": "test_local_state.py::test_new_role_with_an_old_name_reaches_the_primary",
    "reset-needs-all-entries": "test_local_state.py::test_reset_drops_statements_that_the_router_could_not_keep",
    "new-password-awaits-holders": "test_local_state.py::test_asynchronous_lock_holds_at_once[password]",
    "records-do-not-move": "test_local_state.py::test_cursor_that_cannot_move_is_declared_at_the_primary[record]",
    "login-trigger-needs-primary": "test_local_state.py::test_login_trigger_runs_at_the_primary",
    "connection-limit-needs-primary": "test_local_state.py::test_connection_limit_counts_the_sessions_of_the_primary",
    "snapshot-does-not-move": "test_local_transactions.py::test_repeatable_read_keeps_its_snapshot",
    "cursor-does-not-move": "test_local_transactions.py::test_suspended_portal_goes_on",
    "limited-transaction-needs-primary": "test_local_transactions.py::test_transaction_counts_for_a_connection_limit",
    "timeout-moves": "test_local_transactions.py::test_timeout_counts_from_the_start_of_the_transaction",
    "locks-move": "test_overtaken_transactions.py::test_migration_waits_for_a_reader_of_its_pool",
    "overtaken-transaction-fails": "test_overtaken_transactions.py::test_next_statement_fails[write]",
    "refusal-leaves-no-plan": "test_local_answers.py::test_refusal_that_a_function_handles_stays_in_no_plan",
    "try-gets-share-of-timeout": "test_local_answers.py::test_try_takes_only_a_share_of_the_timeout",
    "clock-is-the-primarys": "test_local_answers.py::test_time_never_runs_backwards",
    # Sharing a session
    "functions-are-compiled-again": "test_caches.py::test_new_client_follows_a_migration_in_the_same_session[variable]",
    "domains-are-read-again": "test_caches.py::test_new_client_follows_a_migration_in_the_same_session[domain]",
    "indexes-are-read-again": "test_caches.py::test_new_client_follows_a_migration_in_the_same_session[index]",
    "caches-need-handover": "test_caches.py::test_clients_with_the_same_state_have_their_own_functions",
    "aged-session-takes-no-login": "test_caches.py::test_new_client_gets_the_first_cursor",
    "unknown-code-spends": "test_sharing.py::test_only_known_code_leaves_a_session_shareable[moves]",
    "named-session-is-not-shared": "test_sharing.py::test_process_id_of_a_moved_client_names_no_other[pg_cancel_backend]",
    "old-id-is-not-used-again": "test_sharing.py::test_new_session_does_not_get_the_id_of_a_client",
    "role-is-checked-again": "test_sharing.py::test_locked_client_cannot_go_on[role]",
    "database-is-checked-again": "test_sharing.py::test_locked_client_cannot_go_on[database]",
    "settings-are-sealed": "test_sharing.py::test_pool_cannot_make_up_a_setting",
    "only-owners-end-sessions": "test_sharing.py::test_refused_statement_ends_no_free_session",
    "packet-stays-whole": "test_one_session.py::test_rest_of_a_packet_runs_in_no_other_session",
    "stray-end-of-copy-is-forgotten": "test_one_session.py::test_end_without_a_copy_shifts_no_answer[fail]",
    "failed-copy-spends": "test_one_session.py::test_sync_within_a_failed_copy_shifts_no_answer",
    "unnamed-is-not-inherited": "test_one_session.py::test_unnamed_statement_is_not_inherited",
    "failed-parse-is-forgotten": "test_one_session.py::test_unnamed_statement_that_was_never_parsed_runs_nowhere[skipped]",
    "own-parse-may-fail": "test_one_session.py::test_unnamed_statement_outlasts_an_error_in_a_pipeline",
    # A pool's own connections
    "pool-shows-certificate": "test_direct_sessions.py::test_primary_admits_only_a_pool_of_its_cluster",
    "primary-shows-certificate": "test_direct_sessions.py::test_pool_trusts_only_a_primary_of_its_cluster",
    "haproxy-ends-direct-session": "test_direct_sessions.py::test_session_on_a_frozen_primary_ends_when_that_is_replaced",
    # The rights of code that a tool makes run
    "function-runs-as-owner": "../backups/test_code_in_database.py::test_code_runs_as_its_owner",
    "statement-runs-as-owner": "../backups/test_code_in_database.py::test_code_runs_as_its_owner",
    "expression-borrows-nothing": "../backups/test_code_in_database.py::test_check_gets_no_rights_of_a_superuser",
    # Moves
    "move-is-partial": "test_moved_statements.py::test_move_costs_what_the_next_statement_needs[protocol]",
    "dropped-stays-dropped": "test_moved_statements.py::test_dropped_statement_does_not_come_back",
    "delivery-needs-id": "test_moved_statements.py::test_client_cannot_deliver_a_statement",
    "unlogged-data-ends-client": "test_lost_data.py::test_user_of_unlogged_data_moves_but_ends_with_a_crash",
    "lost-commit-ends-client": "test_lost_data.py::test_client_ends_only_if_its_commit_is_lost",
    # Limits
    "clients-leave-reserve": "../operating/test_psql.py::test_leaked_sessions_leave_room_for_the_cluster",
    "own-roles-use-reserve": "../operating/test_psql.py::test_leaked_sessions_leave_room_for_the_cluster",
    "names-forge-no-line": "../operating/test_logs.py::test_names_of_a_client_forge_no_line",
    "pins-have-a-limit": "test_kept_sessions.py::test_pinned_clients_leave_sessions_to_the_others",
    "late-pins-have-a-limit": "test_limits.py::test_each_way_to_pin_has_the_limit[seed]",
    "large-state-counts-as-pin": "test_limits.py::test_each_way_to_pin_has_the_limit[statements]",
    "pins-leave-sessions": "test_limits.py::test_pinned_clients_never_have_the_last_sessions",
    "pins-count-as-connections": "test_limits.py::test_pinned_session_counts_for_the_limit_at_other_ports",
    "role-has-a-limit": "test_limits.py::test_role_holds_no_more_sessions_than_its_limit[listen]",
    "settings-have-a-limit": "test_limits.py::test_large_state_pins_until_it_is_gone[setting]",
    "state-has-a-limit": "test_limits.py::test_large_state_pins_until_it_is_gone[statements]",
    "unnamed-has-a-limit": "test_limits.py::test_large_state_pins_until_it_is_gone[unnamed]",
    "all-state-has-a-limit": "test_limits.py::test_state_of_all_clients_has_a_limit",
    "requests-have-a-limit": "test_limits.py::test_messages_after_an_error_have_a_limit",
    "sequences-in-pages": "test_limits.py::test_many_sequences_cost_no_traffic[kept]",
    "login-has-a-limit": "test_limits.py::test_login_packet_has_a_limit",
    "guesses-have-a-limit": "test_limits.py::test_stranger_guesses_ten_passwords_a_second_at_each_port",
}

# The test of such a guard must fail for this reason and no other.
SYMPTOMS = {
    "own-wal-is-checked": "differ: byte",
    "own-wal-ends-at-fork": "differ: byte",
}


def test_each_guard_has_a_test():
    sources = "".join(path.read_text() for path in (ROOT / "database").rglob("*.c"))
    assert set(re.findall(r'holds\("([^"]+)"\)', sources)) == set(KILLERS)


@pytest.mark.parametrize("guard", KILLERS)
def test_mutant_is_noticed(image, guard):
    """An error of the test's set-up would not count."""
    output = play(variant(image, "mutants"), f"containers/ports/{KILLERS[guard]}", FLUXPG_MUTANT=guard)
    assert output.splitlines()[-1].startswith("1 failed")
    if guard in SYMPTOMS:
        assert SYMPTOMS[guard] in output

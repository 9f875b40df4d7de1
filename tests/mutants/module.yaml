# The module in PostgreSQL. Each name says the rule that its mutant lacks.

- name: commit-holds-signals
  test: containers/ports/test_unconfirmed_commits.py::test_no_signal_ends_the_wait
  changes:
    - file: database/extension/commits.c
      text: holds_signals = `true`;
      becomes: false

- name: no-commit-after-stop
  test: containers/ports/test_unconfirmed_commits.py::test_restarted_primary_shows_only_confirmed_commits[KILL]
  changes:
    - file: database/extension/commits.c
      text: server_is_stopping()
      becomes: false

- name: inherited-commits-wait
  test: containers/ports/test_unconfirmed_commits.py::test_restarted_primary_shows_only_confirmed_commits[session]
  changes:
    - file: database/extension/commits.c
      text: '!standbys_have(inherited)'
      becomes: false

- name: commit-appears-whole
  test: containers/ports/test_whole_commits.py::test_new_rows_never_meet_old_definitions
  changes:
    - file: database/extension/commits.c
      text: if (`event == XACT_EVENT_COMMIT`)
      becomes: false

- name: endless-chain-is-refused
  test: containers/healing/test_module.py::test_explain_of_a_statement_that_executes_itself_fails
  changes:
    - file: database/extension/common/definitions.c
      text: refuse_endless_chain(statement);
      becomes: ''

- name: clients-yield
  test: containers/healing/test_precedence.py::test_client_yields_whatever_its_name[shop-6432]
  changes:
    - file: database/extension/precedence.c
      text: (void)setpriority(PRIO_PROCESS, 0, FLUXPG_PRIORITY_OF_CLIENTS);
      becomes: ''

- name: refused-login-does-not-yield
  test: containers/healing/test_precedence.py::test_refused_login_ends_without_yielding
  changes:
    - file: database/extension/precedence.c
      text: if (has_decided || `event != XACT_EVENT_PRE_COMMIT`)
      becomes: (event != XACT_EVENT_PRE_COMMIT && event != XACT_EVENT_ABORT)

- name: set-up-does-not-yield
  test: containers/first_start/test_first_start.py::test_set_up_does_not_yield_to_the_logins_that_wait_for_it
  changes:
    - file: database/extension/precedence.c
      text: if (works_for_clients() && `is_being_set_up()`)
      becomes: false

- name: clients-have-own-cores
  test: containers/healing/test_precedence.py::test_quota_separates_the_cores_until_it_is_gone
  changes:
    - file: database/extension/precedence.c
      text: move_to_cores_of_clients();
      becomes: ''

- name: begun-segment-is-not-sent
  test: containers/healing/test_new_timeline.py::test_only_what_is_missing_is_sent[False]
  changes:
    - file: database/extension/following.c
      before: load_file("$libdir/libpqwalreceiver", false);
      add: return;

- name: alter-system-is-refused
  test: containers/operating/test_settings.py::test_alter_system_is_refused_everywhere
  symptom: DID NOT RAISE
  changes:
    - file: database/extension/unsafe_ddl.c
      text: is_being_set_up() && !RecoveryInProgress()
      becomes: true

- name: former-primary-waits-for-successor
  test: containers/failover/test_replaced_primary.py::test_primary_that_is_cut_off_gives_no_old_value
  symptom: DID NOT RAISE
  changes:
    - file: database/extension/leases/former_primary.c
      text: return !has_heard_of_primary;
      becomes: return false;

- name: former-primary-remembers
  test: containers/failover/test_replaced_primary.py::test_primary_that_is_cut_off_gives_no_old_value
  symptom: may have been replaced
  changes:
    - file: database/extension/leases/former_primary.c
      text: access(mark, F_OK) == 0
      becomes: false

- name: untrusted-superuser-is-refused
  test: containers/operating/test_untrusted.py::test_no_superuser_gets_in
  symptom: DID NOT RAISE
  changes:
    - file: database/extension/superusers.c
      text: OidIsValid(role) && superuser_arg(role)
      becomes: '!OidIsValid(role)'

- name: subscription-reports-wait
  test: containers/failover/test_capture.py::test_subscription_gets_again_what_a_failover_has_lost
  symptom: a row was skipped
  changes:
    - file: database/extension/subscriptions.c
      text: SyncRepRequested()
      becomes: true

- name: own-wal-is-checked
  test: containers/healing/test_new_timeline.py::test_damaged_bytes_come_from_the_primary
  symptom: 'differ: byte'
  changes:
    - file: database/extension/following.c
      text: begun.end = end_of_valid_records(&begun);
      becomes: ''

- name: own-wal-ends-at-fork
  test: containers/healing/test_new_timeline.py::test_bytes_beyond_the_fork_do_not_enter_the_new_timeline
  symptom: 'differ: byte'
  changes:
    - file: database/extension/following.c
      text: '*own != wanted || fork != InvalidXLogRecPtr'
      becomes: false

- name: commit-awaits-holders
  test: containers/ports/test_local_reads.py::test_dead_holder_holds_up_one_commit_and_gets_its_lease_back
  changes:
    - file: database/extension/reads/waits.c
      text: (SyncRepRequested() || changes_logins)
      becomes: false

- name: old-leases-are-waited-out
  test: containers/healing/test_module.py::test_promoted_standby_waits_for_the_old_lease[resumed]
  changes:
    - file: database/extension/reads/waits.c
      text: await_old_leases();
      becomes: ''

- name: statement-needs-evidence
  test: containers/healing/test_own_lease.py::test_replaced_primary_refuses_each_way_to_read
  changes:
    - file: database/extension/leases/leadership.c
      text: '!knows_without_etcd(arrived)'
      becomes: false

- name: utility-needs-evidence
  test: containers/healing/test_own_lease.py::test_replaced_primary_refuses_each_way_to_read
  changes:
    - file: database/extension/leases/leadership.c
      text: '!IsA(utility->statement, TransactionStmt)'
      becomes: false

- name: error-needs-evidence
  test: containers/healing/test_own_lease.py::test_replaced_primary_refuses_each_way_to_read
  changes:
    - file: database/extension/leases/leadership.c
      text: type == PqMsg_ErrorResponse
      becomes: false

- name: name-alone-is-no-program
  test: containers/healing/test_own_lease.py::test_replaced_primary_refuses_each_way_to_read
  changes:
    - file: database/extension/leases/leadership.c
      text: strcmp(port->user_name, "postgres") == 0
      becomes: true

- name: own-lease-needs-quorum
  test: containers/healing/test_own_lease.py::test_replaced_primary_refuses_each_way_to_read
  changes:
    - file: database/extension/leases/confirmations.c
      text: quorum_has_flushed(record)
      becomes: true

- name: own-lease-is-waited-out
  test: containers/healing/test_own_lease.py::test_new_primary_waits_until_the_lease_is_over
  changes:
    - file: database/extension/leases/confirmations.c
      text: else if (`StandbyMode`)
      becomes: false

- name: own-lease-begins-before-its-record
  test: containers/healing/test_own_lease.py::test_late_confirmation_gives_no_new_lease
  changes:
    - file: database/extension/leases/own_lease.c
      text: asked + USABLE_FOR
      becomes: boot_time() + USABLE_FOR

- name: lone-primary-needs-no-lease
  test: containers/healing/test_own_lease.py::test_primary_that_needs_no_standby_needs_no_lease
  changes:
    - file: database/extension/leases/leadership.c
      text: needs_no_standby()
      becomes: false

- name: leader-key-is-evidence
  test: containers/failover/test_replaced_primary.py::test_primary_answers_while_its_standbys_confirm_nothing
  changes:
    - file: database/extension/leases/leadership.c
      text: return `has_key`;
      becomes: false

- name: closed-question-is-no-evidence
  test: containers/healing/test_own_lease.py::test_each_statement_needs_its_own_yes_from_patroni
  changes:
    - file: database/extension/leases/leader_key.c
      text: read(question, &yes, sizeof(yes)) == sizeof(yes)
      becomes: read(question, &yes, sizeof(yes)) >= 0

- name: read-awaits-replay
  test: containers/ports/test_local_reads.py::test_late_standby_costs_no_answer
  changes:
    - file: database/extension/reads/standby.c
      text: GetXLogReplayRecPtr(NULL) < needed
      becomes: false

- name: only-listed-functions
  test: containers/ports/test_local_reads.py::test_postgresql_decides_what_is_a_read
  changes:
    - file: database/extension/reads/refusals.c
      text: '!may_run_on_standby(function)'
      becomes: false

- name: ticket-is-signed
  test: containers/ports/test_local_reads.py::test_ticket_is_for_one_role_and_password
  changes:
    - file: database/extension/reads/tickets.c
      text: timingsafe_bcmp(ticket, expected, SIGNATURE_DIGITS) == 0
      becomes: true

- name: same-settings
  test: containers/ports/test_whole_commits.py::test_reader_follows_a_reload_of_the_primary
  changes:
    - file: database/extension/reads/standby.c
      text: digest == digest_of_settings()
      becomes: true

- name: each-answer-has-its-position
  test: containers/ports/test_whole_commits.py::test_pool_sees_its_asynchronous_commit_however_it_ends[chain]
  changes:
    - file: database/extension/reads/primary.c
      text: if (is_further_row || `!has_readers()`)
      becomes: true

- name: later-commits-are-not-awaited
  test: containers/ports/test_whole_commits.py::test_statement_after_a_read_waits_for_no_later_commit
  changes:
    - file: database/extension/reads/waits.c
      text: '!has_no_record_yet && !has_later_record'
      becomes: true

- name: only-same-settings-are-shown
  test: containers/ports/test_local_reads.py::test_postgresql_decides_what_is_a_read
  changes:
    - file: database/extension/reads/refusals.c
      text: '!is_same_on_primary(setting)'
      becomes: false

- name: same-defaults
  test: containers/ports/test_local_state.py::test_other_defaults_keep_settings_at_the_primary
  changes:
    - file: database/extension/reads/standby.c
      text: defaults != digest_of_defaults()
      becomes: false

- name: role-is-known-by-id
  test: containers/ports/test_local_state.py::test_new_role_with_an_old_name_reaches_the_primary
  changes:
    - file: database/extension/pool/settings.c
      text: '!is_among(contents.names, present_roles())'
      becomes: false

- name: reset-needs-all-entries
  test: containers/ports/test_local_state.py::test_reset_drops_statements_that_the_router_could_not_keep
  changes:
    - file: database/extension/reads/refusals.c
      text: if (`drops_entries`)
      becomes: false

- name: new-password-awaits-holders
  test: containers/ports/test_local_state.py::test_asynchronous_lock_holds_at_once[password]
  changes:
    - file: database/extension/reads/waits.c
      text: has_changed_logins()
      becomes: false

- name: records-do-not-move
  test: containers/ports/test_local_state.py::test_cursor_that_cannot_move_is_declared_at_the_primary[record]
  changes:
    - file: database/extension/pool/cursors.c
      text: '!has_lasting_types(portal->tupDesc)'
      becomes: false

- name: login-trigger-needs-primary
  test: containers/ports/test_local_state.py::test_login_trigger_runs_at_the_primary
  changes:
    - file: database/extension/reads/standby.c
      text: has_login_triggers()
      becomes: false

- name: connection-limit-needs-primary
  test: containers/ports/test_local_state.py::test_connection_limit_counts_the_sessions_of_the_primary
  changes:
    - file: database/extension/reads/standby.c
      text: has_connection_limit()
      becomes: false

- name: snapshot-does-not-move
  test: containers/ports/test_local_transactions.py::test_repeatable_read_keeps_its_snapshot
  changes:
    - file: database/extension/reads/transaction.c
      text: IsolationUsesXactSnapshot()
      becomes: false

- name: cursor-does-not-move
  test: containers/ports/test_local_transactions.py::test_suspended_portal_goes_on
  changes:
    - file: database/extension/reads/transaction.c
      text: has_open_portal()
      becomes: false

- name: limited-transaction-needs-primary
  test: containers/ports/test_local_transactions.py::test_transaction_counts_for_a_connection_limit
  changes:
    - file: database/extension/reads/transaction.c
      text: has_connection_limit()
      becomes: false

- name: timeout-moves
  test: containers/ports/test_local_transactions.py::test_timeout_counts_from_the_start_of_the_transaction
  changes:
    - file: database/extension/reads/transaction.c
      text: deadline > start
      becomes: false

- name: locks-move
  test: containers/ports/test_overtaken_transactions.py::test_migration_waits_for_a_reader_of_its_pool
  changes:
    - file: database/extension/reads/read_tables.c
      text: ConditionalLockRelationOid(table, AccessShareLock)
      becomes: true

- name: overtaken-transaction-fails
  test: containers/ports/test_overtaken_transactions.py::test_next_statement_fails[write]
  changes:
    - file: database/extension/reads/read_tables.c
      text: is_as_it_was_read(table)
      becomes: true

- name: refusal-leaves-no-plan
  test: containers/ports/test_local_answers.py::test_refusal_that_a_function_handles_stays_in_no_plan
  changes:
    - file: database/extension/reads/standby.c
      text: present_refusal() != NULL
      becomes: false

- name: try-gets-share-of-timeout
  test: containers/ports/test_local_answers.py::test_try_takes_only_a_share_of_the_timeout
  changes:
    - file: database/extension/reads/overrides.c
      text: Min(timeout, share)
      becomes: timeout

- name: clock-is-the-primarys
  test: containers/ports/test_local_answers.py::test_time_never_runs_backwards
  changes:
    - file: database/extension/reads/clock.c
      before: distance = time - slowed(heard_at);
      add: return true;

- name: functions-are-compiled-again
  test: containers/ports/test_caches.py::test_new_client_follows_a_migration_in_the_same_session[variable]
  changes:
    - file: database/extension/pool/caches.c
      text: outdate_compiled();
      becomes: ''

- name: domains-are-read-again
  test: containers/ports/test_caches.py::test_new_client_follows_a_migration_in_the_same_session[domain]
  changes:
    - file: database/extension/pool/caches.c
      text: CallSyscacheCallbacks(CONSTROID, 0);
      becomes: ''

- name: indexes-are-read-again
  test: containers/ports/test_caches.py::test_new_client_follows_a_migration_in_the_same_session[index]
  changes:
    - file: database/extension/pool/caches.c
      text: if (`has_met_immutable`)
      becomes: false

- name: aged-session-takes-no-login
  test: containers/ports/test_caches.py::test_new_client_gets_the_first_cursor
  changes:
    - file: database/extension/pool/reuse.c
      text: return `has_aged`;
      becomes: false

- name: unknown-code-spends
  test: containers/ports/test_sharing.py::test_only_known_code_leaves_a_session_shareable[moves]
  changes:
    - file: database/extension/pool/reuse.c
      text: return OidIsValid(temporary_schema) || `has_run_unknown_code`;
      becomes: false

- name: role-is-checked-again
  test: containers/ports/test_sharing.py::test_locked_client_cannot_go_on[role]
  changes:
    - file: database/extension/pool/logins.c
      text: '!is_own_change(role_row)'
      becomes: false

- name: database-is-checked-again
  test: containers/ports/test_sharing.py::test_locked_client_cannot_go_on[database]
  changes:
    - file: database/extension/pool/logins.c
      text: '!is_own_change(database_row)'
      becomes: false

- name: settings-are-sealed
  test: containers/ports/test_sharing.py::test_pool_cannot_make_up_a_setting
  changes:
    - file: database/extension/pool/formats/seal.c
      text: timingsafe_bcmp(expected, given, SEAL_SIZE) == 0
      becomes: true

- name: only-owners-end-sessions
  test: containers/ports/test_sharing.py::test_refused_statement_ends_no_free_session
  changes:
    - file: database/extension/pool/free_sessions.c
      text: is_permitted(utility->statement, database)
      becomes: true

- name: pool-shows-certificate
  test: containers/ports/test_direct_sessions.py::test_primary_admits_only_a_pool_of_its_cluster
  changes:
    - file: database/extension/pool_certificate.c
      text: SSL_set_verify(connection, SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT, NULL);
      becomes: ''

- name: function-runs-as-owner
  test: containers/backups/test_code_in_database.py::test_code_runs_as_its_owner
  changes:
    - file: database/extension/owners_rights.c
      text: '!superuser_arg(owner)'
      becomes: false

- name: statement-runs-as-owner
  test: containers/backups/test_code_in_database.py::test_code_runs_as_its_owner
  changes:
    - file: database/extension/owners_rights.c
      text: '!has_rights_of_session()'
      becomes: true

- name: expression-borrows-nothing
  test: containers/backups/test_code_in_database.py::test_check_gets_no_rights_of_a_superuser
  changes:
    - file: database/extension/owners_rights.c
      text: could_misuse_rights(object)
      becomes: false

- name: dropped-stays-dropped
  test: containers/ports/test_moved_statements.py::test_dropped_statement_does_not_come_back
  changes:
    - file: database/extension/pool/statements.c
      text: hash_search(known, name, HASH_FIND, NULL) != NULL
      becomes: false

- name: delivery-needs-id
  test: containers/ports/test_moved_statements.py::test_client_cannot_deliver_a_statement
  changes:
    - file: database/extension/pool/deliveries.c
      text: pq_getmsgint(message, 4) != pool
      becomes: pq_getmsgint(message, 4) != pool && false

- name: unlogged-data-ends-client
  test: containers/ports/test_lost_data.py::test_user_of_unlogged_data_moves_but_ends_with_a_crash
  changes:
    - file: database/extension/pool/volatile_data.c
      text: if (`has_used_unlogged`)
      becomes: false

- name: lost-commit-ends-client
  test: containers/ports/test_lost_data.py::test_client_ends_only_if_its_commit_is_lost
  changes:
    - file: database/extension/pool/volatile_data.c
      text: if (`last_commit.end != InvalidXLogRecPtr` && !has_survived(&last_commit))
      becomes: false

- name: clients-leave-reserve
  test: containers/operating/test_psql.py::test_leaked_sessions_leave_room_for_the_cluster
  changes:
    - file: database/extension/reserve.c
      text: '!HaveNFreeProcs(FLUXPG_KEPT_SESSIONS, &free_sessions)'
      becomes: false

- name: own-roles-use-reserve
  test: containers/operating/test_psql.py::test_leaked_sessions_leave_room_for_the_cluster
  changes:
    - file: database/extension/reserve.c
      text: open_reserve();
      becomes: ''

- name: names-forge-no-line
  test: containers/operating/test_logs.py::test_names_of_a_client_forge_no_line
  changes:
    - file: database/extension/log_names.c
      text: if (`!differs`)
      becomes: true

- name: pins-have-a-limit
  test: containers/ports/test_kept_sessions.py::test_pinned_clients_leave_sessions_to_the_others
  changes:
    - file: database/extension/pool/pins.c
      text: '!take_pin(most_pinned)'
      becomes: '!take_pin(most_pinned) && false'

- name: late-pins-have-a-limit
  test: containers/ports/test_limits.py::test_each_way_to_pin_has_the_limit[seed]
  changes:
    - file: database/extension/pool/pins.c
      text: '!take_pin(limit)'
      becomes: '!take_pin(limit) && false'

- name: pins-count-as-connections
  test: containers/ports/test_limits.py::test_pinned_session_counts_for_the_limit_at_other_ports
  changes:
    - file: database/extension/pool/logins.c
      text: own_slot()->pinned_by != 0
      becomes: false

- name: settings-have-a-limit
  test: containers/ports/test_limits.py::test_large_state_pins_until_it_is_gone[setting]
  changes:
    - file: database/extension/pool/settings.c
      text: state->len > LARGEST_ENTRY
      becomes: false

- name: sequences-in-pages
  test: containers/ports/test_limits.py::test_many_sequences_cost_no_traffic[kept]
  changes:
    - file: database/extension/pool/sequences.c
      text: list_length(page_at(number)->values) >= VALUES_PER_PAGE
      becomes: false

# Our files in PgBouncer and HAProxy. Each name says the rule that its mutant lacks.

- name: caches-need-handover
  test: containers/ports/test_caches.py::test_clients_with_the_same_state_have_their_own_functions
  changes:
    - file: database/pool/src/handover.c
      text: has_same_state && !`server->session.has_caches`
      becomes: false

- name: named-session-is-not-shared
  test: containers/ports/test_sharing.py::test_process_id_of_a_moved_client_names_no_other[pg_cancel_backend]
  changes:
    - file: database/pool/src/process_ids.c
      text: server->session.is_named = `true`;
      becomes: false

- name: old-id-is-not-used-again
  test: containers/ports/test_sharing.py::test_new_session_does_not_get_the_id_of_a_client
  changes:
    - file: database/pool/src/process_ids.c
      before: >-
        FOR_EACH (PgPool, pool, &pool_list) { if (list_has_id(&pool->active_client_list,
        server->cancel_key) || list_has_id(&pool->waiting_client_list, server->cancel_key))
      add: return false;

- name: packet-stays-whole
  test: containers/ports/test_one_session.py::test_rest_of_a_packet_runs_in_no_other_session
  changes:
    - file: database/pool/src/keeping.c
      text: buffer->pkt_remain > buffer->skip_remain
      becomes: false

- name: stray-end-of-copy-is-forgotten
  test: containers/ports/test_one_session.py::test_end_without_a_copy_shifts_no_answer[fail]
  changes:
    - file: database/pool/src/copy.c
      text: bool has_more = `server->session.keeps`;
      becomes: false

- name: failed-copy-spends
  test: containers/ports/test_one_session.py::test_sync_within_a_failed_copy_shifts_no_answer
  changes:
    - file: database/pool/src/copy.c
      text: if (has_failed && `server->session.keeps`)
      becomes: false

- name: unnamed-is-not-inherited
  test: containers/ports/test_one_session.py::test_unnamed_statement_is_not_inherited
  changes:
    - file: database/pool/src/requests.c
      text: '!of_server->has_unnamed'
      becomes: true

- name: failed-parse-is-forgotten
  test: containers/ports/test_one_session.py::test_unnamed_statement_that_was_never_parsed_runs_nowhere[skipped]
  changes:
    - file: database/pool/src/requests.c
      text: '!has_parse_failed(server)'
      becomes: true

- name: own-parse-may-fail
  test: containers/ports/test_one_session.py::test_unnamed_statement_outlasts_an_error_in_a_pipeline
  changes:
    - file: database/pool/src/requests.c
      text: own->parsed_again_in == own->unit
      becomes: true

- name: primary-shows-certificate
  test: containers/ports/test_direct_sessions.py::test_pool_trusts_only_a_primary_of_its_cluster
  changes:
    - file: database/pool/src/direct_tls.c
      text: SSL_set_verify(tls, SSL_VERIFY_PEER, NULL);
      becomes: ''

- name: haproxy-ends-direct-session
  test: containers/ports/test_direct_sessions.py::test_session_on_a_frozen_primary_ends_when_that_is_replaced
  changes:
    - file: database/pool/src/direct.c
      text: take_end_of_control(PgSocket* server) { `fail(server, "server conn crashed?");`
      becomes: event_del(&server->session.direct->on_control);

- name: move-is-partial
  test: containers/ports/test_moved_statements.py::test_move_costs_what_the_next_statement_needs[protocol]
  changes:
    - file: database/pool/src/handover.c
      text: missing_bytes > MOST_BYTES_AHEAD
      becomes: false

- name: large-state-counts-as-pin
  test: containers/ports/test_limits.py::test_each_way_to_pin_has_the_limit[statements]
  changes:
    - file: database/pool/src/excess.c
      text: count_pinned() < most_pinned()
      becomes: true

- name: pins-leave-sessions
  test: containers/ports/test_limits.py::test_pinned_clients_never_have_the_last_sessions
  changes:
    - file: database/pool/src/sharing.c
      text: count_pinned() - most_pinned()
      becomes: 0

- name: role-has-a-limit
  test: containers/ports/test_limits.py::test_role_holds_no_more_sessions_than_its_limit[listen]
  changes:
    - file: database/pool/src/passwords.c
      text: shared->global_user->max_user_connections = own->connection_limit;
      becomes: ''

- name: state-has-a-limit
  test: containers/ports/test_limits.py::test_large_state_pins_until_it_is_gone[statements]
  changes:
    - file: database/pool/src/state.c
      text: client->session.state.bytes + size <= MOST_BYTES_OF_CLIENT
      becomes: true

- name: unnamed-has-a-limit
  test: containers/ports/test_limits.py::test_large_state_pins_until_it_is_gone[unnamed]
  changes:
    - file: database/pool/src/requests.c
      text: size > LARGEST_PARSE
      becomes: false

- name: all-state-has-a-limit
  test: containers/ports/test_limits.py::test_state_of_all_clients_has_a_limit
  changes:
    - file: database/pool/src/excess.c
      text: all_state_bytes() <= MOST_BYTES_OF_ALL
      becomes: true

- name: requests-have-a-limit
  test: containers/ports/test_limits.py::test_messages_after_an_error_have_a_limit
  changes:
    - file: database/pool/src/excess.c
      text: slab_active_count(outstanding_request_cache) <= MOST_REQUESTS
      becomes: true

- name: login-has-a-limit
  test: containers/ports/test_limits.py::test_login_packet_has_a_limit
  changes:
    - file: database/pool/src/greeting.c
      text: pkt->len <= LARGEST_LOGIN_PACKET
      becomes: true

- name: guesses-have-a-limit
  test: containers/ports/test_limits.py::test_stranger_guesses_ten_passwords_a_second_at_each_port
  changes:
    - file: database/pool/src/passwords.c
      text: guesses->count < MOST_GUESSES
      becomes: true

- name: plain-login-gets-the-reason
  test: containers/operating/test_untrusted.py::test_plain_login_is_refused_with_the_reason[6432]
  changes:
    - file: database/pool/src/passwords.c
      text: rule != NULL && rule->rule_method != AUTH_TYPE_REJECT
      becomes: true

- name: pool-ends-dead-session
  test: containers/healing/test_dead_connections.py::test_dropped_connection_ends[direct]
  symptom: TimeoutError
  changes:
    - file: database/pool/src/direct.c
      text: abandon(server);
      becomes: ''

- name: pool-resets-dead-session
  test: containers/healing/test_dead_connections.py::test_dropped_connection_ends[direct]
  symptom: 'the pool has reset all: not within'
  changes:
    - file: database/pool/src/direct.c
      text: (void)connect(server->sbuf.sock, &nowhere, sizeof(nowhere));
      becomes: ''

- name: pool-spares-live-session
  test: containers/healing/test_dead_connections.py::test_dropped_connection_ends[direct]
  symptom: SELECT 'spared'
  changes:
    - file: database/pool/src/direct.c
      text: strcmp(name, connection) == 0
      becomes: strcmp(strchr(name, '-'), strchr(connection, '-')) == 0

- name: haproxy-spares-live-session
  test: containers/healing/test_dead_connections.py::test_dropped_connection_ends[direct]
  symptom: SELECT 'spared'
  changes:
    - file: database/proxy/abandon.c
      text: strstr(connections, name) != NULL
      becomes: strstr(connections, strchr(name, '-')) != NULL

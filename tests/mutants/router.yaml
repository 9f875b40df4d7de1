# The router of local reads.

- name: reads-without-lease
  what: reads from its standby although its lease has ended
  test: router_test Leases.NoReadIsLocalAfterTheEnd
  changes:
    - file: database/router/core/dispatcher.cpp
      text: node_.lease.has_lapsed(now.boot)
      becomes: false
    - file: database/router/core/lease.cpp
      text: now < until_
      becomes: until_ != TimePoint{}
    - file: database/router/core/lease.cpp
      text: questions_.size() < kMostQuestions
      becomes: questions_.size() < kMostQuestions && until_ == TimePoint{}

- name: lease-from-answer
  what: counts a lease from its arrival, when the primary has long begun
  test: router_test Leases.CountFromTheQuestion
  changes:
    - file: database/router/core/lease.cpp
      text: until_ = `question.asked.boot` + kLasts;
      becomes: now.boot

- name: ignores-lease-position
  what: reads before the standby has the commits from before its lease
  test: router_test Leases.StandbyMustReachTheirPosition
  changes:
    - file: database/router/core/lease.cpp
      text: held_.position = std::max(`position`, question.shown_since);
      becomes: 0

- name: forgets-shown-commits
  what: reads before the standby has what the primary has shown
  test: router_test Leases.StandbyMustReachWhatThePrimaryHasShown
  changes:
    - file: database/router/core/lease.cpp
      before: held_.position = std::max(held_.position, position);
      add: return;

- name: primary-is-not-told
  what: lets the primary hide a commit that a local read has shown
  test: router_test Sessions.PrimaryLearnsWhatAnyLocalReadHasShown
  changes:
    - file: database/router/core/primary_session.cpp
      text: '*awaited_ != lease_.shown_here()'
      becomes: false

- name: reads-with-wrong-clock
  what: reads from a standby whose clock differs from the primary's
  test: router_test Leases.AreNotUsedWithAWrongClock
  changes:
    - file: database/router/core/lease.cpp
      text: is_behind || is_ahead
      becomes: false

- name: read-overtakes
  what: reads from the standby inside a transaction, or before an earlier answer
  test: router_test Sessions.NothingOvertakesATransactionOrAnAnswer
  changes:
    - file: database/router/core/dispatcher.cpp
      text: '!primary.is_idle()'
      becomes: false

- name: ignores-refusal
  what: takes the answer of a function that has swallowed a refusal
  test: router_test Sessions.RefusalCountsWithoutAnErrorAndIsRemembered
  changes:
    - file: database/router/core/standby.cpp
      text: verdict == READ_ALLOWED
      becomes: true

- name: reads-for-any-client
  what: reads from the standby for a client whose state is not there
  test: router_test Sessions.ReadAfterAMoveOrOfAPinnedClientStaysAtThePrimary
  changes:
    - file: database/router/core/primary_session.cpp
      text: if (`has_reported_`)
      becomes: false
    - file: database/router/core/primary_session.cpp
      text: parts.letter() != READ_ALLOWED
      becomes: false

- name: ignores-reload
  what: reads from the standby with the settings from before the primary's reload
  test: router_test Sessions.ReadAfterAReloadStaysAtThePrimary
  changes:
    - file: database/router/core/primary_session.cpp
      text: reloads_followed_ != lease_.reloads()
      becomes: false

- name: primary-misses-state
  what: lets the primary run a unit without the settings and the transaction from the standby
  test: router_test Transactions.MoveWithTheRecordFromBeforeTheRefusedUnit
  changes:
    - file: database/router/core/primary_session.cpp
      text: CATCH_UP_FOR_UNIT && !`state_.primary_is_behind()`
      becomes: false

- name: keeps-refused-state
  what: leaves on the standby what a refused unit has changed
  test: router_test LocalState.RefusedUnitIsUndone
  changes:
    - file: database/router/core/dispatcher.cpp
      text: state.standby_must_undo(key);
      becomes: ''

- name: moves-onto-old-state
  what: hands the primary's session over although it lacks a part of the last state
  test: router_test LocalState.MoveBringsWhatThePrimaryHasMissed
  changes:
    - file: database/router/core/primary_session.cpp
      text: '`state_.give_entries_to_primary(handover);` handover.bytes(of_pool.entries);'
      becomes: ''

- name: loses-local-statement
  what: accepts a prepared statement from the standby that it has no room to keep
  test: router_test LocalState.StatementWithoutRoomIsPreparedAtThePrimary
  changes:
    - file: database/router/core/dispatcher.cpp
      text: state.has_room_for(outcome.changes.size(), outcome.changed_bytes)
      becomes: true

- name: prepares-taken-name
  what: prepares on the standby under a name that the client may have used
  test: router_test LocalState.NamesNeedThePrimaryAfterAPartialMove
  changes:
    - file: database/router/core/unit.cpp
      text: state_.is_complete()
      becomes: true

- name: forgets-types
  what: lets a server infer other types of parameters than the client was told
  test: router_test LocalState.UnnamedStatementKeepsItsTypes
  changes:
    - file: database/router/core/client_state.cpp
      text: types.size() > kLargestList
      becomes: true

- name: shares-spent-standby
  what: gives the next client a session of the standby that has run unknown code
  test: router_test Logins.GetANewSessionAfterUnknownCode
  changes:
    - file: database/router/core/standby.cpp
      text: if (`is_unfit`)
      becomes: false

- name: cancel-ends-transaction
  what: tells a client that has cancelled that it has no transaction
  test: router_test Transactions.FailAtThePrimaryAfterACancel
  changes:
    - file: database/router/core/dispatcher.cpp
      text: if (`has_effect`)
      becomes: false

- name: never-times-out
  what: lets an idle local transaction outlast its timeout
  test: router_test Transactions.MoveWhenTheyTimeOut
  changes:
    - file: database/router/core/dispatcher.cpp
      text: now.boot >= times_out_at_
      becomes: false

- name: alters-beside-reader
  what: lets DDL overtake a local transaction of its own node
  test: router_test Transactions.MoveAheadOfADefinition
  changes:
    - file: database/router/core/dispatcher.cpp
      text: node_.lock_holders.is_empty()
      becomes: true

- name: discards-at-one-server
  what: lets a server keep the plans that the client has discarded at the other
  test: router_test Caches.AreDiscardedAtBothServers
  changes:
    - file: database/router/core/client_state.cpp
      text: caches_at_standby_ |= READ_DISCARDS_PLANS;
      becomes: ''
    - file: database/router/core/primary_session.cpp
      text: std::exchange(has_missed_discard_, false)
      becomes: std::exchange(has_missed_discard_, false) && false

- name: standby-keeps-caches
  what: lets a client that moves meet the caches of another on the standby
  test: router_test Caches.OfTheStandbyEndWithAMove
  changes:
    - file: database/router/core/client_state.cpp
      text: caches_at_standby_ |= READ_FORGETS_CACHES;
      becomes: ''
    - file: database/router/core/dispatcher.cpp
      text: outcome.needs_handover
      becomes: false

- name: clock-lags-answers
  what: lets a local read show an earlier time than the primary has shown
  test: router_test Clocks.FollowEachAnswerOfThePrimary
  changes:
    - file: database/router/core/lease.cpp
      text: held_.clock.hear(now, time);
      becomes: ''

# Planned work, and the primary's place.

- name: ineligible-primary-stays
  what: keeps the primary on a node that Flux is about to remove
  changes:
    - file: supervisor/core/postgres/maintenance/maintenance.cpp
      text: want(now, Work::kIneligible, `leads_against_rule`);
      becomes: false

- name: switches-to-surplus
  what: moves the primary to a node that Flux is about to remove
  changes:
    - file: supervisor/core/postgres/maintenance/moves.cpp
      before: if (work == Work::kIneligible)
      add: return true;

- name: takes-no-turn
  what: takes a node down while another node has the turn
  test: supervisor_test PlannedWork.WaitsForTheTurn
  changes:
    - file: supervisor/core/postgres/maintenance/rounds.cpp
      text: if (`has_lock_for(work)` ||
      becomes: '!has_lock(phase_) || has_lock_for(work)'

- name: works-on-old-keys
  what: takes a node down although the leader, /sync or a pause has changed since it looked
  test: supervisor_test PlannedWork.NewLeaderStopsTheMove
  changes:
    - file: supervisor/core/postgres/maintenance/rounds.cpp
      before: >-
        txn.compares.push_back(etcd::unchanged(record::patroni_leader_key(app),
        patroni.leader_revision))
      add: return txn;

- name: works-after-a-sleep
  what: takes a node down long after it looked
  test: supervisor_test PlannedWork.SleepStopsTheMove
  changes:
    - file: supervisor/core/postgres/maintenance/rounds.cpp
      text: now.boot - round_.began > kRoundIsFresh
      becomes: false

- name: awaits-no-return
  what: gives up the turn before the node is back
  test: supervisor_test PlannedWork.KeepsTheTurnUntilTheOldPrimaryIsBack
  changes:
    - file: supervisor/core/postgres/maintenance/rounds.cpp
      text: if (`over`)
      becomes: true

- name: forgets-its-turn
  what: gives up the turn when its daemon has restarted
  test: supervisor_test PlannedWork.TurnOutlastsTheDaemon
  changes:
    - file: supervisor/core/postgres/maintenance/rounds.cpp
      text: find_own_lock(phase_, `lock.down`)
      becomes: '""'

- name: works-in-a-pause
  what: takes a node down while an operator has paused evictions or Patroni
  test: supervisor_test PlannedWork.BothPausesHoldIt
  changes:
    - file: supervisor/core/postgres/maintenance/maintenance.cpp
      text: observed.view.patroni_paused()
      becomes: false
    - file: supervisor/core/postgres/maintenance/maintenance.cpp
      text: observed.view.paused()
      becomes: false
    - file: supervisor/core/postgres/maintenance/rounds.cpp
      text: if (!obstacle && `round_.patroni.paused`)
      becomes: false
    - file: supervisor/core/postgres/maintenance/rounds.cpp
      text: txn.compares.push_back(etcd::unchanged(record::paused_key(app), 0));
      becomes: ''

- name: stops-the-last-standby
  what: takes down a standby that commits need
  changes:
    - file: supervisor/core/postgres/maintenance/moves.cpp
      text: name == c.primary
      becomes: true

- name: restarts-beside-a-late-node
  what: restarts a node while another one has not caught up
  test: supervisor_test PlannedWork.RestartWaitsForEveryNode
  changes:
    - file: supervisor/core/postgres/maintenance/moves.cpp
      text: if (`!s.is_ready(name)`)
      becomes: false

- name: hands-over-to-anybody
  what: chooses a successor that lags, is full or leaves
  test: supervisor_test PlannedWork.FullPrimaryNeedsASuccessorWithRoom
  changes:
    - file: supervisor/core/postgres/maintenance/moves.cpp
      text: is_late(vitals) || node.leaving || (work == Work::kFullDisk && !has_room)
      becomes: false

- name: switches-without-rest
  what: repeats a switchover that keeps failing, and ends the clients' transactions each time
  test: supervisor_test PlannedWork.FailedFlightGetsASecondAttemptSoon
  changes:
    - file: supervisor/core/postgres/maintenance/maintenance.cpp
      text: now.boot >= rests_until_[work] + kForcedSwitchoverRests
      becomes: true

- name: spreads-a-bad-setting
  what: restarts further nodes with settings that one has refused
  test: supervisor_test PlannedWork.RefusedSettingsAreTriedOnNoOtherNode
  changes:
    - file: supervisor/core/postgres/maintenance/moves.cpp
      text: refusing != nullptr
      becomes: false

- name: moves-for-a-part
  what: moves the primary although that saves less than half
  test: supervisor_test PrimarysPlace.GainMustBeHalf
  changes:
    - file: supervisor/core/postgres/maintenance/costs.cpp
      text: then_ms <= present_ms / 2
      becomes: true

- name: moves-for-a-millisecond
  what: moves the primary although that saves less than 10 ms
  test: supervisor_test PrimarysPlace.GainMustBeTenMilliseconds
  changes:
    - file: supervisor/core/postgres/maintenance/costs.cpp
      text: return then_ms <= present_ms / 2 && present_ms - then_ms >= `kFeltMs`;
      becomes: 1

- name: moves-at-once
  what: moves the primary for a gain that has not lasted
  changes:
    - file: supervisor/core/postgres/maintenance/placement.cpp
      text: timer.holds_for(true, now.boot, needed)
      becomes: timer.holds_for(true, now.boot, needed) || true
    - file: supervisor/core/postgres/maintenance/placement.cpp
      text: if (`job_ended_at_`)
      becomes: false

- name: moves-for-a-trickle
  what: moves the primary to clients that hardly do anything
  test: supervisor_test PrimarysPlace.TrickleMovesNothing
  changes:
    - file: supervisor/core/postgres/maintenance/costs.cpp
      text: if (known.trips <= `kTrickle`)
      becomes: 0

- name: ignores-unknown-clients
  what: moves the primary although it does not know where many clients are
  test: supervisor_test PrimarysPlace.ManyClientsOfUnknownOriginMoveNothing
  changes:
    - file: supervisor/core/postgres/maintenance/costs.cpp
      text: unknown_trips > kMostUnknownShare * (known.trips + unknown_trips)
      becomes: false

- name: commits-are-free
  what: moves the primary to a node whose commits wait for a distant standby
  test: supervisor_test PrimarysPlace.CommitsWouldWaitForADistantStandby
  changes:
    - file: supervisor/core/postgres/maintenance/costs.cpp
      text: confirmations == 0
      becomes: true

- name: believes-old-counts
  what: moves the primary because of traffic that is no longer reported
  test: supervisor_test PrimarysPlace.OldCountsMoveNothing
  changes:
    - file: supervisor/core/view/cluster_view.cpp
      text: now_ - heard_at(author->second, said) > fresh_for
      becomes: false

- name: believes-a-spike
  what: takes one late answer for the distance between two nodes
  test: supervisor_test PrimarysPlace.LateAnswersAreNoDistance
  changes:
    - file: supervisor/core/postgres/maintenance/costs.cpp
      text: std::min(known, ms)
      becomes: ms

- name: moves-across-a-cut
  what: moves the primary although two nodes do not reach each other
  test: supervisor_test PrimarysPlace.CutLinkMovesNothing
  changes:
    - file: supervisor/core/postgres/maintenance/placement.cpp
      text: const bool is_known = traffic_ && `all_are_linked`;
      becomes: true

- name: moves-to-a-flaky-node
  what: moves the primary to a node that has failed in the last minutes
  changes:
    - file: supervisor/core/postgres/maintenance/placement.cpp
      text: is_fit(observed, patroni, name)
      becomes: true

- name: moves-beside-silent-node
  what: moves the primary beside a node that does not tell its round trips
  test: supervisor_test PrimarysPlace.WaitsForTheRoundTripsOfEachNode
  changes:
    - file: supervisor/core/postgres/maintenance/placement.cpp
      text: disagreement_ = WorkWait{Awaited::kRoundTrips, name};
      becomes: ''

- name: moves-without-agreement
  what: moves the primary although the nodes differ in PRIMARY_ON
  test: supervisor_test PrimarysPlace.AllNodesMustHaveOneSetting
  changes:
    - file: supervisor/core/postgres/maintenance/placement.cpp
      text: report.primary_on != observed.config.placement.primary_on
      becomes: false

- name: moves-in-older-cluster
  what: moves the primary of a cluster that has not asked for that
  test: supervisor_test PrimarysPlace.OlderClusterGetsASuggestion
  changes:
    - file: supervisor/core/postgres/maintenance/placement.cpp
      text: (traffic_ && traffic_->moves_by_default)
      becomes: true

- name: moves-beside-a-late-node
  what: moves the primary while a node is down or has not caught up
  test: supervisor_test PrimarysPlace.WaitsForEveryNode
  changes:
    - file: supervisor/core/postgres/maintenance/moves.cpp
      text: job.work == Work::kPlacement && !job.begun()
      becomes: false

- name: moves-despite-sessions
  what: moves the primary despite a long transaction, a lock, an import or an unlogged table
  changes:
    - file: supervisor/core/postgres/maintenance/placement.cpp
      text: '!sessions_->obstacle.empty()'
      becomes: false

- name: moves-despite-local-transactions
  what: moves the primary despite a long transaction that is still on a standby
  test: supervisor_test PrimarysPlace.LongLocalTransactionHoldsTheMoveUp
  changes:
    - file: supervisor/core/postgres/maintenance/placement.cpp
      text: seen.obstacle.empty() && `has_long_local_transaction()`
      becomes: false

- name: moves-on-an-old-look
  what: moves the primary long after it looked at its sessions
  test: supervisor_test PrimarysPlace.ObstaclesMustBeFresh
  changes:
    - file: supervisor/core/postgres/maintenance/placement.cpp
      text: now.boot - sessions_->asked_at <= kSessionsAreFresh
      becomes: true

- name: moves-without-rest
  what: moves the primary again soon after a planned switchover
  test: supervisor_test PrimarysPlace.RestOutlastsTheDaemon
  changes:
    - file: supervisor/core/postgres/maintenance/move_cooldown.cpp
      before: >-
        const std::string key = record::moved_key(observed.config.app); if (work ==
        Work::kPlacement) txn.compares.push_back(etcd::unchanged(key, 0));
      add: return;

- name: moves-in-a-new-rest
  what: moves the primary in a rest that has begun since it read the key
  test: supervisor_test PrimarysPlace.RestThatHasJustBegunStopsTheMove
  changes:
    - file: supervisor/core/postgres/maintenance/move_cooldown.cpp
      text: work == Work::kPlacement
      becomes: false

- name: undoes-patronictl
  what: moves the primary back soon after a switchover that did not take the turn
  changes:
    - file: supervisor/core/postgres/maintenance/placement.cpp
      text: runs_undisturbed(observed, last_primary_)
      becomes: false

- name: clones-unverified
  what: gives up a copy with damaged pages before the primary's were read
  test: supervisor_test PlannedWork.DamagedStandbyNeedsAVerifiedPrimaryAndAnotherStandby
  changes:
    - file: supervisor/core/postgres/maintenance/moves.cpp
      text: if (for_pages && `!verified`)
      becomes: false

- name: hands-over-to-damage
  what: chooses a successor with damaged pages, or an unread one after damage
  test: supervisor_test PlannedWork.DamagedPrimaryNeedsASuccessorVerifiedSince
  changes:
    - file: supervisor/core/postgres/maintenance/moves.cpp
      text: if (`unproved`)
      becomes: false
    - file: supervisor/core/postgres/maintenance/moves.cpp
      text: >-
        const std::tuple rank(`damaged`, vitals.disk_full, standing_of(node), lag > kReplayedAtOnce,
        preference_of(s.preferences, name), !s.observed.votes(node.id),
        since.value_or(WallPoint::max()), lag);
      becomes: false

- name: counts-old-restarts
  what: takes a new pending restart for one that has failed, and restarts all nodes
  test: supervisor_test PlannedWork.LaterPendingRestartTouchesOnlyItsNodes
  changes:
    - file: supervisor/core/postgres/maintenance/maintenance.cpp
      text: if (request.work == Work::kRestart && `is_calm`)
      becomes: false

- name: restarts-for-module-again
  what: restarts a server again and again, although it never gets the module
  test: supervisor_test PlannedWork.ServerWithoutModuleRestartsAloneAndOnce
  changes:
    - file: supervisor/core/postgres/maintenance/maintenance.cpp
      text: const bool for_module = lacks_module && !`restarted_for_module_`;
      becomes: false

- name: applies-lone-password
  what: applies a password that only this node has
  test: supervisor_test PasswordChange.WaitsForAllNodes
  changes:
    - file: supervisor/core/postgres/variables/passwords.cpp
      text: if (`!agreed`)
      becomes: false

- name: sets-password-without-key
  what: changes a password before this node holds Patroni's leader key
  test: supervisor_test PasswordChange.WaitsForTheLeaderKey
  changes:
    - file: supervisor/core/postgres/variables/passwords.cpp
      text: situation.holds_leader_key
      becomes: true

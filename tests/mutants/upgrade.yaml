# The major upgrade.

- name: upgrades-unasked-node
  what: upgrades although a node lacks POSTGRES_VERSION
  test: upgrade_test Upgrade.WaitsForTheLastVariable
  changes:
    - file: supervisor/core/postgres/upgrade/reports.cpp
      text: >-
        if (`report.wanted_major != settings.wanted_major`) return "POSTGRES_VERSION=" + major + "
        on " + name;
      becomes: false

- name: upgrades-old-image
  what: upgrades although a node's image lacks the new version
  test: upgrade_test Upgrade.WaitsForTheLastImage
  changes:
    - file: supervisor/core/postgres/upgrade/reports.cpp
      text: '!report.has_programs'
      becomes: false

- name: upgrades-at-once
  what: upgrades although a node has only just started
  test: upgrade_test Upgrade.WaitsOutTheSecondRestart
  changes:
    - file: supervisor/core/postgres/upgrade/reports.cpp
      text: '!report.is_calm'
      becomes: false

- name: upgrades-without-listed
  what: upgrades although a listed node is silent
  test: upgrade_test Upgrade.WaitsForAListedNode
  changes:
    - file: supervisor/core/postgres/upgrade/reports.cpp
      text: '!silent.empty()'
      becomes: false

- name: ignores-rehearsal
  what: stops the primary although the rehearsal has failed
  test: upgrade_test Upgrade.FailedRehearsalStopsNothing
  changes:
    - file: supervisor/core/postgres/upgrade/attempt.cpp
      text: refusal_ = `ended.error`;
      becomes: '""'

- name: repeats-upgrade
  what: repeats a failed upgrade without a person
  test: upgrade_test Upgrade.FailedStepIsRepeatedOnlyForAPerson
  changes:
    - file: supervisor/core/postgres/upgrade/attempt.cpp
      text: '!state_->attempts.needs_person()'
      becomes: true

- name: stops-unnoted
  what: stops the primary before all nodes have noted the attempt
  test: upgrade_test Upgrade.NeedsTheNoteOnEachVolume
  changes:
    - file: supervisor/core/postgres/upgrade/attempt.cpp
      text: state_->disk.attempts.begun == attempt && std::ranges::all_of(standbys_, has_noted)
      becomes: true

- name: waits-for-hung-step
  what: keeps the database down for a step that hangs
  test: upgrade_test Upgrade.HungStepEnds
  changes:
    - file: supervisor/core/postgres/upgrade/attempt.cpp
      text: now.boot - since_ < limit
      becomes: true

- name: opens-with-one-copy
  what: decides for the new version before a standby has it
  test: upgrade_test Upgrade.TakesOneAttempt
  changes:
    - file: supervisor/core/postgres/upgrade/attempt.cpp
      text: needs_copy = `static_cast<bool>(second_)`
      becomes: false

- name: second-lacks-wal
  what: decides although the copying standby lacks commits of the old version
  test: upgrade_test Upgrade.StandbyThatMissedCommitsIsNotEnough
  changes:
    - file: supervisor/core/postgres/upgrade/attempt.cpp
      text: if (`!second_`)
      becomes: true

- name: decides-after-failover
  what: decides although another node has led since the stop
  test: upgrade_test Upgrade.LateDecisionLosesAgainstAFailover
  changes:
    - file: supervisor/core/postgres/upgrade/attempt.cpp
      text: txn.compares.push_back(etcd::unchanged(prefix + "leader", held_revision_));
      becomes: ''

- name: keeps-old-voters
  what: lets the new version's election wait for nodes that lack it
  test: upgrade_test Upgrade.SecondCopyLeadsIfThePrimaryIsLost
  changes:
    - file: supervisor/core/postgres/upgrade/attempt.cpp
      text: lock_.patroni.quorum_commit
      becomes: false

- name: switches-undecided
  what: puts the new version in place before the decision
  test: upgrade_test Upgrade.TakesOneAttempt
  changes:
    - file: supervisor/core/postgres/upgrade/upgrade.cpp
      text: disk.ready == observed.view.database()
      becomes: true

- name: discards-before-void
  what: deletes the new version while the decision may still arrive
  test: upgrade_test Upgrade.LateDecisionLosesAgainstADiscard
  changes:
    - file: supervisor/core/postgres/upgrade/upgrade.cpp
      before: const std::string key = record::patroni_initialize_key(observed.config.app);
      add: return state_.run({UpgradeStep::kDiscard}, out);

- name: starts-during-upgrade
  what: starts the old version while the attempt goes on
  test: upgrade_test Upgrade.TakesOneAttempt
  changes:
    - file: supervisor/core/postgres/upgrade/upgrade.cpp
      text: >-
        return `true`; return is_outdated(observed) || (state_.disk.system_id.empty() &&
        pauses_cluster());
      becomes: false

- name: retires-without-primary
  what: sets the old version's data aside although it cannot clone the new one
  test: upgrade_test Upgrade.OldDataStaysUntilItCanClone
  changes:
    - file: supervisor/core/postgres/upgrade/upgrade.cpp
      text: if (`!can_clone`)
      becomes: false

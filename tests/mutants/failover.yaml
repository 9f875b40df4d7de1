# The failover, and a node's own Patroni.

- name: tells-standing-late
  what: tells Patroni that it is unreachable only when etcd answers again
  test: supervisor_test PatroniStanding.ClosedPortsAreToldWhileEtcdAnswersNoRead
  changes:
    - file: supervisor/core/postgres/database/patroni.cpp
      text: observed.standing(observed.self()) == Standing::kUnreachable
      becomes: false

- name: keeps-unreachable-primary
  what: waits for a primary that no standby can reach
  changes:
    - file: supervisor/core/postgres/failover/failover.cpp
      text: if (`is_out_of_reach`)
      becomes: false

- name: forgets-listed-node
  what: drops the slot and the keys of a silent node that is still listed
  test: supervisor_test DeparturesTest.ListedNodeKeepsItsKey
  changes:
    - file: supervisor/core/postgres/failover/departures.cpp
      text: return !is_unlisted && `!node.info.leaving`;
      becomes: false

- name: forgets-fence
  what: deletes a promise whose fenced primary may still run
  test: supervisor_test DeparturesTest.KeyStaysWhileItsFenceIsNeeded
  changes:
    - file: supervisor/core/postgres/failover/departures.cpp
      text: std::ranges::any_of(keys.promise_of(name).fenced, may_still_commit)
      becomes: false

- name: unfences-before-following
  what: ends the fence of a departed primary before it follows another one
  test: supervisor_test DeparturesTest.FenceEndsOnceThisNodeFollowsAnotherPrimary
  changes:
    - file: supervisor/core/postgres/failover/failover.cpp
      text: if (keys_.has_departed(node) && `has_moved_on`)
      becomes: true

- name: all-start-at-once
  what: starts PostgreSQL before the newest copy is the primary
  changes:
    - file: supervisor/core/postgres/database/patroni.cpp
      text: first.node == observed.self()
      becomes: true

- name: rewinds-own-commits
  what: lets Patroni rewind the database of a cluster that was given up
  test: supervisor_test OlderCopy.IsNotRewoundBeforeItIsCompared
  changes:
    - file: supervisor/core/postgres/database/patroni.cpp
      text: observed.state.keeps_postgres()
      becomes: false
    - file: supervisor/core/postgres/repair/ladder.cpp
      text: keeps_commits = `has_own_commits()`
      becomes: false

- name: no-guests
  what: runs no PostgreSQL on a node that is not an etcd member
  changes:
    - file: supervisor/core/postgres/database/patroni.cpp
      text: return joins && !observed.host.etcd_data && `observed.view.founded()`;
      becomes: false

- name: overwrites-patroni-edit
  what: overwrites a change of Patroni's configuration that it has not read
  test: supervisor_test PatroniDefaultsTest.EditDuringUpdateIsKept
  changes:
    - file: supervisor/core/postgres/database/patroni_defaults.cpp
      text: >-
        unchanged.push_back(etcd::unchanged(config_key, config->mod_revision));
      becomes: ''

- name: repeats-setup-files
  what: runs a setup file again that another primary had started
  test: supervisor_test DatabaseSetupTest.FileStartedByOtherPrimaryIsNotRunAgain
  changes:
    - file: supervisor/core/postgres/database/database_setup.cpp
      text: '!is_repeatable(steps, progress.running)'
      becomes: false

- name: setup-trusts-old-reads
  what: runs a setup file again if a slow etcd answers out of order
  test: supervisor_test DatabaseSetupTest.SlowEtcdRepeatsNoStep
  changes:
    - file: supervisor/core/postgres/database/database_setup.cpp
      text: if (`asking_`) return; asking_ = true;
      becomes: false

- name: setup-forgets-failed-file
  what: runs a failed setup file again after another step has failed, too
  test: supervisor_test DatabaseSetupTest.SecondFailureDoesNotReleaseFailedFile
  changes:
    - file: supervisor/core/postgres/database/database_setup.cpp
      text: if (`is_stopped(progress, steps)`)
      becomes: false

- name: setup-forgets-begun-content
  what: records an interrupted setup file as the next primary sees it, so the same content can run again
  test: supervisor_test SetupProgress.InterruptionNamesTheContentThatWasBegun
  changes:
    - file: supervisor/core/postgres/database/database_setup.cpp
      text: "`!has_begun_content`"
      becomes: true

- name: setup-takes-difference-for-correction
  what: runs a failed setup file again because the next primary's copy has always differed
  test: supervisor_test DatabaseSetupTest.OtherFileOnNextPrimaryIsNoCorrection
  changes:
    - file: supervisor/core/postgres/database/database_setup.cpp
      text: "&& `lacks_correction()`)"
      becomes: false

- name: fails-over-unasked
  what: replaces a primary although its etcd or Patroni answers
  test: supervisor_test FailoverTest.PrimaryStaysWhileItsEtcdOrPatroniAnswers
  changes:
    - file: supervisor/core/postgres/failover/primary_watch.cpp
      before: >-
        return now.boot - suspicion_->since >= suspicion_->needs && suspicion_->etcd_is_silent &&
        suspicion_->patroni_is_silent;
      add: return true;

- name: never-more-patient
  what: gives a primary only one second, although other suspicions have just proved false
  changes:
    - file: supervisor/core/postgres/failover/patience.cpp
      text: std::min(kMost, static_cast<int>(refuted_.size()))
      becomes: 0

- name: late-refutation-is-a-return
  what: gains no patience from a node that refutes just after it was called dead
  test: supervisor_test SlowCluster.RefutationThatComesJustTooLateCounts
  changes:
    - file: supervisor/core/postgres/failover/patience.cpp
      text: now - member.since >= kLateRefutation
      becomes: "true"

- name: promises-unfenced
  what: promises to stop replication from the old primary, but continues it
  test: supervisor_test FailoverTest.PromiseWaitsForEndOfWalReceiver
  changes:
    - file: supervisor/core/postgres/failover/failover.cpp
      before: fenced_.insert(primary());
      add: phase_ = phase::confirm_fence(phase_); return;
    - file: supervisor/core/postgres/failover/failover.cpp
      text: CHECK(fenced_.count(primary()) > 0);
      becomes: ''

- name: fails-over-without-promises
  what: replaces a primary although a standby may still confirm its commits
  test: supervisor_test FiveNodes.AllMustPromiseIfOneConfirmsACommit
  changes:
    - file: supervisor/core/postgres/failover/failover_keys.cpp
      text: missing == 0
      becomes: true

- name: hands-over-blindly
  what: deletes the leader key although a standby has withdrawn its promise
  test: supervisor_test FailoverTest.WithdrawnPromiseStopsFailover
  changes:
    - file: supervisor/core/postgres/failover/failover_keys.cpp
      before: result.push_back(etcd::unchanged(patroni + "sync", cluster_.sync_revision));
      add: return result;

- name: leaves-sync-as-it-is
  what: lets the old primary reduce its list of standbys and continue alone
  test: supervisor_test FailoverTest.DeadPrimaryIsReplacedOnceAllStandbysPromised
  changes:
    - file: supervisor/core/postgres/failover/failover_keys.cpp
      text: writes.emplace_back(etcd::Put{patroni + "sync", sync, {}});
      becomes: ''

- name: ends-fence-early
  what: continues replication from the old primary as soon as there is a new one
  test: supervisor_test FailoverTest.FenceEndsWhenOldPrimaryIsStandby
  changes:
    - file: supervisor/core/postgres/failover/failover.cpp
      text: old != members.end() && old->second.replica
      becomes: true

- name: forgets-its-fence
  what: continues replication from the old primary after a restart of the daemon
  test: supervisor_test FailoverTest.FenceSurvivesRestart
  changes:
    - file: supervisor/core/postgres/failover/failover.cpp
      text: fenced_.insert(own.fenced.begin(), own.fenced.end());
      becomes: ''

- name: leaves-out-too-many
  what: replaces a primary although the standbys without a promise can confirm its commits
  test: supervisor_test FiveNodes.TwoPromisesOfFourAreTooFew
  changes:
    - file: supervisor/core/postgres/failover/failover_keys.cpp
      text: promised > cluster_.quorum && promised > missing
      becomes: true

- name: names-no-absent-node
  what: lets a sick primary take its key back, and a standby vote without a fence
  test: supervisor_test SickPrimary.IsReplacedAndNamedAbsent
  changes:
    - file: supervisor/core/postgres/failover/failover_keys.cpp
      text: record::with_absent(cluster_.sync, absent)
      becomes: cluster_.sync

- name: goes-round-in-circles
  what: replaces one sick primary after the other, although that does not help
  test: supervisor_test SickPrimary.ThirdInARowWaits
  changes:
    - file: supervisor/core/postgres/failover/failover.cpp
      text: now.boot >= brake_.holds_until()
      becomes: true

- name: believes-older-keys
  what: ends a fence because of keys from before that fence
  test: supervisor_test SickPrimary.LaggingEtcdEndsNoFence
  changes:
    - file: supervisor/core/postgres/failover/failover_keys.cpp
      text: range.header.revision < revision_
      becomes: false

- name: writes-settings-alone
  what: applies its POSTGRES_SETTINGS although another node has different ones
  test: supervisor_test PatroniDefaultsTest.SettingsWaitUntilAllLiveNodesHaveThem
  changes:
    - file: supervisor/core/postgres/database/patroni_defaults.cpp
      text: >-
        std::ranges::all_of(others, [&](const auto& other) { return !observed.alive(other.first) ||
        other.second.info.postgres_settings == own; })
      becomes: true

- name: shares-a-name
  what: starts Patroni while one at another address has its name
  test: supervisor_test OwnName.PatroniWaitsForTheKeyOfItsOldAddress
  changes:
    - file: supervisor/core/postgres/database/own_name.cpp
      text: address == observed.config.address
      becomes: true

- name: keeps-a-taken-name
  what: keeps a name that another node has taken to a new address
  test: supervisor_test OwnName.NewNodeYieldsToTheOneThatMoved
  changes:
    - file: supervisor/core/postgres/database/own_name.cpp
      before: const bool runs = observed.host.patroni.is_up();
      add: return "";

- name: empty-node-keeps-name
  what: keeps the name of a node with data while it waits for its own clone
  test: supervisor_test OwnName.NodeThatWaitsForItsCloneYields
  changes:
    - file: supervisor/core/postgres/database/own_name.cpp
      text: if (runs && !`is_empty`)
      becomes: false

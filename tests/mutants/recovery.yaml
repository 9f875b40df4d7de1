# The recovery of a lost majority.

- name: starts-beside-a-serving-cluster
  what: starts etcd with data of an old cluster next to the current one
  changes:
    - file: supervisor/core/etcd/recovery/foreign_cluster.cpp
      text: '!observed.state.cluster()'
      becomes: true

- name: recovers-without-app-name
  what: recovers although the operator did not name the app
  test: supervisor_test Recover.NeedsAppName
  changes:
    - file: supervisor/core/interface/majority_loss.cpp
      text: order.app != app
      becomes: false

- name: recovers-while-a-majority-lives
  what: recovers although etcd has its majority
  test: supervisor_test Recover.IsRefusedWithLeaderOrLiveMajority
  changes:
    - file: supervisor/core/etcd/recovery/certainty.cpp
      text: (loss.has_leader || loss.live >= loss.needed)
      becomes: false
    - file: supervisor/core/interface/majority_loss.cpp
      text: loss->has_leader
      becomes: false
    - file: supervisor/core/interface/majority_loss.cpp
      text: loss->live >= loss->needed
      becomes: false

- name: recovers-over-voters-that-may-live
  what: recovers although the silent voters may be a majority
  changes:
    - file: supervisor/core/interface/majority_loss.cpp
      text: if (`suffice`)
      becomes: false

- name: recovers-an-older-copy
  what: recovers from its own copy although another node has newer data
  test: supervisor_test Recover.NeedsNodeWithNewestData
  changes:
    - file: supervisor/core/interface/majority_loss.cpp
      text: unknown != nullptr
      becomes: false
    - file: supervisor/core/interface/majority_loss.cpp
      text: '!best->self'
      becomes: false

- name: obeys-any-recovery
  what: gives up its data for a recovered cluster without a valid signature
  test: supervisor_test RejoinTest.InvalidNoticeIsIgnored
  changes:
    - file: supervisor/core/etcd/recovery/supersession_lookup.cpp
      before: const auto voters = known_voters(observed);
      add: return true;

- name: believes-a-leader-of-yesterday
  what: believes for ever that its majority works, because of an answer from before a suspension
  changes:
    - file: supervisor/core/etcd/recovery/rejoin.cpp
      text: now.boot - lives_since_ < kLivesFor
      becomes: false

- name: living-majority-gives-way
  what: moves the data of a working majority aside for a recovered cluster
  changes:
    - file: supervisor/core/etcd/recovery/rejoin.cpp
      text: follows_leader(now, observed)
      becomes: false
    - file: supervisor/core/etcd/recovery/rejoin.cpp
      text: '!there.empty()'
      becomes: false

- name: returns-beside-the-recovered
  what: starts etcd with data of a cluster that was replaced
  changes:
    - file: supervisor/core/etcd/recovery/rejoin.cpp
      text: keeps_down_ = `observed.host.etcd.is_down()`; return true;
      becomes: false
    - file: supervisor/core/etcd/recovery/rejoin.cpp
      text: keeps_down_ = `observed.host.etcd.is_down()`; needs_operator_ = true;
      becomes: false
    - file: supervisor/core/etcd/recovery/rejoin.cpp
      text: >-
        keeps_down_ = `observed.host.etcd.is_down()`; const std::vector<std::string> there =
        majority_there(observed);
      becomes: false
    - file: supervisor/core/etcd/recovery/supersession_lookup.cpp
      text: if (`word_`)
      becomes: true

- name: founder-starts-unasked
  what: restarts etcd with data of a bootstrap plan without asking a running cluster about it
  changes:
    - file: supervisor/core/etcd/recovery/supersession_lookup.cpp
      text: state.is<life::Bootstrapping>()
      becomes: false

- name: first-survivor-leads
  what: lets Patroni promote a survivor without the votes of the others
  changes:
    - file: supervisor/core/etcd/recovery/restore.cpp
      text: names.empty()
      becomes: true

- name: recovers-although-manual
  what: recovers by itself although RECOVERY=manual is set
  test: supervisor_test Certainty.ManualRecoveryHoldsIt
  changes:
    - file: supervisor/core/etcd/recovery/certainty.cpp
      text: '!observed.config.automatic_recovery'
      becomes: false

- name: recovers-while-paused
  what: recovers by itself during a pause, or in shadow mode
  test: supervisor_test Certainty.PausesAndShadowModeHoldIt
  changes:
    - file: supervisor/core/etcd/recovery/certainty.cpp
      before: if (observed.config.shadow)
      add: return "";

- name: recovers-after-silence
  what: recovers by itself although the others may have gone on without it
  test: supervisor_test Certainty.NeedsWitness
  changes:
    - file: supervisor/core/etcd/recovery/certainty.cpp
      text: '!evidence.saw_majority_end'
      becomes: false

- name: timeout-is-an-end
  what: takes a connection that timed out for the end of a voter
  test: supervisor_test WitnessTest.TimeoutIsNoEnd
  changes:
    - file: supervisor/core/etcd/recovery/witness.cpp
      text: if (`was_silent`)
      becomes: false

- name: witness-was-cut-off
  what: trusts its copy of etcd although that had lost the majority before
  test: supervisor_test WitnessTest.MustHaveBeenInTouch
  changes:
    - file: supervisor/core/etcd/recovery/witness.cpp
      text: now.boot - in_touch_at_ < kElectionTakes
      becomes: true

- name: witness-sleeps
  what: assumes that no voter returned while it was suspended
  test: supervisor_test WitnessTest.SuspensionUndoesIt
  changes:
    - file: supervisor/core/etcd/recovery/witness.cpp
      text: now.boot - ticked_at_ > kLookedAway
      becomes: false

- name: ended-for-ever
  what: counts a voter as ended although it has answered since
  test: supervisor_test WitnessTest.LaterAnswerUndoesIt
  changes:
    - file: supervisor/core/etcd/recovery/witness.cpp
      text: >-
        last_heard(*member) > entry.second.daemon || observed.liveness.last_answer(entry.first) >
        entry.second.etcd
      becomes: false

- name: recovers-without-data
  what: recovers by itself without a usable copy of the database
  test: supervisor_test Certainty.NeedsOwnDatabase
  changes:
    - file: supervisor/core/etcd/recovery/certainty.cpp
      text: if (`!usable`)
      becomes: false

- name: any-standby-recovers
  what: recovers by itself although it may lack commits
  test: supervisor_test Certainty.StandbyMustHaveConfirmedEveryCommit
  changes:
    - file: supervisor/core/etcd/recovery/certainty.cpp
      text: return `complete` ?
      becomes: true

- name: two-survivors-recover
  what: recovers by itself although another survivor comes first
  test: supervisor_test Certainty.SurvivingPrimaryComesFirst
  changes:
    - file: supervisor/core/etcd/recovery/certainty.cpp
      text: name == observed.config.name
      becomes: true

- name: recovers-from-old-keys
  what: recovers by itself although a survivor has newer keys
  test: supervisor_test Certainty.NeedsNewestCopyOfEtcd
  changes:
    - file: supervisor/core/etcd/recovery/certainty.cpp
      text: if (`newer`)
      becomes: false

- name: recovers-beside-a-cluster
  what: recovers by itself beside a node of another cluster
  test: supervisor_test Certainty.OtherClusterHoldsIt
  changes:
    - file: supervisor/core/etcd/recovery/certainty.cpp
      text: other.cluster != loss.cluster
      becomes: false

- name: silent-is-wiped
  what: recovers by itself although a lost voter may still have its disks
  test: supervisor_test Certainty.LostAddressesMustAnswerEmpty
  changes:
    - file: supervisor/core/etcd/recovery/certainty.cpp
      text: there == nullptr || !is_wiped(*there)
      becomes: false

- name: recovers-beside-a-silent-node
  what: recovers by itself although a listed node is silent
  test: supervisor_test Certainty.SilentListedNodeHoldsIt
  changes:
    - file: supervisor/core/etcd/recovery/certainty.cpp
      text: observed.listing.presence(now, address) == discovery::Presence::kUnlisted
      becomes: true

- name: recovers-at-once
  what: recovers by itself before moved volumes can be heard
  test: supervisor_test Certainty.WaitsForAbsenceWindow
  changes:
    - file: supervisor/core/etcd/recovery/certainty.cpp
      text: observed.config.listing.absence_window
      becomes: Duration::zero()

- name: recovers-by-an-old-list
  what: recovers by itself without a new answer of the Flux API
  test: supervisor_test Certainty.NeedsCurrentList
  changes:
    - file: supervisor/core/etcd/recovery/certainty.cpp
      text: return `current` ?
      becomes: true

- name: recovers-over-hidden-voters
  what: lets an operator recover without a warning about voters that DNS hides
  changes:
    - file: supervisor/core/etcd/recovery/survivor_survey.cpp
      text: observed.config.listing.from_nodes
      becomes: false

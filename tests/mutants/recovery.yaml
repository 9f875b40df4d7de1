# The recovery of a lost majority.

- name: starts-beside-a-serving-cluster
  what: starts etcd with data of an old cluster next to the current one
  test: supervisor_test RejoinTest.EtcdStaysDownBesideALargerCluster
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
      text: lives = `follows_leader(now, observed)`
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
      text: keeps_down_ = `observed.host.etcd.is_down()`; if (inquiry_.unproven()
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
      text: now.boot - *in_touch_at_ >= kElectionTakes
      becomes: false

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

- name: recovers-over-hidden-voters
  what: lets an operator recover without a warning about voters that DNS hides
  changes:
    - file: supervisor/core/etcd/recovery/survivor_survey.cpp
      text: observed.config.listing.from_nodes
      becomes: false

# The bootstrap.

- name: founds-before-old-nodes-call
  what: makes an empty database before unlisted nodes can have seen the new ones
  changes:
    - file: supervisor/core/etcd/bootstrap/doubts.cpp
      text: left > Duration{}
      becomes: false

- name: surplus-nodes-found
  what: makes voters of nodes that Flux removes a minute later
  changes:
    - file: supervisor/core/etcd/bootstrap/bootstrap.cpp
      text: observed.standing(observed.self()) > standing_of(*candidates.front())
      becomes: false
    - file: supervisor/core/etcd/bootstrap/bootstrap.cpp
      text: const bool all_stay = `observed.config.listing.from_nodes`;
      becomes: true

- name: founds-at-a-first-glance
  what: bootstraps without the nodes that the first answers of the Flux API lack
  changes:
    - file: supervisor/core/etcd/bootstrap/doubts.cpp
      text: observed.listing.can_detect_absence(now)
      becomes: true

- name: founds-with-a-silent-listed-node
  what: bootstraps although a listed node is silent and may have the only copy
  changes:
    - file: supervisor/core/etcd/bootstrap/doubts.cpp
      text: is_silent(observed, address)
      becomes: false

- name: counts-for-itself
  what: promises a plan that counts fewer nodes than it knows
  test: supervisor_test BootstrapTest.PlanThatCountsFewerNodesIsRefused
  changes:
    - file: supervisor/core/etcd/bootstrap/bootstrap.cpp
      text: counted > plan.counted
      becomes: false

- name: founders-alone-promise
  what: starts a plan that not every fresh node has promised
  test: supervisor_test BootstrapTest.StartNeedsPromisesOfAllNodesWithoutData
  changes:
    - file: supervisor/core/etcd/bootstrap/bootstrap.cpp
      text: std::ranges::all_of(candidates, promised, &gossip::NodeInfo::id)
      becomes: true

- name: promises-twice
  what: promises an older plan after a newer one
  test: supervisor_test BootstrapTest.OtherPlanNeedsHigherRound
  changes:
    - file: supervisor/core/etcd/bootstrap/bootstrap.cpp
      text: if (`state.plan() != nullptr` && state.plan()->round >= plan.round)
      becomes: false

- name: promise-not-durable
  what: promises before it has saved the promise to disk
  test: supervisor_test BootstrapTest.PromiseIsSavedBeforeItIsSent
  changes:
    - file: supervisor/core/interface/effects.cpp
      text: push(Persist{state_});
      becomes: ''

- name: starts-over-a-started-plan
  what: promises a newer plan while the etcd of the older one still runs
  test: supervisor_test StartedPlan.IsNotAbandonedDuringFoundingPatience
  changes:
    - file: supervisor/core/etcd/bootstrap/bootstrap.cpp
      text: if (`state.started_plan() != nullptr`)
      becomes: false

- name: founds-beside-a-cluster
  what: bootstraps although a node knows a cluster
  test: supervisor_test BootstrapTest.DeadClusterMemberBlocks
  changes:
    - file: supervisor/core/etcd/bootstrap/bootstrap.cpp
      text: '!observed.with_etcd().empty()'
      becomes: false
    - file: supervisor/core/etcd/bootstrap/doubts.cpp
      text: '!is_gone(now, observed, member, without)'
      becomes: false

- name: founds-beside-etcd-data
  what: bootstraps although a live node has etcd data
  test: supervisor_test MissingThirdNode.BlocksIfItIsUnlistedAndHasEtcdData
  changes:
    - file: supervisor/core/etcd/bootstrap/doubts.cpp
      text: if (`may_have_etcd_data` &&
      becomes: false

- name: restarts-a-given-up-plan
  what: starts an abandoned plan again, with an empty disk
  test: supervisor_test AbandonedPlan.IsNeverPromisedOrStartedAgain
  changes:
    - file: supervisor/core/etcd/bootstrap/bootstrap.cpp
      text: plan.token == state.abandoned_token
      becomes: false
    - file: supervisor/core/etcd/bootstrap/bootstrap_start.cpp
      text: start.plan.token == observed.state.abandoned_token
      becomes: false

- name: gives-up-its-own-plan
  what: abandons its plan for any running cluster, even for the one that this plan created
  changes:
    - file: supervisor/core/etcd/bootstrap/bootstrap_start.cpp
      text: std::ranges::any_of(others, is_ours)
      becomes: false

- name: gives-up-as-founders-return
  what: abandons its plan while other founders return and start etcd
  test: supervisor_test StartedPlan.ReturningFounderRestartsPatience
  changes:
    - file: supervisor/core/etcd/bootstrap/bootstrap_start.cpp
      text: observed.state.plan() == nullptr
      becomes: true

- name: founds-over-unread-data
  what: bootstraps although the age of one PostgreSQL copy is unknown
  test: supervisor_test BootstrapOverData.CopyWithUnknownStateBlocks
  changes:
    - file: supervisor/core/etcd/bootstrap/postgres_copies.cpp
      text: '!is_known(*info)'
      becomes: false

- name: founds-over-two-databases
  what: bootstraps with one database although another one exists
  changes:
    - file: supervisor/core/etcd/bootstrap/postgres_copies.cpp
      text: holders.size() > 1
      becomes: false

- name: any-copy-leads
  what: starts the first copy as primary, even if another one is newer
  changes:
    - file: supervisor/core/etcd/bootstrap/postgres_copies.cpp
      text: place(*info) > place(*result.furthest)
      becomes: false

- name: promises-another-database
  what: promises a plan that keeps another database or an older copy
  test: supervisor_test BootstrapOverData.PlanWithoutNewestCopyIsRefused
  changes:
    - file: supervisor/core/etcd/bootstrap/bootstrap.cpp
      text: copies.furthest != plan.database
      becomes: false

- name: starts-over-changed-data
  what: starts a plan although its PostgreSQL data has changed since the promise
  test: supervisor_test BootstrapOverData.PlanIsNotStartedIfOwnCopyChanged
  changes:
    - file: supervisor/core/etcd/bootstrap/bootstrap_start.cpp
      text: '!agrees(observed.gossip.self(), promised->plan, leader)'
      becomes: false

- name: founds-without-naming-the-database
  what: bootstraps over data without telling Patroni which database it is
  test: supervisor_test BootstrapOverData.CommitWritesDatabaseIdForPatroni
  changes:
    - file: supervisor/core/etcd/bootstrap/bootstrap_start.cpp
      text: if (`plan.database`)
      becomes: false

- name: founds-over-a-missing-member
  what: creates a cluster before Flux has replaced a silent member
  test: supervisor_test GoneMember.BlocksUntilUnlistedAndReplaced
  changes:
    - file: supervisor/core/etcd/bootstrap/doubts.cpp
      text: if (`without.contains(member.info.address)`)
      becomes: true

- name: part-of-the-list-founds
  what: bootstraps although DNS hides some nodes
  changes:
    - file: supervisor/core/etcd/bootstrap/doubts.cpp
      text: '!observed.listing.unresolved().empty()'
      becomes: false
    - file: supervisor/core/etcd/bootstrap/doubts.cpp
      text: known.size() < observed.instances
      becomes: false

- name: founds-before-it-is-called
  what: bootstraps before a cluster with a longer list can reach it
  changes:
    - file: supervisor/core/etcd/bootstrap/doubts.cpp
      text: now.boot - observed.started < kClusterCallsWithin
      becomes: false

- name: founds-over-a-hidden-member
  what: takes a member for gone because DNS hides it
  changes:
    - file: supervisor/core/etcd/bootstrap/doubts.cpp
      text: if (`observed.config.listing.from_nodes`) return false;
      becomes: false

- name: never-bootstraps
  what: never bootstraps a cluster
  changes:
    - file: supervisor/core/etcd/bootstrap/bootstrap.cpp
      text: if (`!observed.has_no_etcd_data()`)
      becomes: true

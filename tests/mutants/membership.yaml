# The planner, the remover, and the change of a member.

- name: waits-for-deleted-node
  what: waits 15 minutes for a stopped node that Flux has deleted
  changes:
    - file: supervisor/core/etcd/membership/evictions.cpp
      text: return `voter.presence == Presence::kUnlisted`;
      becomes: false

- name: adds-unreached-node
  what: adds a learner that has only called out, and never answered
  changes:
    - file: supervisor/core/etcd/membership/planner_input.cpp
      text: '!was_reached'
      becomes: false

- name: any-surplus-steps-down
  what: takes the vote of a surplus node although Flux removes another voter first
  test: supervisor_test Seats.NewestSurplusVoterGoesFirst
  changes:
    - file: supervisor/core/etcd/membership/seats.cpp
      text: voter.standing == Standing::kSurplus
      becomes: false

- name: shrinks-without-operator
  what: takes the votes beyond the operator's number of nodes
  test: supervisor_test Seats.OperatorsNumberRemovesNoVoter
  changes:
    - file: supervisor/core/etcd/membership/seats.cpp
      text: input.from_nodes || rules.expected_nodes != 0
      becomes: false

- name: seat-goes-to-empty-node
  what: gives a working voter's seat to a node that has no database yet
  test: supervisor_test Seats.SuccessorNeedsTheDatabase
  changes:
    - file: supervisor/core/etcd/membership/seats.cpp
      text: return standing == Standing::kEligible && `has_database`;
      becomes: true
    - file: supervisor/core/etcd/membership/seats.cpp
      text: '!other.has_database'
      becomes: false

- name: steps-down-beside-dead-voter
  what: gives up its vote while another voter is down
  test: supervisor_test Seats.NobodyStepsDownBesideADeadVoter
  changes:
    - file: supervisor/core/etcd/membership/seats.cpp
      text: if (`!stays`)
      becomes: false

- name: primary-steps-down
  what: gives up its vote while it is the primary
  test: supervisor_test Seats.PrimaryHandsOverFirst
  changes:
    - file: supervisor/core/etcd/membership/seats.cpp
      text: if (`voter.is_primary`)
      becomes: false

- name: gossip-alone-speaks
  what: treats a voter as dead because gossip does not reach it, although its etcd answers
  changes:
    - file: supervisor/core/etcd/membership/planner_input.cpp
      text: observed.liveness.last_answer(facts.node)
      becomes: TimePoint{}
    - file: supervisor/core/observation/observation.cpp
      text: if (`alive(node)`)
      becomes: true

- name: decides-over-an-open-decision
  what: decides while another decision is open
  changes:
    - file: supervisor/core/etcd/membership/reconciler.cpp
      text: view.record() && view.record()->open()
      becomes: false

- name: promotes-without-last-look
  what: promotes a learner whose etcd has died since the decision
  changes:
    - file: supervisor/core/etcd/membership/last_look.cpp
      text: promotes = `record.change.kind == record::Kind::kPromote`
      becomes: false

- name: opens-without-compare
  what: writes a decision without comparing the record and the remover key
  test: supervisor_test ChangeExecutorTest.RecordChangedSinceBallotIsNotOverwritten
  changes:
    - file: supervisor/core/etcd/membership/change_executor.cpp
      before: attempt_ = {};
      add: txn.compares.clear();

- name: no-last-look
  what: removes a member that has returned
  changes:
    - file: supervisor/core/etcd/membership/objections.cpp
      before: const bool is_this_node
      add: return std::nullopt;

- name: leaves-too-few
  what: removes a voter without checking that the remaining etcds answer
  test: supervisor_test LeaveChangeTest.TooFewRemainingEtcdsVoidLeave
  changes:
    - file: supervisor/core/etcd/membership/last_look.cpp
      text: '!record.change.removes_voter()'
      becomes: true

- name: old-vote-answers
  what: takes an old vote of an unreachable voter for an answer of its etcd
  test: supervisor_test LeaveChangeTest.OldVoteOfUnreachableVoterIsNoAnswer
  changes:
    - file: supervisor/core/etcd/membership/last_look.cpp
      text: if (`!is_fresh`)
      becomes: false

- name: last-look-asks-no-etcd
  what: removes a member whose etcd has returned without its daemon
  test: supervisor_test ChangeExecutorTest.AnswerOfVictimsEtcdStopsRemovalDespiteDeadDaemon
  changes:
    - file: supervisor/core/etcd/membership/last_look.cpp
      text: record.change.removes_voter() && !record.change.is_voluntary()
      becomes: false

- name: successor-refutes
  what: closes another node's decision as refuted, although its call may still arrive
  changes:
    - file: supervisor/core/etcd/membership/change_executor.cpp
      text: refutation && `no_call_was_sent(lease)`
      becomes: true

- name: refutes-after-its-call
  what: closes its own decision as refuted after it has sent the call
  changes:
    - file: supervisor/core/etcd/membership/change_executor.cpp
      text: '!attempt_.last_call'
      becomes: true

- name: refutes-after-a-lost-key
  what: >-
    closes its decision as refuted, although another node was remover in between and may have sent
    the call
  changes:
    - file: supervisor/core/etcd/membership/change_executor.cpp
      text: attempt_.opened_under == lease.revision()
      becomes: attempt_.opened_under.has_value()

- name: calls-without-reading-the-key
  what: removes a member without reading the remover key again
  test: supervisor_test ChangeExecutorTest.LostRemoverKeyStopsOwnRemoval
  changes:
    - file: supervisor/core/etcd/membership/last_look.cpp
      text: '!has_key || epoch != attempt_.epoch'
      becomes: false

- name: calls-under-another-electorate
  what: removes a member although the voters have changed since the decision
  test: supervisor_test ChangeExecutorTest.AdditionalVoterStopsRemoval
  changes:
    - file: supervisor/core/etcd/membership/objections.cpp
      text: observed.view.electorate() != record.electorate
      becomes: false
    - file: supervisor/core/etcd/membership/last_look.cpp
      text: electorate_of(list) != record.electorate
      becomes: false

- name: carries-out-any-record
  what: carries out a decision without a valid certificate
  changes:
    - file: supervisor/core/etcd/membership/objections.cpp
      text: '!record.change.removes_voter()'
      becomes: true

- name: void-at-once
  what: closes a decision as void while its call may still arrive
  changes:
    - file: supervisor/core/etcd/membership/change_executor.cpp
      text: now.boot >= void_at
      becomes: true

- name: never-void
  what: never closes a decision that cannot be carried out
  changes:
    - file: supervisor/core/etcd/membership/change_executor.cpp
      text: now.boot >= void_at
      becomes: false

- name: nobody-resumes
  what: does not continue the open decision of an earlier remover
  changes:
    - file: supervisor/core/etcd/membership/change_executor.cpp
      text: now.boot < not_before_
      becomes: now.boot < not_before_ || !attempt_.opened_under

- name: victim-holds-the-key
  what: stays the remover while its own removal is decided
  test: supervisor_test RemoverLeaseTest.VictimOfOpenDecisionDoesNotClaimKey
  changes:
    - file: supervisor/core/etcd/membership/remover_lease.cpp
      text: removes && record->change.member == own->id
      becomes: false

- name: shadow-holds-the-key
  what: removes members although it runs in shadow mode
  changes:
    - file: supervisor/core/etcd/membership/remover_lease.cpp
      text: observed.config.shadow
      becomes: false

- name: counts-from-its-own-isolation
  what: counts the time in which it was isolated itself as silence of the others
  test: supervisor_test PlannerInput.SilenceCountsOnlyWhileMajorityIsHeard
  changes:
    - file: supervisor/core/etcd/membership/planner_input.cpp
      text: >-
        facts.silent_for = std::clamp(now.boot - observed.majority_heard_since, Duration::zero(),
        facts.silent_for);
      becomes: ''

- name: evicts-unlisted-at-once
  what: evicts an unlisted voter without waiting for its return
  changes:
    - file: supervisor/core/etcd/membership/evictions.cpp
      text: silence.length < needed
      becomes: false

- name: evicts-listed-at-once
  what: evicts a listed voter without waiting for its return
  changes:
    - file: supervisor/core/etcd/membership/evictions.cpp
      text: silence.length < rules.dead_for_listed
      becomes: false

- name: any-newcomer-replaces
  what: treats a node that has just appeared as a replacement
  changes:
    - file: supervisor/core/etcd/membership/evictions.cpp
      text: std::min(newcomer.alive_for, newcomer.listed_for) >= needed
      becomes: true

- name: no-budget
  what: evicts one voter after the other without waiting for new ones
  changes:
    - file: supervisor/core/etcd/membership/evictions.cpp
      text: used_budget(input) >= rules.budget
      becomes: false

- name: pause-ignored
  what: evicts while an operator has paused evictions
  changes:
    - file: supervisor/core/etcd/membership/seats.cpp
      text: if (`input.paused`)
      becomes: false
    - file: supervisor/core/etcd/membership/evictions.cpp
      text: if (`input.paused`)
      becomes: false
    - file: supervisor/core/etcd/membership/voluntary.cpp
      text: if (`input.paused`)
      becomes: false

- name: planned-stop-ignored
  what: evicts a node that announced a planned stop
  changes:
    - file: supervisor/core/etcd/membership/evictions.cpp
      text: voter.stopping
      becomes: false

- name: promotes-without-life
  what: promotes a learner that does not answer
  test: supervisor_test Plan.PromotionNeedsLiveSyncedLearnerAndFreeSlot
  changes:
    - file: supervisor/core/etcd/membership/joining.cpp
      text: '!learner.in_sync'
      becomes: false
    - file: supervisor/core/etcd/membership/joining.cpp
      text: if (`!learner.alive`) { if (learner.silent_for
      becomes: '!learner.alive && !learner.node'
    - file: supervisor/core/etcd/membership/joining.cpp
      text: if (`!learner.alive`) { const wait_for::SilenceOfLearner
      becomes: '!learner.alive && !learner.node'

- name: even-voters
  what: allows an even number of voters
  changes:
    - file: supervisor/core/interface/quorum.cpp
      text: wanted > 0
      becomes: false

- name: unlisted-may-join
  what: adds nodes that the Flux API does not list
  changes:
    - file: supervisor/core/etcd/membership/joining.cpp
      text: newcomer.listed_for == Duration::zero()
      becomes: false

- name: strangers-data-may-join
  what: adds nodes that have etcd data already
  test: supervisor_test Plan.JoinNeedsListedNodeWithoutDataAndLiveVoters
  changes:
    - file: supervisor/core/etcd/membership/joining.cpp
      text: '!newcomer.fresh'
      becomes: false

- name: ghost-learner-stays
  what: does not remove a dead learner from the only learner slot
  changes:
    - file: supervisor/core/etcd/membership/joining.cpp
      text: learner.silent_for < patience_with(learner, input, rules)
      becomes: true

- name: stuck-learner-stays
  what: does not remove a live learner that makes no progress
  changes:
    - file: supervisor/core/etcd/membership/joining.cpp
      text: learner.stuck_for >= rules.learner_patience
      becomes: false

- name: cut-off-remover-stays
  what: stays the remover although its gossip reaches no other node
  changes:
    - file: supervisor/core/etcd/membership/remover_lease.cpp
      text: now.boot - held_since_ >= kHandOver
      becomes: false

- name: no-spare
  what: adds no learner next to a single voter, which then has the only copy of etcd's data
  changes:
    - file: supervisor/core/interface/quorum.cpp
      text: instances > 1
      becomes: false

- name: old-consent-counts
  what: removes a live member that has cancelled its leave
  changes:
    - file: supervisor/core/etcd/membership/objections.cpp
      text: still_consents(observed, change) && enough_others_live(observed, record)
      becomes: true

- name: forgets-the-change-it-calls
  what: promotes or removes a member without saving first that the voters may change
  changes:
    - file: supervisor/core/observation/last_known_voters.cpp
      text: if (!record || `!of_our_cluster(observed)`)
      becomes: true
    - file: supervisor/core/etcd/membership/last_look.cpp
      text: '!remembers(context.observed.state.voters(), record.change)'
      becomes: false

- name: never-evicts
  what: never evicts a voter
  changes:
    - file: supervisor/core/etcd/membership/planner.cpp
      text: out.change = plan_eviction(input, rules, out.waiting);
      becomes: ''

- name: never-promotes
  what: never promotes a learner
  changes:
    - file: supervisor/core/etcd/membership/planner.cpp
      text: out.change = plan_learner(input, rules, out.waiting);
      becomes: ''

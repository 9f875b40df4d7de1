# Ballots and votes.

- name: veto-ignored
  what: removes a member although a voter got an answer from its etcd
  changes:
    - file: gossip/verdict/tally.cpp
      text: '!counted.vetoes.empty()'
      becomes: false

- name: majority-off-by-one
  what: accepts one vote less than a majority
  changes:
    - file: gossip/verdict/tally.cpp
      text: ballot.electorate.majority()
      becomes: ballot.electorate.majority() - 1

- name: vote-without-own-list
  what: votes before its own etcd has applied the previous change
  changes:
    - file: gossip/verdict/answer.cpp
      text: if (`!findings.own_list`)
      becomes: '!findings.own_list && ballot.is_voluntary()'
    - file: gossip/verdict/answer.cpp
      text: '*findings.own_list != ballot.electorate'
      becomes: ballot.is_voluntary() && *findings.own_list != ballot.electorate

- name: unwell-votes
  what: votes right after its own process was stopped
  changes:
    - file: gossip/verdict/answer.cpp
      text: if (`findings.is_unwell`)
      becomes: findings.is_unwell && ballot.is_voluntary()
    - file: supervisor/core/etcd/ballot/responder.cpp
      text: Choice::kAgree && `!observed.unwell.empty()`
      becomes: false

- name: victim-votes
  what: counts the vote of the member under ballot as a vote for its removal
  test: verdict_test Tally.MemberUnderBallotMayOnlyVeto
  changes:
    - file: gossip/verdict/tally.cpp
      text: '!victim_may_cast(ballot, vote.choice)'
      becomes: false
    - file: gossip/verdict/tally.cpp
      text: is_consent && !consent_is_a_vote(ballot)
      becomes: is_consent && ballot.is_voluntary() && !consent_is_a_vote(ballot)
    - file: gossip/verdict/answer.cpp
      text: if (`findings.is_victim`)
      becomes: false

- name: any-signature
  what: accepts votes without a valid signature
  changes:
    - file: gossip/verdict/tally.cpp
      text: '!signing.verify(vote.node, signed_bytes(ballot, vote), vote.signature)'
      becomes: false

- name: silent-etcd-consents-at-once
  what: removes a member at once if its etcd is silent but its daemon answers
  changes:
    - file: gossip/verdict/answer.cpp
      text: findings.vouched_ago < findings.silent_etcd_wait
      becomes: false
    - file: supervisor/core/etcd/membership/evictions.cpp
      text: rules.silent_etcd_wait
      becomes: seconds(5)

- name: daemon-over-dead-etcd-vetoes
  what: treats an answer of a daemon as a sign that its etcd works
  changes:
    - file: gossip/verdict/answer.cpp
      before: if (!findings.daemon_answered)
      add: if (findings.daemon_answered) return {Choice::kVeto, Ground::kDaemonVouched};

- name: silence-makes-unwell
  what: abstains because the member under ballot does not answer
  changes:
    - file: gossip/verdict/answer.cpp
      text: return {Choice::kAgree, Ground::kNoAnswer};
      becomes: return {Choice::kAbstain, Ground::kUnwell};

- name: late-votes-count
  what: counts votes that arrive after the end of the ballot
  test: supervisor_test BallotThroughEtcd.VoteReadAfterTimeLimitDoesNotCount
  changes:
    - file: supervisor/core/etcd/ballot/collector.cpp
      text: now.boot >= opened_at_ + bound_
      becomes: false

- name: asks-by-etcd-at-once
  what: writes every ballot to etcd, although gossip delivers the votes
  test: supervisor_test BallotThroughEtcd.IsNotWrittenIfGossipDeliversVotes
  changes:
    - file: supervisor/core/etcd/ballot/collector.cpp
      text: opened_at_ + observed.config.rules.evidence_wait + kGossipTakes
      becomes: opened_at_

- name: leaves-unasked
  what: removes a live member that has not signed its consent to this decision
  test: verdict_test Tally.LeaveNeedsConsentOfLeavingMember
  changes:
    - file: gossip/verdict/tally.cpp
      text: '!counted.consented'
      becomes: false

- name: consent-is-a-vote
  what: counts the consent of the leaving node as a vote
  changes:
    - file: gossip/verdict/tally.cpp
      text: ballot.electorate.voters.size() == 2
      becomes: true
    - file: supervisor/core/etcd/membership/voluntary.cpp
      text: cosigners.living < cosigners.needed
      becomes: false

- name: votes-by-gossip-only
  what: never asks for votes through etcd
  changes:
    - file: supervisor/core/etcd/ballot/collector.cpp
      text: tally_.result != verdict::Result::kOpen
      becomes: true

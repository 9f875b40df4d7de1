# Ballots and votes.

- name: veto-ignored
  what: removes a member although a voter got an answer from its etcd
  changes:
    - file: gossip/verdict/tally.cpp
      text: '!result.vetoes.empty()'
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
      text: >-
        if (`!findings.own_list`) return {Choice::kAbstain, "my own etcd does not answer"}; if
        (*findings.own_list != ballot.electorate) return {Choice::kAbstain, "my own etcd shows other
        voters"}; if (findings.daemon_answered && findings.vouched_ago < findings.consent_after) {
        return {Choice::kAbstain, "its daemon answers, but has not confirmed its etcd for " +
        whole_seconds(findings.vouched_ago)};
      becomes: false
    - file: gossip/verdict/answer.cpp
      text: >-
        if (`*findings.own_list != ballot.electorate`) return {Choice::kAbstain, "my own etcd shows
        other voters"}; if (findings.daemon_answered && findings.vouched_ago <
        findings.consent_after) { return {Choice::kAbstain, "its daemon answers, but has not
        confirmed its etcd for " + whole_seconds(findings.vouched_ago)};
      becomes: false

- name: unwell-votes
  what: votes right after its own process was stopped
  changes:
    - file: supervisor/core/etcd/ballot/responder.cpp
      text: '!observed.unwell.empty()'
      becomes: false
    - file: gossip/verdict/answer.cpp
      text: '"its daemon signed that its etcd answered"}; if (`!findings.unwell.empty()`)'
      becomes: false

- name: victim-votes
  what: counts the vote of the member under ballot as a vote for its removal
  test: verdict_test Tally.MemberUnderBallotMayOnlyVeto
  changes:
    - file: gossip/verdict/tally.cpp
      text: vote.voter == ballot.victim.member
      becomes: false
    - file: supervisor/core/etcd/ballot/responder.cpp
      text: if (`about_me` && vote.choice != verdict::Choice::kAlive)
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
      text: if (`findings.daemon_answered` && findings.vouched_ago < findings.consent_after)
      becomes: false
    - file: supervisor/core/etcd/membership/planner.cpp
      text: rules.silent_etcd_consent
      becomes: seconds(5)

- name: daemon-over-dead-etcd-vetoes
  what: treats an answer of a daemon as a sign that its etcd works
  changes:
    - file: gossip/verdict/answer.cpp
      before: >-
        if (!findings.own_list) return {Choice::kAbstain, "my own etcd does not answer"}; if
        (*findings.own_list != ballot.electorate) return {Choice::kAbstain, "my own etcd shows other
        voters"}; if (findings.daemon_answered
      add: if (findings.daemon_answered) return {Choice::kAlive, "its daemon answered me"};

- name: silence-makes-unwell
  what: abstains because the member under ballot does not answer
  changes:
    - file: gossip/verdict/answer.cpp
      before: >-
        if (!findings.own_list) return {Choice::kAbstain, "my own etcd does not answer"}; if
        (*findings.own_list != ballot.electorate) return {Choice::kAbstain, "my own etcd shows other
        voters"}; if (findings.daemon_answered
      add: if (!findings.daemon_answered) return {Choice::kAbstain, "I miss answers"};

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
      text: if (result.dead >= result.needed && (!ballot.of_leave() || `result.consented`))
      becomes: true

- name: consent-is-a-vote
  what: counts the consent of the leaving node as a vote
  changes:
    - file: gossip/verdict/tally.cpp
      text: ballot.electorate.voters.size() != 2
      becomes: false
    - file: supervisor/core/etcd/membership/planner.cpp
      text: living < needed
      becomes: false

- name: votes-by-gossip-only
  what: never asks for votes through etcd
  changes:
    - file: supervisor/core/etcd/ballot/collector.cpp
      text: tally_.standing != verdict::Standing::kOpen
      becomes: true

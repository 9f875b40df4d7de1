#include "gossip/verdict/answer.hpp"

namespace fluxpg::verdict {

namespace {

// Here kDead means "it may leave". This node agrees if it knows that the member leaves.
Judgement judge_leave(const Ballot& ballot, const Findings& findings) {
  if (!findings.unwell.empty())
    return {Choice::kAbstain, findings.unwell};
  if (!findings.own_list)
    return {Choice::kAbstain, "my own etcd does not answer"};
  if (*findings.own_list != ballot.electorate)
    return {Choice::kAbstain, "my own etcd shows other voters"};
  if (!findings.leaves)
    return {Choice::kAbstain, "I have not received its announcement that it leaves"};
  if (ballot.why == kStepDownRule)
    return {Choice::kDead, "it announced that it gives up its vote"};
  return {Choice::kDead, "it announced that it leaves for good"};
}

}  // namespace

Judgement judge(const Ballot& ballot, const Findings& findings) {
  if (ballot.of_leave())
    return judge_leave(ballot, findings);
  if (findings.etcd_answered_as_victim)
    return {Choice::kAlive, "its etcd answered me"};
  if (findings.victim_vouched)
    return {Choice::kAlive, "its daemon signed that its etcd answered"};
  if (!findings.unwell.empty())
    return {Choice::kAbstain, findings.unwell};
  if (!findings.own_list)
    return {Choice::kAbstain, "my own etcd does not answer"};
  // A voter that has not applied the previous change must not sign the next one.
  if (*findings.own_list != ballot.electorate)
    return {Choice::kAbstain, "my own etcd shows other voters"};
  if (findings.daemon_answered && findings.vouched_ago < findings.consent_after) {
    return {Choice::kAbstain, "its daemon answers, but has not confirmed its etcd for " +
                                  whole_seconds(findings.vouched_ago)};
  }
  if (findings.daemon_answered)
    return {Choice::kDead, "its daemon answers, but its etcd has been silent for too long"};
  return {Choice::kDead, "neither its etcd nor its daemon answered me"};
}

}  // namespace fluxpg::verdict

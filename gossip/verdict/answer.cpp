#include "gossip/verdict/answer.hpp"

namespace fluxpg::verdict {

namespace {

// A voter may agree only if its own view can be trusted. After a suspension, it may have missed the
// victim's answers. And if its etcd has not applied the previous change, it would sign for voters
// that no longer are the voters.
std::optional<Ground> doubt_in_itself(const Ballot& ballot, const Findings& findings) {
  if (findings.is_unwell)
    return Ground::kUnwell;
  if (!findings.own_list)
    return Ground::kOwnEtcdIsSilent;
  if (*findings.own_list != ballot.electorate)
    return Ground::kOtherVoters;
  return std::nullopt;
}

// An answer proves life, whatever else is wrong with this voter, so the vetoes come first. Silence
// proves less: the fault may be this voter's own.
Judgement judge_eviction(const Ballot& ballot, const Findings& findings) {
  if (findings.etcd_answered_as_victim)
    return {Choice::kVeto, Ground::kEtcdAnswered};
  if (findings.victim_vouched)
    return {Choice::kVeto, Ground::kDaemonVouched};
  if (findings.is_victim)
    return {Choice::kAbstain, Ground::kOwnEviction};
  if (const auto doubt = doubt_in_itself(ballot, findings))
    return {Choice::kAbstain, *doubt};
  if (!findings.daemon_answered)
    return {Choice::kAgree, Ground::kNoAnswer};
  // A live daemon restarts its etcd, and gets the time for that. It is no veto, because an etcd
  // that never starts again would keep its seat for ever.
  if (findings.vouched_ago < findings.silent_etcd_wait)
    return {Choice::kAbstain, Ground::kEtcdIsSilentBriefly};
  return {Choice::kAgree, Ground::kEtcdIsSilentForLong};
}

// The victim lives, so signs of life say nothing. Its own agreement is its consent. That of another
// voter says that it has heard the announcement, and that it is there to carry on.
Judgement judge_voluntary_removal(const Ballot& ballot, const Findings& findings) {
  if (findings.is_victim && !findings.leaves)
    return {Choice::kVeto, Ground::kOwnLeaveIsOff};
  if (const auto doubt = doubt_in_itself(ballot, findings))
    return {Choice::kAbstain, *doubt};
  if (!findings.leaves)
    return {Choice::kAbstain, Ground::kNoAnnouncement};
  return {Choice::kAgree, Ground::kAnnouncement};
}

}  // namespace

Judgement judge(const Ballot& ballot, const Findings& findings) {
  return ballot.is_voluntary() ? judge_voluntary_removal(ballot, findings)
                               : judge_eviction(ballot, findings);
}

}  // namespace fluxpg::verdict

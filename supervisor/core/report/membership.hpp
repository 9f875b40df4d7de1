// The sentences about votes and changes of etcd's members: for `status`, the log and the record.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "gossip/verdict/answer.hpp"
#include "gossip/verdict/tally.hpp"
#include "supervisor/core/interface/reasons/membership.hpp"
#include "supervisor/core/interface/status.hpp"

namespace fluxpg::report {

// The reason that a voter signs. `unwell` says what is wrong with this voter, if anything.
std::string reason_of_vote(verdict::Ground ground, const verdict::Ballot& ballot,
                           const verdict::Findings& findings, const std::string& unwell);
std::string words(const verdict::CertificateFlaw& flaw);
// Such as "1 of 2 needed votes say dead, 1 missing; no vote from node-c".
std::string words(const verdict::Tally& counted, const std::map<MemberId, std::string>& names);

std::string words(const supervisor::Cause& cause);
record::Change with_reason(const supervisor::DueChange& due);
supervisor::Activity activity_of(const supervisor::WaitingChange& waiting);

// `unwell` says what is wrong with this node, if anything.
std::string words(supervisor::Disqualification why, const std::string& unwell);
std::string words(const supervisor::Objection& objection);
// For a decision that is closed as refuted.
std::string refutation(const supervisor::Objection& objection);
// These two are empty for nullopt.
std::string words(const std::optional<supervisor::Retry>& retry);
std::string words(const std::optional<supervisor::Delay>& delay);

// For the log, once etcd has stored the record.
std::string decided(const record::Record& record);
std::string closed(const record::Record& record);

}  // namespace fluxpg::report

// The sentences about ballots and votes.
#pragma once

#include <map>
#include <string>

#include "gossip/verdict/answer.hpp"
#include "gossip/verdict/tally.hpp"

namespace fluxpg::report {

// The reason that a voter signs. `unwell` says what is wrong with this voter, if anything.
std::string reason_of_vote(verdict::Ground ground, const verdict::Ballot& ballot,
                           const verdict::Findings& findings, const std::string& unwell);
std::string words(const verdict::CertificateFlaw& flaw);
// Such as "1 of 2 needed votes say dead, 1 missing; no vote from node-c".
std::string words(const verdict::Tally& counted, const std::map<MemberId, std::string>& names);

}  // namespace fluxpg::report

// Counts the votes of a ballot, and decides whether they agree.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "base/signing.hpp"
#include "gossip/verdict/types.hpp"

namespace fluxpg::verdict {

// Which node's key signs for an etcd member, as etcd itself stores it.
using Bindings = std::map<MemberId, NodeId>;

// Why a vote does not count; empty if it does. The member under ballot may only veto, or agree to
// leave.
std::string flaw(const Ballot& ballot, const Vote& vote, const Bindings& bindings,
                 const Signing& signing);

enum class Standing : std::uint8_t {
  kOpen,    // neither a majority nor a veto yet
  kDead,    // a majority of all voters says dead, and no voter vetoes
  kVetoed,  // a voter got a sign of life from the member's etcd
};

struct Tally {
  Standing standing = Standing::kOpen;
  std::size_t needed = 0;  // majority of all voters, dead ones included
  std::size_t dead = 0;
  bool consented = false;  // the leaving member signed its consent; only needed when it leaves
  std::size_t abstained = 0;
  // How many of the dead votes say that the member is not in the Flux list.
  std::size_t unlisted = 0;
  std::vector<MemberId> vetoes;
  std::vector<MemberId> missing;  // voters without a valid vote, except the member under ballot
};

// Counts the valid votes. If a voter sent several, the last one counts, but a veto stays a veto.
Tally tally(const Certificate& certificate, const Bindings& bindings, const Signing& signing);

// Empty if the certificate proves agreement about exactly this member among exactly these voters.
// Otherwise one sentence that says why not.
std::string certificate_flaw(const Certificate& certificate, MemberId victim,
                             const Electorate& electorate, const Bindings& bindings,
                             const Signing& signing);

// One line for `status`: "1 of 2 needed votes say dead, 1 missing; no vote from node-c". `names`
// gives readable names.
std::string describe(const Tally& tally, const std::map<MemberId, std::string>& names);

}  // namespace fluxpg::verdict

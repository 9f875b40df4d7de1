// Checks whether the votes stored with a decision prove it. An operator can repeat this check at
// any time.
#pragma once

#include <string>
#include <vector>

#include "base/signing.hpp"
#include "supervisor/core/record/record.hpp"

namespace fluxpg::report {

struct CertificateCheck {
  std::vector<bool> signatures;  // one per vote; true if the node that the vote names signed it
  std::size_t agreeing = 0;  // voters with a validly signed "dead" vote, without the member itself
  std::size_t needed = 0;    // majority of the voters
  bool valid = false;
  std::string why;  // one sentence that explains `valid`
};

// Checks the certificate of a removal. It is valid if all of this is true:
// - Its ballot is about this member, and about the voters in the record.
// - A majority of these voters signed "dead". Each voter counts once.
// - No voter signed "alive".
// - In a ballot about a leave, the member itself agreed.
// This does not check which key belongs to which voter. etcd has these keys under `nodes/`.
CertificateCheck check(const record::Record& record, const Signing& verifier);

}  // namespace fluxpg::report

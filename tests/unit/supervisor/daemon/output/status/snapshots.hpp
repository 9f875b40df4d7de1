// Sample snapshots of healthy and broken clusters, with a simple signature.
#pragma once

#include "base/signing.hpp"
#include "supervisor/daemon/output/report/report.hpp"
#include "tests/unit/supervisor/core/record/samples.hpp"

namespace fluxpg::report {

// A checksum over signer and bytes. Enough to check that the right bytes are verified.
class Checksums : public Signing {
 public:
  NodeId id() const override { return {}; }
  Signature sign(std::string_view bytes) const override { return of({}, bytes); }
  bool verify(const NodeId& signer, std::string_view bytes, const Signature& signature) const override {
    return of(signer, bytes) == signature;
  }
  static Signature of(const NodeId& signer, std::string_view bytes);
};
inline const Checksums kVerifier;

record::Record signed_removal();          // samples::removal with valid signatures
void sign_again(record::Record& record);  // call this after a change
NodeStatus healthy();                     // three voters
NodeStatus far_apart();                   // they are 60 ms apart, and the second reads locally
NodeStatus degraded();                    // the third is dead, a ballot is running
NodeStatus majority_lost();               // two of three are dead
NodeStatus empty();                       // just started, knows nothing

}  // namespace fluxpg::report

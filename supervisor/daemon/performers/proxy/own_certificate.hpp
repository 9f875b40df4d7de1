// Hands the user's own certificate to PostgreSQL and to the pool, also a renewed one. A pair that
// does not work leaves the last one in use.
#pragma once

#include <fluxpg/contract.h>

#include <cstdint>
#include <string>

#include "base/expected.hpp"
#include "supervisor/core/interface/status.hpp"
#include "supervisor/daemon/os/background_task.hpp"
#include "supervisor/daemon/os/node_files.hpp"

namespace fluxpg::daemon {

// PostgreSQL's module and the pool read this: a line with the node's name, the key, and the chain.
constexpr const char* kOwnCertificateFile = FLUXPG_OWN_CERTIFICATE;

struct CertificatePair {
  std::string pem;  // the key, then the certificate and its chain
  std::int64_t expires_at = 0;
};

// Also takes PEM whose lines are joined by blanks or by "\n", as in a variable. The error quotes
// neither text.
Expected<CertificatePair, std::string> certificate_pair(const std::string& certificate,
                                                        const std::string& key);

struct OwnCertificate {
  std::string error;
  std::string ignored = {};  // a setting that a variable overrides
  std::int64_t expires_at = 0;
};

class CertificateInstaller {
 public:
  CertificateInstaller(const Context& context, const Self& self) : context_(context), self_(self) {}
  // Call it once a second.
  void tick();
  void describe(supervisor::NodeStatus& status) const;

 private:
  const Context& context_;
  const Self& self_;
  BackgroundTask task_{context_.timers};
  Trouble trouble_{context_.log, "The own certificate is in use."};
  OwnCertificate found_;
  TimePoint read_at_{};
};

}  // namespace fluxpg::daemon

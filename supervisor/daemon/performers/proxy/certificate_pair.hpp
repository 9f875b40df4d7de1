// Checks a user's certificate and its key. No I/O.
#pragma once

#include <fluxpg/contract.h>

#include <cstdint>
#include <string>

#include "base/expected.hpp"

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

}  // namespace fluxpg::daemon

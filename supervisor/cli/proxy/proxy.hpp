// `fluxpgctl proxy`: one local port that follows the primary, from outside the app and without a
// secret.
#pragma once

#include <string>

#include "supervisor/cli/remote.hpp"

namespace fluxpg::proxy {

// PostgreSQL offers to bind the password to its TLS connection, which ends here. A client without
// TLS takes that offer for an attack. Returns the server's message without it.
std::string without_channel_binding(const std::string& message);

struct Request {
  std::string authority;  // the file with the cluster's public certificate
  std::string listen = "127.0.0.1:15432";
  // On the hosts; 0: from the app's specification, or else the usual one.
  std::uint16_t postgres_port = 0;
  std::uint16_t patroni_port = 0;
};

// Returns only if it cannot begin.
cli::Failure serve(const cli::Target& target, const Request& request);

}  // namespace fluxpg::proxy

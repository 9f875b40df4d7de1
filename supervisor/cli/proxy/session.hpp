// Carries one client's connection to the primary.
#pragma once

#include "supervisor/cli/proxy/primary_finder.hpp"

namespace fluxpg::proxy {

// Returns when either side ends the connection, the primary stops answering on it, or another node
// has become the primary.
void serve_client(Stream client, const PrimaryFinder& finder);

// PostgreSQL offers to bind the password to its TLS connection, which ends here. A client without
// TLS takes that offer for an attack. Returns the server's message without it.
std::string without_channel_binding(const std::string& message);

}  // namespace fluxpg::proxy

// Opens a TCP port for clients.
#pragma once

#include <string>

#include "base/descriptor.hpp"
#include "base/endpoint.hpp"
#include "base/expected.hpp"

namespace fluxpg {

// `where` has an IPv4 address, and its port 0 is replaced by a free one. The error is a reason,
// such as "Address already in use".
Expected<Descriptor, std::string> listen_at(Endpoint& where);

}  // namespace fluxpg

// Frames of a later version of fluxpg, in which every structure has more fields at its end.
#pragma once

#include <string>

#include "gossip/core/message.hpp"

namespace fluxpg::wire::test {

std::string encode_as_newer(const gossip::Message& message);
// New fields that a newer node announces about itself. Put them into NodeInfo::unknown to send
// them.
gossip::UnknownFields newer_announcement();

}  // namespace fluxpg::wire::test

// Messages for the codec tests: a fixed one of every kind, and random ones.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "base/random.hpp"
#include "gossip/core/message.hpp"

namespace fluxpg::wire::test {

// Names of the golden files with their messages. They cover every kind of message and every
// optional field.
std::vector<std::pair<std::string, gossip::Message>> fixed_messages();
gossip::Message random_message(Random& random);

}  // namespace fluxpg::wire::test

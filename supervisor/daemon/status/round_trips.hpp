// Renders the router's list of the statements that went to the primary, for `fluxpgctl round-trips`.
#pragma once

#include <cstdint>

#include "supervisor/daemon/status/status_protocol.hpp"

namespace fluxpg::runtime {

struct Crossing {
  std::uint64_t count = 0;
  std::string code;
  std::string reason;
  std::string database;
  std::string statement;
};

struct Crossings {
  std::string node;
  std::vector<Crossing> rows;
  std::string note;  // why there are no rows
};

// Each line of `answer` has the fields of a Crossing, with tabs between them. nullopt: a line is malformed or cut off.
std::optional<Crossings> crossings_from(const std::string& node, const std::string& answer);
std::string render_crossings(const Crossings& crossings, const StatusRequest& request);

}  // namespace fluxpg::runtime

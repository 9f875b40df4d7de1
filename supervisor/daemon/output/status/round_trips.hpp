// Renders the router's list of the statements that went to the primary, for `fluxpgctl
// round-trips`.
#pragma once

#include <cstdint>

#include "supervisor/daemon/output/status/status_protocol.hpp"

namespace fluxpg::daemon {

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
  std::string note;         // why there are no rows
  std::uint64_t total = 0;  // also of the statements that the rows leave out
  std::string period = "the last five minutes";
};

// The first line of `answer` has the total. Each further one has the fields of a Crossing, with
// tabs between them. nullopt: a line is malformed or cut off.
std::optional<Crossings> crossings_from(const std::string& node, const std::string& answer,
                                        const std::string& period);
std::string render_crossings(const Crossings& crossings, const StatusRequest& request);

}  // namespace fluxpg::daemon

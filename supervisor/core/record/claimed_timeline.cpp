#include "supervisor/core/record/claimed_timeline.hpp"

#include <nlohmann/json.hpp>

namespace fluxpg::record {

std::string with_timeline_of(const std::string& old_sync, const std::string& sync) {
  const auto old = nlohmann::json::parse(old_sync, nullptr, false);
  auto next = nlohmann::json::parse(sync);
  if (old.contains("timeline") && old.at("timeline").is_number_unsigned())
    next["timeline"] = old.at("timeline");
  return next.dump();
}

}  // namespace fluxpg::record

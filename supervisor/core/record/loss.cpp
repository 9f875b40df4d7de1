#include "supervisor/core/record/loss.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "supervisor/core/record/record.hpp"

namespace fluxpg::record {

// A later time would not fit into a WallPoint.
constexpr std::int64_t kLatest = std::int64_t{1} << 43;

// EtcdView reads all keys that begin with "re" in one request.
std::string losses_prefix(const std::string& app) {
  return prefix(app) + "recoveries/";
}

// So two nodes that tell of the same loss write one key.
std::string loss_key(const std::string& app, const Loss& loss) {
  return losses_prefix(app) + std::to_string(loss.complete_until_ms / 1000);
}

std::string to_json(const Loss& loss) {
  const nlohmann::json value{{"complete_until_ms", loss.complete_until_ms},
                             {"at_ms", loss.at_ms},
                             {"source", loss.source}};
  return value.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

Loss loss_from_json(std::string_view text) try {
  const auto value = nlohmann::json::parse(text);
  const auto time = [&value](const char* field) {
    return std::clamp(value.at(field).get<std::int64_t>(), std::int64_t{0}, kLatest);
  };
  return {time("complete_until_ms"), time("at_ms"), value.at("source")};
} catch (const nlohmann::json::exception&) {
  return {};
}

}  // namespace fluxpg::record

#include "supervisor/daemon/observe/notice.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <tuple>

namespace fluxpg::runtime::alerts {

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(Told, serial, gravity, problems)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(Notice, name, gravity, lasting, heard, commits, problems, codes, told, failovers, wants,
                                                sends, limited, backs)

const Told& later(const Told& a, const Told& b) {
  return std::tie(a.serial, a.gravity, a.problems) < std::tie(b.serial, b.gravity, b.problems) ? b : a;
}

std::string notice_text(const Notice& notice) {
  const nlohmann::json defaults = Notice{};
  nlohmann::json json = notice;
  for (const auto& [name, value] : defaults.items()) {
    if (json[name] == value) json.erase(name);
  }
  return json.dump(-1, ' ', true, nlohmann::json::error_handler_t::replace);
}

std::optional<Notice> notice_from(const std::string& text) {
  try {
    auto notice = nlohmann::json::parse(text).get<Notice>();
    if (std::max({notice.gravity, notice.lasting, notice.heard, notice.told.gravity}) > Gravity::kMajorityLost) return std::nullopt;
    if (notice.told.serial > INT32_MAX) return std::nullopt;  // it must be able to grow
    return notice;
  } catch (const nlohmann::json::exception&) {
    return std::nullopt;
  }
}

}  // namespace fluxpg::runtime::alerts

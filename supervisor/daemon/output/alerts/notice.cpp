#include "supervisor/daemon/output/alerts/notice.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <tuple>

#include "supervisor/daemon/os/json.hpp"

namespace fluxpg::daemon::alerts {

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(Told, serial, gravity, problems)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(Notice, name, gravity, lasting, heard, commits,
                                                problems, codes, told, failovers, wants, sends,
                                                limited, backs)

const Told& later(const Told& a, const Told& b) {
  return std::tie(a.serial, a.gravity, a.problems) < std::tie(b.serial, b.gravity, b.problems) ? b
                                                                                               : a;
}

std::string notice_text(const Notice& notice) {
  return ascii_json(without_defaults<nlohmann::json>(notice));
}

std::optional<Notice> notice_from(const std::string& text) {
  auto notice = value_from_json<nlohmann::json, Notice>(text);
  if (!notice || std::max({notice->gravity, notice->lasting, notice->heard, notice->told.gravity}) >
                     Gravity::kMajorityLost)
    return std::nullopt;
  if (notice->told.serial > INT32_MAX)
    return std::nullopt;  // it must be able to grow
  return notice;
}

}  // namespace fluxpg::daemon::alerts

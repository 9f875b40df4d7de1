#include "supervisor/daemon/postgres/report.hpp"

#include <nlohmann/json.hpp>

#include "supervisor/daemon/os/json.hpp"

namespace fluxpg::supervisor::health {
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(
    Report, primary, timeline, answers, fit, fault, sick, ailing_ms, streams, alone, received,
    replayed, free_mb, lacks_mb, roomy, refuses, down, stopped, work, done_mb, total_mb,
    hears_primary, primary_commits, has_margin, fills, wants_checkpoint, doubts_pages, damaged,
    damage_id, verified_for, intact_backup, refused_settings, wants_sound_copy, reads_on_request,
    damaged_indexes, rebuilds, only_session_stopped, login_is_damaged, lacks_module, ports, busy)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(SecondOpinion, name, primary, disk, disk_ms,
                                                postmaster_ms)
}  // namespace fluxpg::supervisor::health

namespace fluxpg::daemon {

std::string to_text(const supervisor::health::Report& report) {
  return json_without_defaults<nlohmann::json>(report);
}

std::optional<supervisor::health::Report> report_from(const std::string& text) {
  return value_from_json<nlohmann::json, supervisor::health::Report>(text);
}
std::optional<supervisor::health::SecondOpinion> opinion_from(const std::string& text) {
  return value_from_json<nlohmann::json, supervisor::health::SecondOpinion>(text);
}

}  // namespace fluxpg::daemon

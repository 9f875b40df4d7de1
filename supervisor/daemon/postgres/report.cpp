#include "supervisor/daemon/postgres/report.hpp"

#include <nlohmann/json.hpp>

#include "supervisor/daemon/os/json.hpp"

namespace fluxpg::runtime::vitals {

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(
    Report, primary, timeline, answers, fit, fault, sick, ailing_ms, streams, alone, received,
    replayed, free_mb, lacks_mb, roomy, refuses, down, stopped, overridden, work, done_mb, total_mb,
    hears_primary, primary_commits, has_margin, fills, wants_checkpoint, doubts_pages, damaged,
    damage_id, verified_for, intact_backup, refused_settings, refused_alter_system, altered,
    wants_sound_copy, reads_on_request, damaged_indexes, rebuilds, only_session_stopped,
    login_is_damaged, lacks_module, ports, busy)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(SecondOpinion, name, primary, disk, disk_ms,
                                                postmaster_ms)

std::string to_text(const Report& report) {
  return json_without_defaults<nlohmann::json>(report);
}

std::optional<Report> report_from(const std::string& text) {
  return value_from_json<nlohmann::json, Report>(text);
}
std::optional<SecondOpinion> opinion_from(const std::string& text) {
  return value_from_json<nlohmann::json, SecondOpinion>(text);
}

}  // namespace fluxpg::runtime::vitals

#include "supervisor/daemon/postgres/upgrade/formats.hpp"

#include <fluxpg/contract.h>
#include <pwd.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <nlohmann/json.hpp>

#include "supervisor/daemon/os/disk.hpp"
#include "supervisor/daemon/os/json.hpp"
#include "supervisor/daemon/postgres/upgrade/majors.hpp"

namespace fluxpg::gossip {
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Predecessor, system_id, timeline)
}  // namespace fluxpg::gossip

namespace fluxpg::supervisor {

inline void to_json(nlohmann::json& json, UpgradeStage stage) {
  json = to_text(stage);
}

// Nothing rests on a stage that this release does not know.
inline void from_json(const nlohmann::json& json, UpgradeStage& stage) {
  stage = UpgradeStage::kNone;
  for (int each = 0; each <= static_cast<int>(UpgradeStage::kReturns); ++each) {
    if (json == to_text(static_cast<UpgradeStage>(each)))
      stage = static_cast<UpgradeStage>(each);
  }
}

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(UpgradeAttempts, database, begun, excused, failure)

// The fields of a report, with their names in the bulletin.
template <class Report, class Visit>
void visit_upgrade_report(Report& report, Visit visit) {
  visit("major", report.major);
  visit("wish", report.wanted_major);
  visit("has_programs", report.has_programs);
  visit("is_calm", report.is_calm);
  visit("is_busy", report.is_busy);
  visit("ready", report.ready);
  visit("attempts", report.attempts);
  visit("saved", report.saved);
  visit("progress", report.progress);
  visit("stage", report.stage);
  visit("second", report.second);
  visit("refusal", report.refusal);
}

inline void to_json(nlohmann::json& json, const UpgradeReport& report) {
  visit_upgrade_report(report,
                       [&json](const char* name, const auto& value) { json[name] = value; });
}

inline void from_json(const nlohmann::json& json, UpgradeReport& report) {
  report = {};
  visit_upgrade_report(report,
                       [&json](const char* name, auto& value) { value = json.value(name, value); });
}

}  // namespace fluxpg::supervisor

namespace fluxpg::daemon {

namespace {

bool is_system_id(const std::string& text) {
  return number_from_decimal(text).value_or(0) != 0;
}

// The tools work in these folders as PostgreSQL's user. This may run beside the daemon's own
// thread.
bool make_folder_for(const std::string& owner, const std::string& folder) {
  if (::mkdir(folder.c_str(), 0700) != 0 && errno != EEXIST)
    return false;
  passwd account{};
  passwd* found = nullptr;
  std::array<char, 4096> texts{};
  ::getpwnam_r(owner.c_str(), &account, texts.data(), texts.size(), &found);
  return ::geteuid() != 0 || found == nullptr ||
         ::lchown(folder.c_str(), account.pw_uid, account.pw_gid) == 0;
}

}  // namespace

supervisor::UpgradeDiskSeen read_upgrade_disk(const Settings& settings) {
  const std::string data = settings.postgres_data_dir + "/";
  supervisor::UpgradeDiskSeen disk;
  disk.has_work = is_there(data + FLUXPG_UPGRADE_WORK);
  if (disk.has_work) {
    const std::string text = read_file(data + FLUXPG_UPGRADE_READY).value_or("");
    const std::string ready = text.substr(0, text.find('\n'));
    if (is_system_id(ready))
      disk.ready = ready;
    disk.switching = is_there(data + FLUXPG_UPGRADE_SWITCHING);
  }
  disk.system_id = postgres_system_id(settings.postgres_data_dir);
  if (!disk.system_id.empty())
    disk.major = major_of_data(settings);
  if (const auto text = read_file(data + FLUXPG_UPGRADE_ATTEMPTS))
    disk.attempts = value_from_json<nlohmann::json, supervisor::UpgradeAttempts>(*text).value_or(
        supervisor::UpgradeAttempts{});
  return disk;
}

Done save_upgrade_attempts(const std::string& data_dir, const std::string& owner,
                           const supervisor::UpgradeAttempts& attempts) {
  for (const std::string& folder :
       {data_dir + "/" FLUXPG_SET_ASIDE, data_dir + "/" FLUXPG_UPGRADE}) {
    if (!make_folder_for(owner, folder))
      return unexpected(folder + " cannot be made.");
  }
  return write_atomically(data_dir + "/" FLUXPG_UPGRADE_ATTEMPTS,
                          ascii_json(nlohmann::json(attempts)), 0644);
}

std::optional<gossip::Predecessor> read_predecessor(const std::string& data_dir) {
  const auto text = read_file(data_dir + "/" FLUXPG_UPGRADED);
  auto found = text ? value_from_json<nlohmann::json, gossip::Predecessor>(*text) : std::nullopt;
  return found && is_system_id(found->system_id) ? found : std::nullopt;
}

std::string to_bulletin(const supervisor::UpgradeReport& report) {
  return json_without_defaults<nlohmann::json>(report);
}

std::optional<supervisor::UpgradeReport> upgrade_report_from(const std::string& bulletin) {
  return value_from_json<nlohmann::json, supervisor::UpgradeReport>(bulletin);
}

}  // namespace fluxpg::daemon

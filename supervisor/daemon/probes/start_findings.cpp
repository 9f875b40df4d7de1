#include "supervisor/daemon/probes/start_findings.hpp"

#include <fluxpg/contract.h>

#include <sstream>

#include "base/text.hpp"
#include "supervisor/daemon/clients/tool_report.hpp"
#include "supervisor/daemon/config/spelling.hpp"
#include "supervisor/daemon/os/disk.hpp"
#include "supervisor/daemon/os/files.hpp"
#include "supervisor/daemon/os/plain_text.hpp"
#include "supervisor/daemon/os/volume/majors.hpp"

namespace fluxpg::daemon {

using supervisor::Severity;

// A wrong BACKUP_ENABLED stops no node, because it is the variable of another image.
std::optional<bool> dumps_are_wanted(const Settings& settings) {
  return spelling::flag(
      lower_case(settings.dumps == "auto" ? settings.dumps_of_flux : settings.dumps));
}

StartFindings::StartFindings(const Context& context) {
  const Settings& s = context.settings;
  if (s.patroni_manage) {
    for (const char* file : {FLUXPG_BACKUP_KEY_REPORT, FLUXPG_DATA_DIRECTORY_REPORT})
      std::ranges::copy(read_tool_report(file).conditions, std::back_inserter(found_));
    find_unused_variables(s);
  }
  for (const supervisor::Problem& each : found_)
    context.log.write(Level::kWarning, each.text);

  // The log has these already.
  for (const std::string& warning : s.patroni_manage ? s.warnings : std::vector<std::string>{})
    found_.push_back({"variable-unused", "", warning, Severity::kWarning});
  // The image's build has written down each of Debian's fixes that it lacks.
  std::istringstream lines(read_file(FLUXPG_MISSING_FIXES).value_or(""));
  for (std::string line; std::getline(lines, line);)
    found_.push_back({"image-lacks-fixes", "", line, Severity::kWarning, line});
}

void StartFindings::find_unused_variables(const Settings& s) {
  const auto unused = [this](const std::string& variable, const std::string& text) {
    found_.push_back({"variable-unused", "", text, Severity::kWarning, variable});
  };
  const bool has_data = has_postgres_data(s.postgres_data_dir).value_or(false);
  if (has_data && !s.import_from.empty() && !is_there(s.postgres_data_dir + "/" FLUXPG_IMPORTED))
    unused("IMPORT_FROM", "IMPORT_FROM has no effect, because the cluster already has a database");
  if (s.import_follow && s.import_from.empty() && !has_data)
    unused("IMPORT_FOLLOW", "IMPORT_FOLLOW has no effect without IMPORT_FROM");
  if (!dumps_are_wanted(s) && !s.dumps_of_flux.empty())
    unused("BACKUP_ENABLED", "BACKUP_ENABLED has no effect: it takes true or false");
  if (!s.postgres_version.empty() && wanted_major(s) == 0) {
    unused("POSTGRES_VERSION", "POSTGRES_VERSION=" + plain_text(s.postgres_version, 40) +
                                   " has no effect: it takes a major version, such as 18");
  }
}

void StartFindings::describe(supervisor::NodeStatus& status) const {
  for (const supervisor::Problem& each : found_)
    status.add({each.code, status.self_name, each.text, each.severity, each.subject});
}

}  // namespace fluxpg::daemon

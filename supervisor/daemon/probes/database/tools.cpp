#include "supervisor/daemon/probes/database/tools.hpp"

#include <fluxpg/contract.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>

#include "base/text.hpp"
#include "supervisor/daemon/clients/tool_report.hpp"
#include "supervisor/daemon/os/child.hpp"
#include "supervisor/daemon/os/disk.hpp"
#include "supervisor/daemon/os/json.hpp"
#include "supervisor/daemon/os/volume/damaged_files.hpp"
#include "supervisor/daemon/probes/diagnosis/symptom.hpp"

namespace fluxpg::daemon {

namespace {

constexpr Duration kLookTakes = minutes(2);      // pgBackRest tries a closed port for 91 s
constexpr Duration kReadingTakes = seconds(55);  // the next one begins after a minute
constexpr Duration kComparisonDeadline = seconds(100);
constexpr Duration kAskImportEvery = seconds(3);
constexpr Duration kCreationReportLasts = seconds(30);  // bridges the time between two attempts
constexpr std::size_t kMostCreationReport = 2500;

using Fit = supervisor::ReplicaSeen::Fit;
using supervisor::RepositorySeen;

supervisor::CopySeen copy_from(const nlohmann::json& said) {
  return {said.at("timeline"), said.at("lsn"), wall_from_unix_ms(said.at("last_commit_ms"))};
}

RepositorySeen backups_from(const nlohmann::json& said) {
  RepositorySeen seen{.state = RepositorySeen::State::kBackups,
                      .claim_was_renewed = said.at("claim_was_renewed"),
                      .claim_lasts = seconds(said.at("claim_lasts").get<std::int32_t>()),
                      .database = said.value("database", "")};
  if (said.contains("end"))
    seen.end = copy_from(said.at("end"));
  return seen;
}

// Reads the output of `backup look`. Anything else is the error of a look that has failed.
RepositorySeen repository_from(const std::string& output) {
  using State = RepositorySeen::State;
  const std::vector<std::string> lines = words_of(output, "\n");
  const std::string last = lines.empty() ? "" : lines.back();
  try {
    const auto said = nlohmann::json::parse(last);
    if (said.at("holds") == "nothing")
      return {State::kEmpty};
    if (said.at("holds") == "backups")
      return backups_from(said);
    return {State::kNoBackup, said.at("why")};
  } catch (const nlohmann::json::exception&) {
    return {State::kUnknown, last.empty() ? "it does not answer" : printable(last)};
  }
}

std::optional<supervisor::CreationReport> read_creation_report() {
  std::error_code error;
  const auto written = std::filesystem::last_write_time(FLUXPG_CREATION_REPORT, error);
  if (error || std::filesystem::file_time_type::clock::now() - written > kCreationReportLasts)
    return std::nullopt;
  const auto report =
      tool_report_from(read_file(FLUXPG_CREATION_REPORT, kMostCreationReport).value_or(""));
  return report.transform([](const ToolReport& said) { return supervisor::CreationReport{said}; });
}

// An answer that is not understood lets nothing happen to the data.
supervisor::ReplicaSeen comparison_from(const std::string& output) {
  const auto fields = nlohmann::json::parse(output, nullptr, false);
  for (const Fit fit : {Fit::kFits, Fit::kCanRewind, Fit::kHasDiverged, Fit::kWalIsGone}) {
    if (text_at(fields, "fit") == to_text(fit))
      return {"", fit, text_at(fields, "own_commits") != "none"};
  }
  const std::string obstacle = text_at(fields, "obstacle");
  return {obstacle.empty() ? "compare-wal has failed" : obstacle};
}

}  // namespace

ToolProbes::ToolProbes(const ProbeContext& around) : around_(around) {
  const Settings& s = context_.settings;
  const bool uses_tool = s.patroni_manage && (!s.import_from.empty() || !s.initdb_args.empty());
  awaits_creation_ = uses_tool && !has_postgres_data(s.postgres_data_dir).value_or(false);
}

void ToolProbes::look() {
  context_.feed(supervisor::BackupsReported{read_tool_report(FLUXPG_BACKUP_REPORT)});
  look_at_creation();
  look_at_import();
}

// Reads how far the first database has come on this node, or why it cannot be made.
void ToolProbes::look_at_creation() {
  if (!awaits_creation_)
    return;
  awaits_creation_ =
      !std::ranges::contains(around_.view.nodes(), supervisor::PostgresRole::kPrimary,
                             &supervisor::NodeView::patroni_role);
  around_.report(awaits_creation_ ? read_creation_report() : std::nullopt);
}

// On the primary, asks how an imported database follows its source. That tool also keeps it
// following.
void ToolProbes::look_at_import() {
  if (around_.own_role() != supervisor::PostgresRole::kPrimary) {
    around_.report<supervisor::ImportReport>(std::nullopt);
    import_is_over_ = false;
    return;
  }
  if (import_is_over_ || asks_import_ || context_.now().boot < ask_import_at_)
    return;
  import_is_over_ = is_absent(context_.settings.postgres_data_dir + "/" FLUXPG_IMPORT_RECORD);
  if (import_is_over_)
    return;
  asks_import_ = true;
  const Child child{{"database-import", "look"}, minutes(2)};
  ask_child(context_, child, [this](const Done& done, const std::string& output) {
    asks_import_ = false;
    ask_import_at_ = context_.now().boot + kAskImportEvery;
    const auto report = tool_report_from(output);
    if (!done || !report)
      return;  // PostgreSQL restarts, which others tell
    import_is_over_ = report->figures.contains("over");
    around_.report(std::optional(supervisor::ImportReport{*report}));
  });
}

void ToolProbes::look_at_repository(const supervisor::LookAtRepository& look) const {
  Child child{{"backup", "look"}, kLookTakes, {"LANG=C.UTF-8"}};
  if (look.is_first)
    child.command.emplace_back("--first");
  ask_child(context_, child, [this](const Done&, const std::string& output) {
    context_.feed(repository_from(output));
  });
}

void ToolProbes::read_copy() const {
  const Child child{{"read-copy", context_.settings.postgres_data_dir}, kReadingTakes};
  ask_child(context_, child, [this](const Done&, const std::string& output) {
    try {
      context_.feed(copy_from(nlohmann::json::parse(output)));
    } catch (const nlohmann::json::exception&) {
      context_.log.write(Level::kWarning, "This node's WAL cannot be read: " + printable(output));
    }
  });
}

void ToolProbes::compare_wal() {
  if (compares_)
    return;
  compares_ = true;
  const Child child{{"compare-wal", context_.settings.postgres_data_dir}, kComparisonDeadline};
  ask_child(context_, child, [this](const Done&, const std::string& output) {
    compares_ = false;
    supervisor::ReplicaSeen seen = comparison_from(output);
    // pg_rewind deletes each file that the primary lacks.
    const bool keeps_commits = !own_commits_kept(context_.settings.postgres_data_dir).empty();
    if (seen.fit == Fit::kCanRewind && keeps_commits)
      seen.fit = Fit::kHasDiverged;
    seen.obstacle = for_publication(seen.obstacle, all_secrets(context_.settings));
    context_.feed(std::move(seen));
  });
}

}  // namespace fluxpg::daemon

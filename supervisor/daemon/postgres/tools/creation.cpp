// Shows on every node how far an import has come, and why a new cluster has no database yet.
#include <fluxpg/contract.h>

#include <algorithm>
#include <filesystem>

#include "base/search.hpp"
#include "supervisor/daemon/os/disk.hpp"
#include "supervisor/daemon/os/service.hpp"
#include "supervisor/daemon/os/tool_report.hpp"

namespace fluxpg::daemon {

namespace {

constexpr const char* kCreationTopic = "creation";
constexpr Duration kCreationReportLasts = seconds(30);  // bridges the time between two attempts
constexpr Duration kCreationHeardWithin = seconds(10);
constexpr Duration kLogProgressEvery = seconds(30);
constexpr std::size_t kMostCreationReport = 2500;
constexpr const char* kNotImported =
    "IMPORT_FROM has no effect, because the cluster already has a database";

std::string own_creation_report() {
  std::error_code error;
  const auto written = std::filesystem::last_write_time(FLUXPG_CREATION_REPORT, error);
  if (error || std::filesystem::file_time_type::clock::now() - written > kCreationReportLasts)
    return "";
  return tool_bulletin(read_file(FLUXPG_CREATION_REPORT, kMostCreationReport).value_or(""));
}

class Creation : public Service {
 public:
  explicit Creation(const Surroundings& around) : around_(around) {
    const Settings& s = around.context.settings;
    const bool has_data = has_postgres_data(s.postgres_data_dir).value_or(false);
    over_ = has_data || (s.import_from.empty() && s.initdb_args.empty());
    if (has_data && !s.import_from.empty() && !read_file(s.postgres_data_dir + "/" FLUXPG_IMPORTED))
      warnings_.emplace_back(kNotImported);
    if (s.import_follow && s.import_from.empty() && !has_data)
      warnings_.emplace_back("IMPORT_FOLLOW has no effect without IMPORT_FROM");
    for (const std::string& warning : warnings_)
      around.context.log.write(Level::kWarning, warning);
  }

  void look(const supervisor::NodeStatus& status) override {
    if (over_)
      return;
    over_ = std::ranges::any_of(status.members, [](const auto& member) {
      return member.postgres == supervisor::PostgresRole::kPrimary;
    });
    around_.board.post(kCreationTopic, over_ ? "" : own_creation_report());
    progress_ = error_ = "";
    if (over_)
      return;
    for (const Posting& posting : around_.board.read(kCreationTopic, kCreationHeardWithin)) {
      const auto* member =
          find_where(status.members, [&](const auto& row) { return row.node == posting.node; });
      const ToolReport said = tool_report_from(posting.text);
      if (member != nullptr && !said.progress.empty())
        progress_ = member->name + " is " + said.progress;
      if (error_.empty() && !said.conditions.empty())
        error_ = said.conditions.front().text;
    }
    log();
  }

  void describe(supervisor::NodeStatus& status) const override {
    status.add({"creation-failed", "", error_});
    if (!progress_.empty())
      status.doing.push_back({progress_, ""});
    if (progress_.empty() && !error_.empty())
      status.doing.push_back({"creating the database", "the next attempt"});
    for (const std::string& warning : warnings_)
      status.warn("variable-unused", status.self_name, warning);
  }

 private:
  void log() {
    const Context& context = around_.context;
    if (!error_.empty() && error_ != logged_error_) {
      logged_error_ = error_;
      context.log.write(Level::kError, "The first start has failed: " + error_);
    }
    if (!progress_.empty() && context.now().boot >= log_progress_at_) {
      log_progress_at_ = context.now().boot + kLogProgressEvery;
      context.log.write(Level::kInfo, "The first start goes on: " + progress_);
    }
  }

  const Surroundings& around_;
  std::vector<std::string> warnings_;
  bool over_ = false;
  std::string progress_;
  std::string error_;
  std::string logged_error_;
  TimePoint log_progress_at_{};
};

}  // namespace

std::unique_ptr<Service> make_creation(const Surroundings& surroundings) {
  return std::make_unique<Creation>(surroundings);
}

}  // namespace fluxpg::daemon

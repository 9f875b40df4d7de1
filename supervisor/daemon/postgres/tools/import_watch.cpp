// Shows on every node how an imported database follows its source. The primary asks the image's
// program, which also keeps that going.
#include <fluxpg/contract.h>

#include <algorithm>
#include <filesystem>

#include "supervisor/daemon/os/child.hpp"
#include "supervisor/daemon/os/service.hpp"
#include "supervisor/daemon/os/tool_report.hpp"

namespace fluxpg::daemon {

namespace {

constexpr const char* kImportTopic = "import";
constexpr const char* kImportAnswer = FLUXPG_DAEMON_RUN "/import.json";
constexpr Duration kAskImportEvery = seconds(3);
constexpr Duration kImportHeardWithin = seconds(10);

class ImportWatch : public Service {
 public:
  explicit ImportWatch(const Surroundings& around) : around_(around) {}

  void look(const supervisor::NodeStatus& status) override {
    const bool primary = std::ranges::any_of(status.members, [&](const auto& row) {
      return row.node == status.self && row.postgres == supervisor::PostgresRole::kPrimary;
    });
    if (primary) {
      ask();
    } else {
      around_.board.post(kImportTopic, "");
      over_ = false;
    }
    said_ = {};
    for (const Posting& posting : around_.board.read(kImportTopic, kImportHeardWithin))
      said_ = tool_report_from(posting.text);
  }

  void describe(supervisor::NodeStatus& status) const override {
    if (!said_.progress.empty())
      status.doing.push_back({said_.progress, ""});
    said_.add_conditions(status);
  }

 private:
  void ask() {
    const Context& context = around_.context;
    if (over_ || asking_ || context.now().boot < ask_at_)
      return;
    std::error_code error;
    over_ = !std::filesystem::exists(context.settings.postgres_data_dir + "/" FLUXPG_IMPORT_RECORD,
                                     error) &&
            !error;
    if (over_)
      return;
    std::filesystem::remove(kImportAnswer, error);
    asking_ = true;
    run_child(context, {{"database-import", "look"}, kImportAnswer, minutes(2)},
              [this](const Done& done) {
                asking_ = false;
                ask_at_ = around_.context.now().boot + kAskImportEvery;
                const std::string answer = tool_bulletin(read_file(kImportAnswer).value_or(""));
                if (!done || answer.empty())
                  return;  // PostgreSQL restarts, which others tell
                over_ = tool_report_from(answer).figures.contains("over");
                around_.board.post(kImportTopic, answer);
              });
  }

  const Surroundings& around_;
  ToolReport said_;
  bool over_ = false;
  bool asking_ = false;
  TimePoint ask_at_{};
};

}  // namespace

std::unique_ptr<Service> make_import_watch(const Surroundings& around) {
  return std::make_unique<ImportWatch>(around);
}

}  // namespace fluxpg::daemon

// On the primary, asks the image's program how an imported database follows its source. That
// program also keeps it following.
#include <fluxpg/contract.h>

#include "supervisor/daemon/clients/tool_report.hpp"
#include "supervisor/daemon/os/child.hpp"
#include "supervisor/daemon/probes/probe.hpp"

namespace fluxpg::daemon {

namespace {

constexpr Duration kAskImportEvery = seconds(3);

class ImportWatch final : public Probe {
 public:
  explicit ImportWatch(const ProbeContext& around) : around_(around) {}

  void look() override {
    if (around_.own_role() == supervisor::PostgresRole::kPrimary)
      return ask();
    around_.report<supervisor::ImportReport>(std::nullopt);
    over_ = false;
  }

 private:
  void ask() {
    const Context& context = around_.context;
    if (over_ || asking_ || context.now().boot < ask_at_)
      return;
    over_ = is_absent(context.settings.postgres_data_dir + "/" FLUXPG_IMPORT_RECORD);
    if (over_)
      return;
    asking_ = true;
    ask_child(context, {{"database-import", "look"}, minutes(2)},
              std::bind_front(&ImportWatch::take, this));
  }

  void take(const Done& done, const std::string& output) {
    asking_ = false;
    ask_at_ = around_.context.now().boot + kAskImportEvery;
    const auto report = tool_report_from(output);
    if (!done || !report)
      return;  // PostgreSQL restarts, which others tell
    over_ = report->figures.contains("over");
    around_.report(std::optional(supervisor::ImportReport{*report}));
  }

  const ProbeContext& around_;
  bool over_ = false;
  bool asking_ = false;
  TimePoint ask_at_{};
};

}  // namespace

std::unique_ptr<Probe> probe_import(const ProbeContext& around) {
  return std::make_unique<ImportWatch>(around);
}

}  // namespace fluxpg::daemon

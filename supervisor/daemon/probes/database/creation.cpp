// Reads how far the first database has come on this node, or why it cannot be made.
#include <fluxpg/contract.h>

#include <filesystem>

#include "supervisor/daemon/clients/tool_report.hpp"
#include "supervisor/daemon/os/disk.hpp"
#include "supervisor/daemon/probes/probe.hpp"

namespace fluxpg::daemon {

namespace {

constexpr Duration kCreationReportLasts = seconds(30);  // bridges the time between two attempts
constexpr std::size_t kMostCreationReport = 2500;

std::optional<supervisor::CreationReport> read_creation_report() {
  std::error_code error;
  const auto written = std::filesystem::last_write_time(FLUXPG_CREATION_REPORT, error);
  if (error || std::filesystem::file_time_type::clock::now() - written > kCreationReportLasts)
    return std::nullopt;
  const auto report =
      tool_report_from(read_file(FLUXPG_CREATION_REPORT, kMostCreationReport).value_or(""));
  return report.transform([](const ToolReport& said) { return supervisor::CreationReport{said}; });
}

class CreationProbe final : public Probe {
 public:
  explicit CreationProbe(const ProbeContext& around) : around_(around) {
    const Settings& s = around.context.settings;
    const bool has_data = has_postgres_data(s.postgres_data_dir).value_or(false);
    is_over_ = has_data || (s.import_from.empty() && s.initdb_args.empty());
  }

  void look() override {
    if (is_over_)
      return;
    is_over_ = std::ranges::contains(around_.view.nodes(), supervisor::PostgresRole::kPrimary,
                                     &supervisor::NodeView::patroni_role);
    around_.report(is_over_ ? std::nullopt : read_creation_report());
  }

 private:
  const ProbeContext& around_;
  bool is_over_ = false;
};

}  // namespace

std::unique_ptr<Probe> probe_creation(const ProbeContext& around) {
  return std::make_unique<CreationProbe>(around);
}

}  // namespace fluxpg::daemon

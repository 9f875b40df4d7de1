// Reads what this node's backup program reports.
#include <fluxpg/contract.h>

#include "supervisor/daemon/clients/tool_report.hpp"
#include "supervisor/daemon/probes/probe.hpp"

namespace fluxpg::daemon {

namespace {

class BackupsProbe final : public Probe {
 public:
  explicit BackupsProbe(const Context& context) : context_(context) {}
  void look() override {
    context_.feed(supervisor::BackupsReported{read_tool_report(FLUXPG_BACKUP_REPORT)});
  }

 private:
  const Context& context_;
};

}  // namespace

std::unique_ptr<Probe> probe_backups(const ProbeContext& around) {
  return std::make_unique<BackupsProbe>(around.context);
}

}  // namespace fluxpg::daemon

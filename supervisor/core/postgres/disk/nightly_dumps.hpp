// Gives the DumpKeeper its facts, and turns its plan into actions, a report and lines of `status`.
#pragma once

#include <optional>

#include "supervisor/core/interface/agent_config.hpp"
#include "supervisor/core/interface/effects.hpp"
#include "supervisor/core/postgres/disk/dump_keeper.hpp"
#include "supervisor/core/view/cluster_view.hpp"

namespace fluxpg::supervisor {

class NightlyDumps {
 public:
  // `view` must outlive this object.
  NightlyDumps(const ClusterView& view, const DumpSettings& settings)
      : view_(&view), keeper_(view.self(), settings.every) {
    facts_.is_wanted = settings.are_wanted;
  }

  struct Situation {
    ServerState server = ServerState::kUnknown;
    Figures backups = {};
    bool is_upgraded = false;  // right now
  };
  void take(const Now& now, const DiskSeen& seen, const Situation& situation, Effects& out);
  void take(const Now& now, const DumpTaskEnded& ended) {
    ended_ = {now.boot, ended.error.value_or("")};
  }

  std::optional<health::DumpReport> report() const;
  void describe(const Now& now, NodeStatus& status) const;

 private:
  struct End {
    TimePoint at;
    std::string error;
  };

  void gather(const DiskSeen& seen, const Situation& situation);

  const ClusterView* view_;
  health::DumpKeeper keeper_;
  health::DumpFacts facts_;
  health::DumpPlan plan_;
  std::optional<End> ended_;  // of a task, until the keeper knows
  TimePoint looks_at_{};
};

}  // namespace fluxpg::supervisor

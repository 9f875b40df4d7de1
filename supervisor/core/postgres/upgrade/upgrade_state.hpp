// The state of an upgrade on this node: its disk, the step that runs on it, and what it knows of
// the attempts.
#pragma once

#include <optional>
#include <string>
#include <utility>

#include "base/check.hpp"
#include "supervisor/core/postgres/upgrade/reports.hpp"

namespace fluxpg::supervisor {

struct UpgradeState {
  explicit UpgradeState(const ClusterView& view) : reports(view) {}

  UpgradeDiskSeen disk;
  std::optional<UpgradeStep> running;
  UpgradeAttempts attempts;
  UpgradeReports reports;

  void run(RunUpgradeStep order, Effects& out) {
    CHECK(!running || order.step == UpgradeStep::kDiscard);
    running = order.step;
    out.push(std::move(order));
  }
  // The first reason stays. The primary gives up when it hears of one.
  void fail(const std::string& why) {
    if (attempts.failure.empty())
      attempts.failure = why;
  }
  // A rehearsal leaves nothing behind. Any other step counts at once, because the disk is seen only
  // later.
  bool has_work() const { return disk.has_work || (running && running != UpgradeStep::kCheck); }
};

}  // namespace fluxpg::supervisor

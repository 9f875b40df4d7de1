// What a simulated node has for a major upgrade, and what a test can change of that.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "simulation/sim/wal.hpp"
#include "supervisor/core/interface/input.hpp"

namespace fluxpg::simulation {

constexpr const char* kDatabase = "7300000000000000001";  // the system identifier before an upgrade
constexpr std::uint32_t kOldMajor = 17;
constexpr std::uint32_t kNewMajor = 18;
constexpr Duration kUpgradeAfter = minutes(1);  // shorter than in a real cluster, to save time

// Which database a copy belongs to.
struct Lineage {
  std::string system_id = kDatabase;
  std::optional<gossip::Predecessor> predecessor = {};

  std::uint32_t major() const { return predecessor ? kNewMajor : kOldMajor; }
};

// The folder for the new version.
struct UpgradeWork {
  Lineage lineage;
  Wal wal;
  bool is_ready = false;
  bool is_switching = false;
};

struct Upgrading {
  // The container. A daemon reads these two when it starts.
  std::uint32_t wanted_major = 0;
  bool has_new_programs = true;
  // Faults.
  std::optional<supervisor::UpgradeStep> fails;
  std::map<supervisor::UpgradeStep, Duration> takes;
  bool cannot_save = false;
  // The data volume.
  std::optional<UpgradeWork> work;
  supervisor::UpgradeAttempts attempts;
  std::optional<WallPoint> old_version;
  // Processes.
  std::uint64_t step = 0;     // changes when the running one is ended
  bool renews_lease = false;  // Patroni, while it stops
  bool serves = false;        // the new version, for a standby's copy
};

}  // namespace fluxpg::simulation

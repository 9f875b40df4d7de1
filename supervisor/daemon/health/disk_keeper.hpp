// Keeps this node's disk from running out: it measures, frees the room that the agent names,
// refuses writes, and spends the reserves.
#pragma once

#include <set>

#include "base/condition_timer.hpp"
#include "supervisor/core/interface/vitals_report.hpp"
#include "supervisor/core/postgres/health/room.hpp"
#include "supervisor/daemon/health/freeing_space.hpp"
#include "supervisor/daemon/os/background_task.hpp"
#include "supervisor/daemon/os/service.hpp"
#include "supervisor/daemon/postgres/sql_session.hpp"

namespace fluxpg::daemon::health {

using supervisor::health::Budget;
using supervisor::health::Overdraft;
using supervisor::health::Report;
using supervisor::health::Space;

class DiskKeeper {
 public:
  struct Situation {
    bool postgres_is_up = false;
    bool others_are_full = false;
    bool etcd_runs = true;
  };

  // `changed` is called when the disk becomes full, or has room again.
  DiskKeeper(const Surroundings& around, std::function<void()> changed);
  void take(bool postgres_is_up, bool others_are_full);
  void fill(Report& report) const;
  FreeingSpace& freeing_space() { return freeing_space_; }
  // Deletes the dumps with the next measurement, and tells of each loss. DatabaseAside deletes an
  // old version.
  void perform(const supervisor::GiveUpWayBack& order);

 private:
  struct Outcome {
    Space postgres, etcd;
    Budget budget;
    supervisor::WaysBackSeen kept;
    std::uint64_t old_version = 0;       // bytes
    std::uint64_t lacks_beside_wal = 0;  // see DiskSeen::lacks
    std::uint64_t wal = 0;
    std::uint64_t deleted_dumps = 0;         // bytes
    std::map<int, std::uint64_t> temporary;  // by process
    bool refuses = false;
    bool slows_vacuum = false;
    std::string error;
  };

  void look();
  void looked(TimePoint began, const Outcome& outcome);
  void end_writers();
  void survey();

  const Surroundings& around_;
  std::function<void()> changed_;
  BackgroundTask task_, survey_;
  FreeingSpace freeing_space_;
  SqlSession session_;
  Trouble refusal_;
  Situation situation_;
  Outcome last_;
  Overdraft overdraft_;
  std::set<supervisor::WayBack> going_;
  ConditionTimer within_budget_;
  std::string fills_;
  TimePoint survey_at_{};
};

}  // namespace fluxpg::daemon::health

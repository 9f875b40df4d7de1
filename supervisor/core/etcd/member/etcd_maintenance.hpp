// Keeps etcd's database below its quota. A full etcd accepts no writes (NOSPACE), and Patroni needs
// them.
#pragma once

#include <map>
#include <string>

#include "supervisor/core/interface/effects.hpp"
#include "supervisor/core/observation/observation.hpp"

namespace fluxpg::supervisor {

// Cleans one member after the other, with one call at a time, because a member does not answer
// while it is defragmented.
class EtcdMaintenance {
 public:
  void run(const Now& now, const Observation& observed, bool is_remover, Effects& out) {
    if (now.boot >= next_)
      tick(now, observed, !observed.config.shadow && is_sweeper(observed, is_remover), out);
  }
  // `acts`: this node cleans up all members.
  void tick(const Now& now, const Observation& observed, bool acts, Effects& out);
  void handle(const Now& now, const Observation& observed, MaintenanceStep step,
              const etcd::Result& result, Effects& out);
  TimePoint next_deadline() const { return next_; }

  // True if this node cleans up. It is the remover, or, while there is none, the live voter with
  // the lowest member id. A full etcd grants no lease for the remover key. If two nodes clean up,
  // no harm is done.
  static bool is_sweeper(const Observation& observed, bool holds_remover_key);
  // For status. Empty: there is enough space.
  static std::string doing(const Observation& observed);
  static std::string problem(const Observation& observed);

 private:
  using Step = MaintenanceStep;
  void ask(const Now& now, const Observation& observed, Step step, etcd::Call call,
           Duration deadline, Effects& out);
  void took_status(const Now& now, const Observation& observed, const etcd::Status& status,
                   Effects& out);
  void took_alarms(const Now& now, const Observation& observed, const etcd::Alarms& alarms,
                   Effects& out);

  TimePoint next_{};
  bool busy_ = false;
  std::size_t turn_ = 0;  // the next member's place in the list
  MemberId member_;       // the member that is being cleaned
  // etcd's revision at the last check; compacting up to it disturbs no watcher.
  std::int64_t revision_ = 0;
  std::map<MemberId, TimePoint> swept_;
  std::map<MemberId, std::int64_t> sizes_;
};

}  // namespace fluxpg::supervisor

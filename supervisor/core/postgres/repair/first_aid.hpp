// Decides on the remedies that keep all data. Each is tried once for one ailment, the mildest
// first.
//
// They need no etcd and no maintenance lock, because they take no node down that works. The restart
// of a frozen standby does, so Repair makes it.
#pragma once

#include <map>
#include <optional>

#include "base/condition_timer.hpp"
#include "supervisor/core/interface/effects.hpp"
#include "supervisor/core/observation/observation.hpp"

namespace fluxpg::supervisor {

class FirstAid {
 public:
  struct Signs {
    const DataSeen& data;
    const health::Report* report = nullptr;  // this node's
    bool patroni_is_silent = false;          // it has no key in etcd
    bool failure_is_seen = false;            // neither the daemon nor Patroni can use PostgreSQL
    bool replay_is_late = false;
  };
  void tick(const Now& now, const Observation& observed, const Signs& signs, Effects& out);

  // False while a milder remedy than new data is left for this failure.
  bool has_failed(const std::string& failure) const { return gave_up_ == failure; }
  // What still hangs on this standby after it was told to continue; empty: nothing.
  const std::string& needs_restart() const { return frozen_; }
  void restart(const Now& now, Effects& out);
  // Empty: no operator is needed.
  const std::string& gave_up_on() const { return gave_up_; }

 private:
  struct Ailment {
    std::string text;  // empty: there is none
    // nullopt: only clearing is tried.
    std::optional<GiveFirstAid::Kind> second = GiveFirstAid::Kind::kRestart;
    bool needs_lock = false;
  };
  Ailment find(const Now& now, const Observation& observed, const Signs& signs);
  void give(const Now& now, const std::string& ailment, GiveFirstAid::Kind kind, Effects& out);

  std::map<std::string, int> remedies_;  // so many were given, by ailment
  std::string frozen_, gave_up_;
  ConditionTimer stopped_, silent_, well_;
  TimePoint rests_until_{};
};

}  // namespace fluxpg::supervisor

// Gathers the evidence for choose_database(), and keeps an operator's order for a new database.
#pragma once

#include <optional>

#include "supervisor/core/interface/effects.hpp"
#include "supervisor/core/observation/database_choice.hpp"

namespace fluxpg::supervisor {

class FirstDatabase {
 public:
  // `founders_lack_one`: the nodes could found a cluster, and none of them has a database.
  void tick(const Now& now, const Observation& observed, bool founders_lack_one, Effects& out);
  // `fluxpgctl found --new-database`. It counts only while this node waits for it.
  void take_order(Effects& out);

  bool needs_look() const { return needs_look_; }  // at the backup repository
  bool has_order() const { return has_order_; }
  // nullopt: there is a database, or nothing keeps the nodes from getting one.
  const std::optional<DatabaseWait>& wait() const { return wait_; }

 private:
  void tell_of_restore(const Now& now, const Observation& observed, Effects& out);

  std::optional<DatabaseWait> wait_;
  bool has_order_ = false;
  bool needs_look_ = false;
  TimePoint tell_at_{};
};

}  // namespace fluxpg::supervisor

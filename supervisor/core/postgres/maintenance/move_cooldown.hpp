// The key in etcd that keeps the primary in its place for hours after a planned switchover.
//
// It is written with the maintenance lock. The primary deletes it when it has seen one revision for
// the whole time, so no two clocks are compared.
#pragma once

#include "supervisor/core/interface/effects.hpp"
#include "supervisor/core/observation/observation.hpp"

namespace fluxpg::supervisor {

class MoveCooldown {
 public:
  // Only on the primary.
  void tick(const Now& now, const Observation& observed, Effects& out);
  void take(CooldownStep step, const EtcdReply& reply);
  bool is_over() const { return revision_ == 0 && !must_begin_; }

  // Makes the maintenance lock's transaction for a switchover begin the cooldown. That of an
  // automatic move fails during a cooldown.
  static void add_to(etcd::Txn& txn, const Observation& observed, Work work);
  // For a switchover that was made without the maintenance lock.
  void begin() { must_begin_ = true; }
  // The transaction with this revision has begun a cooldown, and then no move was made.
  void cancel(std::int64_t revision) { in_vain_ = revision; }
  void forget() { *this = {}; }

 private:
  std::optional<std::int64_t> revision_;  // 0: there is no key; nullopt: not read yet
  TimePoint seen_since_{};
  std::optional<std::int64_t> in_vain_;
  bool must_begin_ = false;
  TimePoint next_request_{};
};

}  // namespace fluxpg::supervisor

// Elects the remover: the one node that changes etcd's membership.
//
// The lease only keeps two nodes from working at the same time. Safety comes from the
// compare-and-swap on the decision record.
#pragma once

#include <optional>
#include <string>

#include "supervisor/core/etcd/ballot/etcd_relay.hpp"
#include "supervisor/core/interface/effects.hpp"
#include "supervisor/core/observation/observation.hpp"

namespace fluxpg::supervisor {

class RemoverLease {
 public:
  void tick(const Now& now, const Observation& observed, bool under_ballot, Effects& out);
  void handle(const Now& now, const Observation& observed, LeaseStep step,
              const etcd::Result& result, Effects& out);
  TimePoint next_deadline() const;

  bool held() const { return phase_ == Phase::kHeld; }
  std::int64_t revision() const { return revision_; }  // of this node's remover key; 0: it has none
  // Each transaction of the remover compares this. If another client overwrites the key, its create
  // revision stays.
  etcd::Compare is_ours(const std::string& app) const {
    return {etcd::Compare::What::kModRevision, record::remover_key(app), revision_};
  }
  // nullopt: this node is not the remover.
  std::optional<HeldLease> held_lease(const std::string& app) const {
    return held() ? std::optional(HeldLease{lease_, is_ours(app)}) : std::nullopt;
  }
  // The revision of the key that this node held last. That key stays in etcd until its lease ends.
  std::int64_t former_revision() const { return former_revision_; }
  TimePoint held_since() const { return held_since_; }
  // The key is no longer this node's.
  void lost(Say::Event event, const std::string& why, Effects& out);

  // Why this node must not be the remover. Empty: it may.
  static std::string ineligible(const Now& now, const Observation& observed, bool under_ballot);

 private:
  enum class Phase {
    kIdle,
    kGranting,
    kClaiming,
    kHeld
  };
  using Step = LeaseStep;
  void campaign(const Now& now, const Observation& observed, Effects& out);
  static std::size_t rank(const Now& now, const Observation& observed);

  Phase phase_ = Phase::kIdle;
  etcd::LeaseId lease_;
  std::int64_t revision_ = 0;
  std::int64_t former_revision_ = 0;
  TimePoint held_since_{};
  // When the last successful renewal was sent; the lease lives at least ttl_ longer.
  TimePoint renewed_{};
  TimePoint renew_sent_{};
  bool renewing_ = false;
  TimePoint next_renewal_ = kNever;
  TimePoint vacant_since_ = kNever;
  Duration ttl_{};
};

}  // namespace fluxpg::supervisor

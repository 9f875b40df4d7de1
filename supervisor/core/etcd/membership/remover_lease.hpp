// Elects the remover: the one node that changes etcd's membership.
//
// The remover holds a key in etcd, with a lease of 6 s. A voter gets it by a transaction that
// succeeds only if the key does not exist, so etcd has at most one remover at any revision. But a
// node can still believe that it is the remover after its lease has ended, for example after a
// suspension. So the lease alone is not safe. change_executor.hpp says what is.
#pragma once

#include <optional>
#include <string>

#include "supervisor/core/etcd/ballot/etcd_relay.hpp"
#include "supervisor/core/interface/effects.hpp"
#include "supervisor/core/interface/reasons/membership.hpp"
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

  // nullopt: this node may be the remover.
  static std::optional<Disqualification> disqualification(const Now& now,
                                                          const Observation& observed,
                                                          bool under_ballot);

 private:
  enum class Phase {
    kIdle,
    kGranting,
    kClaiming,
    kHeld
  };
  using Step = LeaseStep;
  void keep(const Now& now, const Observation& observed, bool under_ballot, Effects& out);
  void campaign(const Now& now, const Observation& observed, Effects& out);
  void took_lease(const Observation& observed, const etcd::Result& result, Effects& out);
  void took_claim(const Now& now, const etcd::Result& result, Effects& out);
  void took_renewal(const etcd::Result& result, Effects& out);
  // The key is no longer this node's.
  void lost(Say::Event event, const std::string& why, Effects& out);
  static std::size_t rank(const Now& now, const Observation& observed);

  Phase phase_ = Phase::kIdle;
  etcd::LeaseId lease_;        // from kClaiming on
  std::int64_t revision_ = 0;  // of the key; it is not 0 exactly while the phase is kHeld
  std::int64_t former_revision_ = 0;
  TimePoint held_since_{};
  // When the last successful renewal was sent. etcd began to count later, so the lease lives at
  // least until renewed_ + ttl_.
  TimePoint renewed_{};
  TimePoint renew_sent_{};  // of the last request for the lease, answered or not
  bool renewing_ = false;   // that request is under way
  TimePoint next_renewal_ = kNever;
  TimePoint vacant_since_ = kNever;  // kNever: there is a remover, or this node is no candidate
  Duration ttl_{};
};

}  // namespace fluxpg::supervisor

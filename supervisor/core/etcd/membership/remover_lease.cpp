#include "supervisor/core/etcd/membership/remover_lease.hpp"

#include <algorithm>

#include "base/check.hpp"
#include "supervisor/core/report/membership.hpp"

namespace fluxpg::supervisor {

namespace {

// Longer than `void_after`, so that an open decision can still be closed.
constexpr Duration kHandOver = minutes(2);

// True if gossip reaches no other node, although another voter's etcd answers. Such a remover never
// hears of new nodes, so it adds none.
bool cut_off_from_gossip(const Now& now, const Observation& observed) {
  const auto& others = observed.gossip.members();
  if (std::ranges::any_of(others, [&](const auto& other) { return observed.alive(other.first); }))
    return false;
  return std::ranges::any_of(observed.view.electorate().voters, [&](MemberId voter) {
    return observed.reachable_only_through_etcd(now, observed.node_of(voter));
  });
}

}  // namespace

// The remover must be a voter that trusts its own view, and that is not about to go. A node that
// removed itself could not close the decision.
std::optional<Disqualification> RemoverLease::disqualification(const Now& now,
                                                               const Observation& observed,
                                                               bool under_ballot) {
  if (observed.config.shadow)
    return Disqualification::kShadowMode;
  if (observed.stopping)
    return Disqualification::kStopping;
  if (observed.state.leave)
    return Disqualification::kLeaving;
  if (steps_down(observed.gossip.self()))
    return Disqualification::kSteppingDown;
  if (under_ballot)
    return Disqualification::kUnderBallot;
  if (!observed.unwell.empty())
    return Disqualification::kUnwell;
  if (!observed.view.own_has_leader(now))
    return Disqualification::kNoEtcdLeader;
  const etcd::Member* own = observed.view.find(observed.own_member());
  if (own == nullptr || own->learner)
    return Disqualification::kNoVoter;
  if (observed.node_of(own->id) != observed.self())
    return Disqualification::kKeyIsNotBound;
  const auto& record = observed.view.record();
  const bool removes = record && record->open() && record->change.kind == record::Kind::kRemove;
  if (removes && record->change.member == own->id)
    return Disqualification::kRemovalIsDecided;
  return std::nullopt;
}

// Place among the live voters, by member id, so that they do not campaign all at once. A voter that
// gossip does not reach comes last.
std::size_t RemoverLease::rank(const Now& now, const Observation& observed) {
  const verdict::Electorate electorate = observed.view.electorate();
  const MemberId own = observed.own_member();
  const std::size_t last = cut_off_from_gossip(now, observed) ? electorate.voters.size() : 0;
  return last +
         static_cast<std::size_t>(std::ranges::count_if(electorate.voters, [&](MemberId voter) {
           return voter < own && observed.alive(observed.node_of(voter));
         }));
}

void RemoverLease::tick(const Now& now, const Observation& observed, bool under_ballot,
                        Effects& out) {
  ttl_ = observed.config.rules.lease_ttl;
  if (phase_ == Phase::kHeld)
    return keep(now, observed, under_ballot, out);
  if (phase_ != Phase::kIdle)
    return;
  const bool is_vacant = observed.view.keys_are_current(now) && !observed.view.remover();
  if (is_vacant && !disqualification(now, observed, under_ballot))
    return campaign(now, observed, out);
  vacant_since_ = kNever;
}

// The remover stops at the first doubt, by its own clock, without waiting for etcd to tell it.
void RemoverLease::keep(const Now& now, const Observation& observed, bool under_ballot,
                        Effects& out) {
  std::optional<Disqualification> why = disqualification(now, observed, under_ballot);
  if (!why && now.boot - held_since_ >= kHandOver && cut_off_from_gossip(now, observed))
    why = Disqualification::kCutOffFromGossip;
  if (why) {
    out.ask_own(Step::kRevoke, etcd::RevokeLease{lease_}, seconds(2));
    return lost(Say::Event::kRemoverKeyGivenUp,
                "gave up the remover key: " + report::words(*why, observed.unwell), out);
  }
  if (now.boot - renewed_ >= ttl_)
    return lost(Say::Event::kRemoverKeyLost,
                "lost the remover key: its lease could not be renewed in time", out);
  const bool has_read_since = observed.view.decision_as_of() > held_since_;
  if (has_read_since && observed.view.remover_revision() != revision_)
    return lost(Say::Event::kRemoverKeyLost, "lost the remover key: etcd shows another one or none",
                out);
  if (renewing_ || now.boot < next_renewal_)
    return;
  renewing_ = true;
  renew_sent_ = now.boot;
  next_renewal_ = now.boot + ttl_ / 3;
  out.ask_own(Step::kKeepAlive, etcd::KeepAlive{lease_}, ttl_ / 2);
}

void RemoverLease::campaign(const Now& now, const Observation& observed, Effects& out) {
  if (vacant_since_ == kNever)
    vacant_since_ = now.boot;
  const Duration step = observed.config.rules.campaign_step;
  if (now.boot < vacant_since_ + step * static_cast<std::int64_t>(rank(now, observed)))
    return;
  vacant_since_ = kNever;
  phase_ = Phase::kGranting;
  renew_sent_ = now.boot;
  out.ask_own(Step::kGrant, etcd::GrantLease{ttl_}, seconds(3));
}

void RemoverLease::handle(const Now& now, const Observation& observed, LeaseStep step,
                          const etcd::Result& result, Effects& out) {
  switch (step) {
    case Step::kGrant:
      return took_lease(observed, result, out);
    case Step::kClaim:
      return took_claim(now, result, out);
    case Step::kKeepAlive:
      return took_renewal(result, out);
    case Step::kRevoke:
      return;
  }
}

// The claim succeeds only if the key does not exist. Of several candidates, etcd lets one win.
void RemoverLease::took_lease(const Observation& observed, const etcd::Result& result,
                              Effects& out) {
  const auto* lease = result ? std::get_if<etcd::Lease>(&*result) : nullptr;
  if (lease == nullptr) {
    phase_ = Phase::kIdle;
    return;
  }
  lease_ = lease->id;
  phase_ = Phase::kClaiming;
  const std::string key = record::remover_key(observed.config.app);
  const record::RemoverKey mine{observed.self(), observed.own_member()};
  const etcd::Compare is_absent{etcd::Compare::What::kCreateRevision, key, 0};
  etcd::Txn claim{{is_absent}, {etcd::Put{key, record::to_json(mine), lease_}}};
  out.ask_own(Step::kClaim, std::move(claim), seconds(2));
}

void RemoverLease::took_claim(const Now& now, const etcd::Result& result, Effects& out) {
  const auto* txn = result ? std::get_if<etcd::TxnResult>(&*result) : nullptr;
  if (txn == nullptr || !txn->succeeded) {  // if the key was written, it expires with its lease
    phase_ = Phase::kIdle;
    return;
  }
  phase_ = Phase::kHeld;
  revision_ = txn->header.revision;
  held_since_ = now.boot;
  renewed_ = renew_sent_;
  next_renewal_ = now.boot + ttl_ / 3;
  renewing_ = false;
  out.info("this node is the remover now", Say::Event::kRemoverElected);
}

void RemoverLease::took_renewal(const etcd::Result& result, Effects& out) {
  renewing_ = false;
  const auto* lease = result ? std::get_if<etcd::Lease>(&*result) : nullptr;
  if (phase_ != Phase::kHeld || lease == nullptr || lease->id != lease_)
    return;
  if (lease->ttl == Duration::zero())
    return lost(Say::Event::kRemoverKeyLost, "lost the remover key: its lease has expired", out);
  renewed_ = renew_sent_;
}

void RemoverLease::lost(Say::Event event, const std::string& why, Effects& out) {
  CHECK(phase_ == Phase::kHeld);
  out.warn(why, event);
  phase_ = Phase::kIdle;
  former_revision_ = revision_;
  revision_ = 0;
  next_renewal_ = kNever;
  renewing_ = false;
  vacant_since_ = kNever;
}

// While a renewal is under way, next_renewal_ may be in the past. As a deadline it would keep the
// process busy.
TimePoint RemoverLease::next_deadline() const {
  if (phase_ != Phase::kHeld)
    return kNever;
  return renewing_ ? renewed_ + ttl_ : std::min(next_renewal_, renewed_ + ttl_);
}

}  // namespace fluxpg::supervisor

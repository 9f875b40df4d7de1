#include "supervisor/core/etcd/membership/remover_lease.hpp"

#include <algorithm>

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

std::string RemoverLease::ineligible(const Now& now, const Observation& observed,
                                     bool under_ballot) {
  if (observed.config.shadow)
    return "it runs in shadow mode";
  if (observed.stopping)
    return "it is stopping";
  if (observed.state.leave)
    return "it leaves the cluster";
  if (steps_down(observed.gossip.self()))
    return "it gives up its vote";
  if (under_ballot)
    return "it is under ballot itself";
  if (!observed.unwell.empty())
    return observed.unwell;
  if (!observed.view.own_has_leader(now))
    return "its own etcd does not answer or has no leader";
  const etcd::Member* own = observed.view.find(observed.own_member());
  if (own == nullptr || own->learner)
    return "it is not a voter";
  if (observed.node_of(own->id) != observed.self())
    return "its key is not bound to its member id";
  const auto& record = observed.view.record();
  const bool victim = record && record->open() && record->change.kind == record::Kind::kRemove &&
                      record->change.member == own->id;
  if (victim)
    return "its own removal is decided";
  return "";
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
  std::string bar = ineligible(now, observed, under_ballot);
  if (phase_ == Phase::kHeld) {
    const bool hands_over = now.boot - held_since_ >= kHandOver;
    if (bar.empty() && hands_over && cut_off_from_gossip(now, observed))
      bar = "gossip reaches no other node from here";
    if (!bar.empty()) {
      out.ask_own(Step::kRevoke, etcd::RevokeLease{lease_}, seconds(2));
      return lost(Say::Event::kRemoverKeyGivenUp, "gave up the remover key: " + bar, out);
    }
    if (now.boot - renewed_ >= ttl_)
      return lost(Say::Event::kRemoverKeyLost,
                  "lost the remover key: its lease could not be renewed in time", out);
    const bool other = observed.view.decision_as_of() > held_since_ &&
                       observed.view.remover_revision() != revision_;
    if (other)
      return lost(Say::Event::kRemoverKeyLost,
                  "lost the remover key: etcd shows another one or none", out);
    if (!renewing_ && now.boot >= next_renewal_) {
      renewing_ = true;
      renew_sent_ = now.boot;
      next_renewal_ = now.boot + ttl_ / 3;
      out.ask_own(Step::kKeepAlive, etcd::KeepAlive{lease_}, ttl_ / 2);
    }
    return;
  }
  if (phase_ != Phase::kIdle)
    return;
  if (!bar.empty() || !observed.view.keys_are_current(now) || observed.view.remover()) {
    vacant_since_ = kNever;
    return;
  }
  campaign(now, observed, out);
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
  if (step == Step::kRevoke)
    return;
  if (step == Step::kGrant) {
    const auto* lease = result ? std::get_if<etcd::Lease>(&*result) : nullptr;
    if (lease == nullptr) {
      phase_ = Phase::kIdle;
      return;
    }
    lease_ = lease->id;
    phase_ = Phase::kClaiming;
    const std::string key = record::remover_key(observed.config.app);
    const record::RemoverKey mine{observed.self(), observed.own_member()};
    etcd::Txn claim{{{etcd::Compare::What::kCreateRevision, key, 0}},
                    {etcd::Put{key, record::to_json(mine), lease_}}};
    out.ask_own(Step::kClaim, std::move(claim), seconds(2));
    return;
  }
  if (step == Step::kClaim) {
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
    return;
  }
  renewing_ = false;
  if (phase_ != Phase::kHeld || !result)
    return;
  const auto* lease = std::get_if<etcd::Lease>(&*result);
  if (lease == nullptr || lease->id != lease_)
    return;
  if (lease->ttl == Duration::zero())
    return lost(Say::Event::kRemoverKeyLost, "lost the remover key: its lease has expired", out);
  renewed_ = renew_sent_;
}

void RemoverLease::lost(Say::Event event, const std::string& why, Effects& out) {
  if (phase_ == Phase::kHeld)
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

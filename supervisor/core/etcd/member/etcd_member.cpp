#include "supervisor/core/etcd/member/etcd_member.hpp"

#include <algorithm>

#include "supervisor/core/etcd/bootstrap/bootstrap.hpp"
#include "supervisor/core/etcd/recovery/foreign_cluster.hpp"
#include "supervisor/core/interface/life_cycle.hpp"
#include "supervisor/core/interface/majority_loss.hpp"
#include "supervisor/core/interface/node_name.hpp"

namespace fluxpg::supervisor {

namespace {
constexpr Duration kFirstBackoff = seconds(1);
constexpr Duration kLongestBackoff = seconds(30);
constexpr Duration kMoveAgain = seconds(15);
constexpr int kEvicted = 0;  // etcd exits with 0 only after it learned that it was removed
// The nodes at all known addresses answer a first ping in this time.
constexpr Duration kWaitOfRestart = milliseconds(500);

// True if this volume has never run at another address.
bool is_at_first_address(const Observation& observed) {
  if (has_moved(observed.config.name, observed.config.address))
    return false;
  const auto is_here = [&](const KnownVoter& voter) {
    return voter.node == observed.self() && voter.address == observed.config.address;
  };
  return std::ranges::any_of(observed.state.voters(), is_here);
}

// True if a majority of the voters is starting, too, and this node knows whom to ping. A copy of
// this volume has another address, so it waits in full and hears this node. A copy that took this
// node's place earlier would have running nodes beside it.
bool all_nodes_restart(const Now& now, const Observation& observed) {
  if (!is_at_first_address(observed))
    return false;
  const auto runs_postgres = [](const auto& entry) {
    return postgres_role_from_text(entry.second.info.postgres_role) != PostgresRole::kUnknown;
  };
  if (std::ranges::any_of(observed.gossip.members(), runs_postgres))
    return false;
  if (observed.listing.listed(now).empty())
    return false;
  const std::vector<KnownVoter>& voters = observed.state.voters();
  const auto heard = std::ranges::count_if(
      voters, [&](const KnownVoter& voter) { return observed.alive(voter.node); });
  return heard > 1 && 2 * heard > std::ssize(voters);
}
}  // namespace

void EtcdMember::start(const Now& now, RunEtcd plan, Effects& out) {
  backoff_ = std::clamp<Duration>(backoff_ * 2, kFirstBackoff, kLongestBackoff);
  next_try_ = now.boot + backoff_;
  out.push(std::move(plan));
}

// Saves which member of which cluster the running etcd is, so that the node knows it after a
// restart.
void EtcdMember::note_cluster(const Now& now, const Observation& observed, Effects& out) const {
  if (!observed.view.own_answers(now))
    return;
  const NodeState& state = observed.state;
  const etcd::Header& own = observed.view.own()->header;
  const auto* founder = state.as<life::Bootstrapping>();
  const bool committed = founder != nullptr && observed.view.founded() &&
                         observed.view.founded()->token == founder->plan.token;
  if (founder != nullptr && !committed)
    return;
  if (state.is<life::Restored>())
    return;  // this node is a member once the keys of the new cluster are written
  if (state.cluster() && (state.cluster() != own.cluster || state.member() == own.member))
    return;
  out.become(join_cluster(state, own.cluster, own.member));
  out.info("this node is member " + to_text(own.member) + " of etcd cluster " +
           to_text(own.cluster));
}

void EtcdMember::run(const Now& now, const Observation& observed, bool kept_down, bool is_copy,
                     Effects& out) {
  if (observed.state.is<life::Abandoning>())
    return;  // Bootstrap stops it
  if (kept_down) {
    *this = {};
    return;
  }
  tick(now, observed, is_copy, out);
}

void EtcdMember::tick(const Now& now, const Observation& observed, bool conflict, Effects& out) {
  doing_.clear();
  problem_.clear();
  const auto state = observed.host.etcd.state;
  // An answer of an etcd that has exited since does not count.
  if (observed.view.own_answers(now) && state == Process::State::kRunning) {
    backoff_ = Duration::zero();
    note_cluster(now, observed, out);
  }
  if (!observed.stopping && move(now, observed, out))
    return;
  if (!observed.stopping && cut_.needs_restart(now, observed, out))
    out.push(
        StopEtcd{"it has no leader although the others answer again, so it needs new connections"});
  if (!observed.host.etcd.is_down() || observed.stopping) {
    next_try_ = kNever;
    return;
  }
  if (conflict) {
    problem_ =
        "another living node answers with this node's id: etcd stays down, because two processes "
        "with one identity would vote twice. "
        "If this node is the copy, remove it. Otherwise remove the other one, then restart this "
        "node";
    return;
  }
  if (!observed.host.unreadable.empty())
    return;  // `status` shows why
  if (next_try_ != kNever && now.boot < next_try_) {
    doing_.push_back({"starting etcd",
                      "the next try after it ended" +
                          (state == Process::State::kExited
                               ? " with exit code " + std::to_string(observed.host.etcd.exit_code)
                               : "")});
    return;
  }
  if (observed.state.is<life::Bootstrapping>()) {
    if (!may_be_evicted(observed) || !Bootstrap::was_evicted(now, observed))
      return found(now, observed, out);
    out.warn(
        "this node was removed before it saw the bootstrap committed: its data is set aside, and "
        "it joins as a new member");
    // Bootstrap then archives its data, also after a crash here.
    out.become(abandon_bootstrap(observed.state));
    return;
  }
  if (observed.host.etcd_data)
    return resume(now, observed, out);
  join(now, observed, out);
}

// Stops an etcd that still listens on an old address of this node. It starts again on the new
// address, with its data and its id.
bool EtcdMember::move(const Now& now, const Observation& observed, Effects& out) {
  if (observed.host.etcd.state != Process::State::kRunning || !observed.host.etcd_elsewhere)
    return false;
  doing_.push_back({"moving etcd to this node's new address", "etcd to stop and start again"});
  if (now.boot < next_move_)
    return true;
  next_move_ = now.boot + kMoveAgain;
  out.push(StopEtcd{"it listens on an address that this node no longer has"});
  return true;
}

void EtcdMember::found(const Now& now, const Observation& observed, Effects& out) {
  RunEtcd plan = observed.own_etcd();
  plan.initial_cluster.clear();
  for (const verdict::Founder& founder : observed.state.plan()->founders) {
    plan.initial_cluster.emplace_back(founder.name, founder.peer_url);
    if (founder.node == observed.self())
      plan.name = founder.name;  // etcd looks for this name in the list
  }
  plan.new_cluster = true;
  plan.token = observed.state.plan()->token;
  start(now, std::move(plan), out);
}

// An etcd with damaged data exits before it can learn that it was removed. So half a minute of
// failed starts counts, too.
bool EtcdMember::may_be_evicted(const Observation& observed) const {
  const Process& etcd = observed.host.etcd;
  return etcd.state == Process::State::kExited &&
         (etcd.exit_code == kEvicted || backoff_ >= kLongestBackoff);
}

// True while this node still listens for another node with its id.
bool EtcdMember::listens_for_copy(const Now& now, const Observation& observed) {
  if (now.boot - observed.started >= observed.config.rules.identity_wait)
    return false;
  restart_seen_ = all_nodes_restart(now, observed) ? std::min(restart_seen_, now.boot) : kNever;
  return restart_seen_ == kNever || now.boot - restart_seen_ < kWaitOfRestart;
}

void EtcdMember::resume(const Now& now, const Observation& observed, Effects& out) {
  const EtcdView& view = observed.view;
  if (may_be_evicted(observed) && observed.state.member()) {
    const bool gone = view.list_is_current(now) &&
                      view.list().header.cluster == observed.state.cluster() &&
                      !view.find(observed.state.member());
    if (gone) {
      out.warn("etcd member " + to_text(observed.state.member()) +
               " was removed from the cluster: its data is set aside, and this node joins as a new "
               "member");
      out.push(ArchiveEtcdData{ArchiveEtcdData::Why::kRemovedFromCluster});
      next_try_ = now.boot + kSetAsideTakes;
      return;
    }
  }
  problem_ = blocked_by_larger_cluster(now, observed);
  if (!problem_.empty())
    return;
  if (listens_for_copy(now, observed)) {
    doing_.push_back(
        {"starting etcd on existing data", "whether another node runs on a copy of this volume"});
    return;
  }
  start(now, observed.own_etcd(), out);
}

void EtcdMember::join(const Now& now, const Observation& observed, Effects& out) {
  const EtcdView& view = observed.view;
  const RunEtcd own = observed.own_etcd();
  next_try_ = kNever;
  if (!view.has_list() || !view.list_is_current(now))
    return;
  const NodeState& state = observed.state;
  if (state.member() && view.list().header.cluster == state.cluster() &&
      view.find(state.member()) == nullptr) {
    // Data and membership are gone: this node joins as a new member.
    out.become(lose_membership(state));
  }
  const etcd::Member* seat = view.find_by_peer_url(own.peer_url);
  if (seat == nullptr)
    return;
  // A member with a name has started once, on a disk that is lost.
  if (!seat->learner || !seat->name.empty()) {
    problem_ = "etcd still counts this node as member " + to_text(seat->id) +
               ", but its data is gone: it waits to be evicted and joins as a new member";
    return;
  }
  RunEtcd plan = own;
  plan.initial_cluster.clear();
  for (const etcd::Member& member : view.list().members) {
    const std::string name = member.id == seat->id ? own.name
                             : member.name.empty() ? to_text(member.id)
                                                   : member.name;
    for (const std::string& url : member.peer_urls)
      plan.initial_cluster.emplace_back(name, url);
  }
  if (state.member() != seat->id || state.cluster() != view.list().header.cluster) {
    out.become(join_cluster(state, view.list().header.cluster, seat->id));
  }
  out.info("joining as learner " + to_text(seat->id));
  start(now, std::move(plan), out);
}

}  // namespace fluxpg::supervisor

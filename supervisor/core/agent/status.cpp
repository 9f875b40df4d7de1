// Collects what `fluxpgctl status` and the metrics show.
#include <algorithm>

#include "base/search.hpp"
#include "supervisor/core/agent/parts.hpp"
#include "supervisor/core/etcd/member/etcd_maintenance.hpp"
#include "supervisor/core/etcd/membership/planner_input.hpp"
#include "supervisor/core/etcd/membership/seats.hpp"
#include "supervisor/core/interface/node_name.hpp"
#include "supervisor/core/interface/quorum.hpp"
#include "supervisor/core/observation/best_copy.hpp"
#include "supervisor/core/postgres/database/commits.hpp"
#include "supervisor/core/report/bootstrap.hpp"
#include "supervisor/core/report/failover.hpp"
#include "supervisor/core/report/membership.hpp"
#include "supervisor/core/view/describe.hpp"

namespace fluxpg::supervisor {

using gossip::State;

namespace {

MemberRow row(const Now& now, const Observation& facts, const Seat& seat) {
  const NodeId& node = seat.node;
  const bool is_member = seat.role != EtcdRole::kNone;
  MemberRow out;
  out.node = node;
  out.member = seat.member;
  out.role = seat.role;
  if (const gossip::NodeInfo* info = node ? facts.info(node) : nullptr; info != nullptr) {
    out.name = info->name;
    out.endpoint = to_text(info->gossip_endpoint());
    out.incarnation = info->incarnation;
    out.version = info->version;
    out.standing = standing_of(*info);
    out.gossip = State::kAlive;
    out.postgres = postgres_role_from_text(info->postgres_role);
    out.gossip_for_seconds = to_seconds(now.boot - facts.started);
  }
  if (const gossip::MemberView* heard = node ? facts.heard(node) : nullptr; heard != nullptr) {
    out.gossip = heard->state;
    out.gossip_for_seconds = to_seconds(now.boot - heard->since);
    if (gossip::is_gone(heard->state))
      out.postgres = PostgresRole::kUnknown;
    out.goes_on_purpose = heard->info.stopping && heard->state != State::kAlive;
    if (out.goes_on_purpose)
      out.note = "announced a planned stop " + whole_seconds(now.boot - heard->since) + " ago";
  }
  if (is_member) {
    out.leader = facts.view.own() && facts.view.own()->leader == seat.member;
    if (out.name.empty())
      out.name = facts.name_of(seat.member);
    if (alive_and_leaving(node, facts)) {
      out.goes_on_purpose = true;
      out.note = "leaves for good: it consents to its removal";
    }
    if (!node)
      out.note = "no node has registered a key for this member";
  }
  if (const std::string at = facts.address_of(node);
      out.note.empty() && !at.empty() && has_moved(out.name, at))
    out.note = "has moved to " + at;
  if (!is_member && alive_and_leaving(node, facts))
    out.note = "has left the cluster";
  const bool alive = node && facts.alive(node);
  if (node)
    out.listed = alive ? facts.presence(now, node) : facts.presence_of_dead(now, node);
  if (alive && out.note.empty() && out.standing != Standing::kEligible)
    out.note = to_text(out.standing);
  if (alive && out.listed == discovery::Presence::kUnlisted) {
    out.note = "live but unlisted: " + facts.listing.describe(now, facts.address_of(node)) +
               "; a live member is never removed";
  }
  if (const std::string silent = silent_etcd(now, facts, node); is_member && !silent.empty())
    out.note += (out.note.empty() ? "" : "; ") + silent;
  return out;
}

void tell_members(const Now& now, const Observation& facts, NodeStatus& out) {
  for (const Seat& seat : seats_of(facts))
    out.members.push_back(row(now, facts, seat));
  for (const NodeId& id : out.nodes) {
    if (!std::ranges::contains(out.members, id, &MemberRow::node))
      out.members.push_back(row(now, facts, {{}, EtcdRole::kNone, id}));
  }
  std::ranges::sort(out.members, {}, &MemberRow::name);
}

void tell_links(const Observation& facts, NodeStatus& out) {
  for (const auto& [from, row] : facts.gossip.links()) {
    for (const auto& [to, link] : row.to) {
      const bool known =
          std::ranges::binary_search(out.nodes, from) && std::ranges::binary_search(out.nodes, to);
      if (known)
        out.links.push_back({from, to, link.state, link.rtt_ms});
    }
  }
}

// Says what a node without a vote waits for, as the node itself sees it. The remover may know more.
void tell_seat(const Now& now, const Observation& facts, const Reconciler& members,
               NodeStatus& out) {
  if (!facts.view.has_list() || !facts.view.founded() || facts.state.started_plan() != nullptr)
    return;
  const etcd::Member* seat = facts.view.find_by_peer_url(facts.peer_url(facts.gossip.self()));
  const Standing standing = facts.standing(facts.self());
  if ((seat != nullptr && !seat->learner) || standing >= Standing::kUnreachable)
    return;
  const PlanInput input = gather(now, facts, members.learner(), members.collector());
  const std::size_t wanted = wanted_voters(facts.config.rules.target_voters, input.instances);
  if (standing == Standing::kSurplus && input.voters.size() >= wanted)
    return;
  Activity own{seat == nullptr ? "joining the cluster" : "becoming a voter", "the remover"};
  own.node = facts.config.name;
  const auto& history = facts.view.history();
  const auto last = std::ranges::find_if(
      history, [&facts](const auto& entry) { return entry.change.node == facts.self(); });
  const Plan seen = plan(input, facts.config.rules);
  const auto about_us = [&facts](const WaitingChange& each) {
    return each.newcomer == facts.self();
  };
  const auto wait = std::ranges::find_if(seen.waiting, about_us);
  if (wait != seen.waiting.end()) {
    own.waits_for = report::activity_of(*wait).waits_for;
  } else if (input.voters.size() >= wanted &&
             (seat != nullptr || !wants_standby_learner(wanted, input.instances))) {
    own.waits_for =
        "one of the " + std::to_string(wanted) +
        " voter slots to become free; meanwhile this node's database uses the voters' etcd";
  } else if (seat == nullptr && !input.learners.empty()) {
    own.waits_for = "the one learner slot, which " + input.learners.front().name + " has";
  } else if (last != history.end() && last->outcome == record::Outcome::kRefused) {
    own.waits_for = "the remover to try again; etcd refused: " + last->detail;
  }
  out.doing.push_back(std::move(own));
}

void tell_standings(NodeStatus& out) {
  for (const MemberRow& member : out.members) {
    if (!contains(out.nodes, member.node))
      continue;
    const auto tell = [&](const std::string& what, const char* waits_for) {
      out.doing.push_back(
          wait_about(member.name, what + ", so it leaves the roles to other nodes", waits_for));
    };
    switch (member.standing) {
      case Standing::kEligible:
        break;
      case Standing::kSurplus:
        tell(member.name + " is surplus",
             "Flux to remove it or an older instance; it removes one every 22 minutes");
        break;
      case Standing::kUnreachable:
        tell("most voters cannot reach " + member.name, "its ports to be open for 30 s");
        break;
      case Standing::kTwin:
        tell("a second node has the address and the name of " + member.name,
             "its removal, which takes Flux about a minute");
        break;
    }
  }
}

// Only the remover acts on its plan. Each other node makes one from what it knows itself, to tell
// what the cluster waits for.
void tell_next_change(const Now& now, const Observation& facts, const Reconciler& members,
                      NodeStatus& out) {
  const bool open = facts.view.record() && facts.view.record()->open();
  if (open)
    out.doing.push_back(
        {"carrying out: " + facts.view.record()->command, report::words(members.change().delay())});
  const bool is_remover = members.lease().held();
  if (!is_remover) {
    const auto why =
        RemoverLease::disqualification(now, facts, members.responder().under_ballot(now));
    if (facts.view.own_has_leader(now) && why)
      out.doing.push_back({"not a candidate for remover", report::words(*why, facts.unwell)});
    if (!facts.view.list_is_current(now) || !facts.view.keys_are_current(now) ||
        !facts.view.founded())
      return;
  }
  const PlanInput input = gather(now, facts, members.learner(), members.collector());
  const Plan next = plan(input, facts.config.rules);
  for (const WaitingChange& waiting : next.waiting) {
    if (waiting.newcomer != facts.self())  // tell_seat() has that one
      out.doing.push_back(report::activity_of(waiting));
  }
  if (input.voters.size() < seats(input, facts.config.rules) && input.newcomers.empty() &&
      input.learners.empty())
    out.doing.push_back({"filling a voter's seat", input.from_nodes
                                                       ? "another node to start"
                                                       : "Flux to start another instance"});
  if (!next.change || members.change().busy() || open)
    return;
  std::string waits_for = is_remover ? report::words(members.retry()) : "the remover";
  if (members.collector().busy() && members.collector().is_binding())
    waits_for = "the votes of the other voters";
  const record::Change change = report::with_reason(*next.change);
  out.doing.push_back(wait_about(
      change.name, record::to_text(change.kind) + (" " + change.name) + " (" + change.reason + ")",
      waits_for));
}

void tell_counters(const Observation& facts, const Reconciler& members, NodeStatus& out) {
  for (const auto& [fault, count] : facts.listing.faults())
    out.counters["discovery_bad_answers." + std::string(discovery::to_text(fault))] = count;
  out.counters["discovery_good_answers"] = facts.listing.good_answers();
  for (const auto* counters : {&members.evictions().counters(), &members.collector().counters(),
                               &members.relay().counters()}) {
    for (const auto& [name, count] : *counters)
      out.counters[name] = count;
  }
  out.counters["verdict.malformed_referendums"] = facts.view.malformed_referendums();
  out.counters["gossip_ill_health"] = static_cast<std::uint64_t>(facts.gossip.ill_health());
}

}  // namespace

void Agent::Impl::tell_doing(const Now& now, const Observation& facts, NodeStatus& out) const {
  if (!facts.listing.last_fault().empty())
    out.doing.push_back({"asking the Flux API again", facts.listing.last_fault()});
  if (!facts.view.founded() || !facts.view.list_is_current(now)) {
    for (const Activity& doing : bootstrap_.doing())
      out.doing.push_back(doing);
  } else if (const auto& wait = first_database_.wait()) {
    out.doing.push_back({"getting a database", report::awaited(*wait)});
  }
  for (const Activity& doing : recovery_.doing(facts.state))
    out.doing.push_back(doing);
  for (const Activity& doing : etcd_.doing())
    out.doing.push_back(doing);
  out.leave = leave_.view(facts.state);
  if (facts.state.leave && !facts.state.left())
    out.doing.push_back({std::string("leaving the cluster for good, ") + to_text(out.leave->state),
                         out.leave->detail});
  tell_seat(now, facts, members_, out);
  const verdict::DatabaseCopy* kept = kept_copy(facts.view);
  if (facts.config.runs_patroni && kept != nullptr && !facts.view.patroni_initialized() &&
      facts.view.list_is_current(now)) {
    const bool own = kept->node == facts.self();
    out.doing.push_back(
        {"keeping database " + kept->system_id,
         (own ? "this node" : facts.name_of(kept->node)) +
             ", whose copy goes furthest, to lead it; PostgreSQL of the others starts after that"});
  }
  if (const std::string size = EtcdMaintenance::doing(facts); !size.empty()) {
    out.doing.push_back(
        {"etcd's database here has " + size, "the remover to compact and defragment it"});
  }
  if (auto setup = database_.setup().doing(facts))
    out.doing.push_back(std::move(*setup));
  work_.describe(out);
  if (auto pause = pause_.doing())
    out.doing.push_back(std::move(*pause));
  tell_next_change(now, facts, members_, out);
  tell_standings(out);
  if (facts.view.list_is_current(now))
    Departures::describe(now, facts, database_.failover().keys(), out);
}

NodeStatus Agent::Impl::snapshot(const Now& now) const {
  const Observation facts = observer_.observed(now);
  NodeStatus out;
  out.app = facts.config.app;
  out.version = facts.config.version;
  out.instances = facts.instances;
  out.self = facts.self();
  out.self_name = facts.config.name;
  out.epoch = facts.view.record_revision();
  if (facts.view.remover() && facts.view.remover()->node)
    out.remover = facts.view.remover()->node;
  if (facts.view.record() && facts.view.record()->open())
    out.open_decision = facts.view.record();
  out.evictions = facts.config.shadow                                  ? Evictions::kShadow
                  : facts.view.paused() || facts.view.patroni_paused() ? Evictions::kPaused
                                                                       : Evictions::kEnforced;
  out.history = facts.view.history();
  out.ballot = members_.collector().view(now, facts);
  out.nodes.push_back(facts.self());
  for (const auto& [id, member] : facts.gossip.members()) {
    if (facts.alive(id))
      out.nodes.push_back(id);
  }
  std::ranges::sort(out.nodes);
  tell_members(now, facts, out);
  tell_links(facts, out);
  for (const MemberRow& member : out.members) {
    if (member.role != EtcdRole::kVoter)
      continue;
    ++out.voters;
    if (member.node && etcd_works(now, facts, member.node))
      ++out.voters_live;
  }
  out.cluster = facts.view.has_list()          ? facts.view.list().header.cluster
                : facts.state.voters().empty() ? ClusterId{}
                                               : facts.state.cluster();
  out.slow_failover = report::words(database_.failover().obstacle(facts));
  out.leader_key = view_.leader();
  out.replaced = facts.view.replaced();
  out.failures_survivable =
      out.voters == 0 ? 0 : std::max(0, failures_survivable(out.voters, out.voters_live));
  out.commits = commits(now, database_.cluster(), facts);
  out.system_id = observer_.database();
  out.own_etcd_answers = facts.view.own_answers(now);
  tell_doing(now, facts, out);
  tell_counters(facts, members_, out);
  tell_problems(now, facts, out);
  describe_vitals(view_, out);
  judge_.describe(out);
  upgrade_.describe(now, facts, database_.cluster(), out);
  upkeep_.describe(now, out);
  return out;
}

}  // namespace fluxpg::supervisor

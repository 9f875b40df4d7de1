#include "supervisor/core/observation/eligibility.hpp"

#include <algorithm>

#include "base/search.hpp"

namespace fluxpg::supervisor {

namespace {

// If a link is cut, both ends have said so by then.
constexpr Duration kBlameLasts = seconds(8);
constexpr Duration kOthersAreHeardWithin = seconds(3);
constexpr Duration kBlameCostsRolesAfter = minutes(2);
constexpr Duration kBlameIsForgottenAfter = seconds(30);
constexpr Duration kEtcdWasConfirmed = seconds(12);   // each daemon is asked every 10 s
constexpr Duration kFirstSurplusCheck = seconds(60);  // of Flux, after an installation

std::uint64_t first_bytes(const NodeId& node) {
  std::uint64_t number = 0;
  for (std::size_t i = 0; i < sizeof(number); ++i)
    number = number << 8U | node.bytes[i];
  return number;
}

// Nothing removes the nodes beyond an operator's own number.
bool flux_decides(const Observation& observed) {
  return !observed.config.listing.from_nodes && observed.config.rules.expected_nodes == 0;
}

// Such a node has no role to lose, and Flux may delete it before the backends could agree.
bool has_just_arrived(const Now& now, const Observation& observed) {
  const bool has_role = observed.state.member() || observed.postgres.role == PostgresRole::kPrimary;
  return !has_role && now.boot - observed.started < kFirstSurplusCheck;
}

// A node that has lost its disk also finds another id at its address. But that one is dead, and the
// pings to the address arrive here.
bool has_address_of_another(const Observation& observed) {
  const bool has_used_its_name =
      observed.host.postgres_data || observed.host.patroni.is_up() || observed.state.cluster();
  if (has_used_its_name)
    return false;
  const auto& members = observed.gossip.members();
  const bool was_pinged = std::ranges::any_of(
      members, [](const auto& other) { return other.second.last_ping != TimePoint{}; });
  const Endpoint own = observed.gossip.self().gossip_endpoint();
  return std::ranges::any_of(members, [&](const auto& other) {
    const gossip::NodeInfo& info = other.second.info;
    return info.listens_at(own) &&
           (!was_pinged || (observed.alive(info.id) && !info.system_id.empty()));
  });
}

}  // namespace

Standing Eligibility::standing() const {
  if (is_twin_)
    return Standing::kTwin;
  if (is_unreachable_)
    return Standing::kUnreachable;
  if (is_surplus_)
    return Standing::kSurplus;
  return Standing::kEligible;
}

bool Eligibility::must_hand_over(const Now& now) const {
  if (standing() == Standing::kEligible)
    return false;
  return is_surplus_ || blamed_.length(now.boot) >= kBlameCostsRolesAfter;
}

void Eligibility::tick(const Now& now, const Observation& observed) {
  is_twin_ = has_address_of_another(observed);
  list_unreached(now, observed);
  judge_reach(now, observed);
  if (has_just_arrived(now, observed))
    is_surplus_ = last_answer_says_surplus(observed);
}

// ---- surplus ----

bool Eligibility::last_answer_says_surplus(const Observation& observed) const {
  // While rows expire one after the other, the list is short for a while, but Flux fills it with
  // others.
  const bool stays_replaced = is_surplus_ && !is_listed_;
  return flux_decides(observed) && observed.instances != 0 &&
         (rows_before_ >= observed.instances || stays_replaced);
}

void Eligibility::take(const Now& now, const Observation& observed,
                       const discovery::Answer& answer) {
  const auto* good = std::get_if<discovery::Good>(&answer);
  if (good == nullptr) {
    if (std::get<discovery::Bad>(answer).fault == discovery::Fault::kEmpty)
      is_listed_ = false;
    return;
  }
  is_listed_ =
      std::ranges::count(good->rows, observed.config.address, &discovery::Row::address) > 0;
  rows_before_ = discovery::rows_before(good->rows, observed.config.address);
  const bool surplus = last_answer_says_surplus(observed);
  if (surplus_answers_.confirms(now.boot, good->backend, surplus) && observed.instances_are_sure)
    is_surplus_ = surplus;
}

bool Eligibility::awaits_list(const Now& now, const Observation& observed) const {
  if (observed.config.listing.from_nodes)
    return false;
  const bool is_in_doubt =
      !observed.instances_are_sure || is_surplus_ != last_answer_says_surplus(observed);
  return is_in_doubt || !is_listed_ || has_just_arrived(now, observed);
}

// ---- unreachable ----

// An etcd that does not run has closed ports, too. The rules for a silent etcd take care of that.
void Eligibility::list_unreached(const Now& now, const Observation& observed) {
  std::set<NodeId> nodes = ports_.closed;
  for (const NodeId& node : ports_.etcd_closed) {
    const bool etcd_runs = now.boot - observed.liveness.last(node, TimePoint{}) < kEtcdWasConfirmed;
    if (etcd_runs && !observed.liveness.refuses(node, now.boot))
      nodes.insert(node);
  }
  unreached_.clear();
  for (const NodeId& node : nodes) {
    if (unreached_.size() < gossip::Roles::kMaxUnreached)
      unreached_.push_back(first_bytes(node));
  }
}

// If two nodes cannot reach each other, their link is cut, and that says nothing about either.
// The only voter has its learner as a witness.
bool Eligibility::most_voters_blame(const Observation& observed) const {
  if (!observed.view.has_list())
    return false;
  std::size_t witnesses = 0;
  std::size_t blaming = 0;
  const bool is_only_voter =
      observed.view.electorate().voters.size() == 1 && observed.votes(observed.self());
  for (const etcd::Member& member : observed.view.list().members) {
    const bool is_witness = !member.learner || is_only_voter;
    const gossip::MemberView* voter =
        is_witness ? observed.heard(observed.node_of(member.id)) : nullptr;
    if (voter == nullptr || gossip::is_gone(voter->state))
      continue;
    const bool blames =
        voter->info.roles && contains(voter->info.roles->unreached, first_bytes(observed.self()));
    if (blames && contains(unreached_, first_bytes(voter->info.id)))
      continue;
    ++witnesses;
    if (blames)
      ++blaming;
  }
  return 2 * blaming > witnesses;
}

void Eligibility::judge_reach(const Now& now, const Observation& observed) {
  const bool is_blamed = most_voters_blame(observed);
  // A node without a seat has yet to earn one, so it gets no time. A standby whose daemon has
  // restarted has had its time before.
  const bool was_blamed_before = observed.postgres.role == PostgresRole::kReplica &&
                                 now.boot - observed.started < kOthersAreHeardWithin;
  const bool gets_time = observed.state.member() && !was_blamed_before;
  if (blamed_.holds_for(is_blamed, now.boot, gets_time ? kBlameLasts : Duration{}))
    is_unreachable_ = true;
  if (unblamed_.holds_for(!is_blamed, now.boot, kBlameIsForgottenAfter))
    is_unreachable_ = false;
  // The only node that Flux keeps needs no open port, and must not leave its vote to nodes that
  // Flux removes.
  const bool will_be_alone = flux_decides(observed) && observed.instances == 1 && is_listed_ &&
                             rows_before_ == 0 && !is_surplus_;
  if (will_be_alone && observed.votes(observed.self()))
    is_unreachable_ = false;
}

}  // namespace fluxpg::supervisor

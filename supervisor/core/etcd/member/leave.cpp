#include "supervisor/core/etcd/member/leave.hpp"

#include "supervisor/core/interface/life_cycle.hpp"

namespace fluxpg::supervisor {

namespace {

using Stage = LeaveState::Stage;

constexpr Duration kTransferEvery = seconds(3);
constexpr Duration kStopEvery = seconds(5);
constexpr Duration kEndsByItself = seconds(10);  // etcd, once it has learned that it was removed

// This node in etcd's member list, also while its etcd is stopped or has not started yet.
const etcd::Member* seat_of(const Observation& observed) {
  const etcd::Member* seat =
      observed.state.member() ? observed.view.find(observed.state.member()) : nullptr;
  return seat != nullptr
             ? seat
             : observed.view.find_by_peer_url(observed.peer_url(observed.gossip.self()));
}

std::vector<MemberId> living_others(const Observation& observed, MemberId own) {
  std::vector<MemberId> living;
  for (const MemberId voter : observed.view.electorate().voters) {
    if (voter != own && observed.alive(observed.node_of(voter)))
      living.push_back(voter);
  }
  return living;
}

// The live voters that do not leave.
std::vector<MemberId> who_could_lead(const Observation& observed, MemberId own) {
  std::vector<MemberId> able = living_others(observed, own);
  std::erase_if(able, [&observed](MemberId voter) {
    return observed.info(observed.node_of(voter))->leaving;
  });
  return able;
}

constexpr const char* kOnlyVoter = "this node is the only voter: add a node first";

bool is_only_voter(const Observation& observed, const etcd::Member* seat) {
  return seat != nullptr && !seat->learner && observed.view.electorate().voters.size() < 2;
}

// Why no member could be removed now. Empty: one could.
std::string obstacle(const Now& now, const Observation& observed, const etcd::Member* seat) {
  const EtcdView& view = observed.view;
  if (!view.list_is_current(now))
    return "etcd to answer: without a quorum no member can be removed";
  if (seat != nullptr && !seat->learner) {
    const std::size_t needed = verdict::cosigners_needed(view.electorate().voters.size());
    const std::size_t living = living_others(observed, seat->id).size();
    if (living < needed) {
      return std::to_string(needed - living) +
             " more of the other voters to live: " + std::to_string(needed) +
             " have to sign, and " + std::to_string(living) + " live";
    }
  }
  if (view.paused() || view.patroni_paused())
    return "evictions to be resumed: an operator has paused them";
  return "";
}

std::string waits_for_removal(const Observation& observed, const etcd::Member* seat) {
  const auto& record = observed.view.record();
  if (record && record->open()) {
    const bool own = seat != nullptr && record->change.member == seat->id;
    return (own ? "the remover to carry it out: " : "another decision to be carried out first: ") +
           record->command;
  }
  if (!observed.view.remover())
    return "a remover to be elected";
  return "the remover to collect the votes of the others";
}

void remember(const NodeState& state, std::optional<LeaveState> leave, Effects& out) {
  NodeState next = state;
  next.leave = leave;
  out.become(std::move(next));
}

}  // namespace

void Leave::begin(const Now& now, const Observation& observed, Effects& out) {
  if (observed.state.leave)
    return;
  refused_.clear();
  if (!observed.state.cluster() && !observed.view.has_list())
    return refuse("there is no cluster yet that it could leave", observed.state, out);
  const etcd::Member* seat = seat_of(observed);
  if (is_only_voter(observed, seat))
    return refuse(kOnlyVoter, observed.state, out);
  out.warn("an operator says that this node leaves the cluster for good");
  enter(now, Stage::kHandsOver, observed.state, out);
}

void Leave::cancel(const NodeState& state, Effects& out) {
  refused_.clear();
  if (!state.leave)
    return;
  out.warn(state.left() ? "an operator says that this node joins the cluster again"
                        : "an operator has taken the leave back");
  waits_for_.clear();
  left_at_ = kNever;
  remember(state, std::nullopt, out);
}

void Leave::refuse(const std::string& why, const NodeState& state, Effects& out) {
  refused_ = why;
  out.warn("this node does not leave: " + why);
  if (!state.leave)
    return;
  remember(state, std::nullopt, out);
}

void Leave::enter(const Now& now, Stage stage, const NodeState& state, Effects& out) {
  remember(state, LeaveState{stage, unix_ms(now.wall)}, out);
  if (stage == Stage::kConsents)
    out.info("everything is handed over: this node consents to its removal");
  if (stage == Stage::kLeft)
    out.warn("this node has left the cluster");
}

bool Leave::may_stop(const Observation& observed, const LeaveAnswer& answer) {
  asks_ = observed.config.runs_patroni && observed.host.patroni.is_up() && !answer.granted;
  return !asks_;
}

std::string Leave::hand_over(const Now& now, const Observation& observed, const LeaveAnswer& answer,
                             Effects& out) {
  if (observed.postgres.role == PostgresRole::kPrimary) {
    asks_ = true;
    return "another node to become PostgreSQL's primary";
  }
  const auto& own = observed.view.own();
  const bool leads = observed.view.own_answers(now) && own->leader == own->header.member;
  if (!leads)
    return observed.state.consents() || may_stop(observed, answer) ? "" : answer.waits_for;
  if (now.boot >= next_transfer_) {
    next_transfer_ = now.boot + kTransferEvery;
    const std::vector<MemberId> able = who_could_lead(observed, own->header.member);
    const etcd::TransferLeadership move{able.empty() ? MemberId{}
                                                     : able[transfers_++ % able.size()]};
    if (move.to)
      out.ask_own(ViewChange{}, move, kTransferEvery);
  }
  return "another voter to lead etcd";
}

void Leave::stop_processes(const Now& now, const Observation& observed, const LeaveAnswer& answer,
                           Effects& out) {
  if (left_at_ == kNever)
    left_at_ = now.boot;
  if (may_stop(observed, answer) && answer.granted)
    out.push(StopPatroni{"this node has left the cluster"});
  if (now.boot < next_stop_)
    return;
  next_stop_ = now.boot + kStopEvery;
  if (observed.host.etcd.is_up() && now.boot - left_at_ >= kEndsByItself)
    out.push(StopEtcd{"this node has left the cluster"});
}

void Leave::tick(const Now& now, const Observation& observed, const LeaveAnswer& answer,
                 Effects& out) {
  asks_ = false;
  if (!observed.state.leave)
    return;
  waits_for_.clear();
  if (!answer.refusal.empty() && !observed.state.consents())
    return refuse(answer.refusal, observed.state, out);
  if (observed.state.left())
    return stop_processes(now, observed, answer, out);
  const etcd::Member* seat = seat_of(observed);
  const bool current = observed.view.list_is_current(now) &&
                       (!observed.state.cluster() ||
                        observed.view.list().header.cluster == observed.state.cluster());
  if (observed.state.consents() && current && seat == nullptr)
    return enter(now, Stage::kLeft, observed.state, out);
  if (current && is_only_voter(observed, seat))
    return refuse(kOnlyVoter, observed.state, out);
  waits_for_ = obstacle(now, observed, seat);
  if (observed.state.consents()) {
    if (observed.postgres.role == PostgresRole::kPrimary)
      return enter(now, Stage::kHandsOver, observed.state, out);
    // This node may have become etcd's leader again.
    if (waits_for_.empty())
      waits_for_ = hand_over(now, observed, answer, out);
    if (waits_for_.empty())
      waits_for_ = waits_for_removal(observed, seat);
    return;
  }
  if (waits_for_.empty())
    waits_for_ = hand_over(now, observed, answer, out);
  if (waits_for_.empty())
    enter(now, Stage::kConsents, observed.state, out);
}

std::optional<LeaveView> Leave::view(const NodeState& state) const {
  if (!state.leave && refused_.empty())
    return std::nullopt;
  using Stage = LeaveView::State;
  if (!state.leave)
    return LeaveView{Stage::kRefused, refused_, 0};
  const std::int64_t since = state.leave->since_ms;
  if (state.left())
    return LeaveView{Stage::kLeft, "", since};
  return LeaveView{state.consents() ? Stage::kConsented : Stage::kHandingOver, waits_for_, since};
}

}  // namespace fluxpg::supervisor

// Hands each input to the parts of the agent that it concerns.
#include <utility>

#include "supervisor/core/agent/parts.hpp"

namespace fluxpg::supervisor {

namespace {

// True unless the call returns false.
template <class Call>
bool brings_news(Call call) {
  if constexpr (std::is_void_v<decltype(call())>) {
    call();
    return true;
  } else {
    return call();
  }
}

}  // namespace

// 1. Record the input. 2. Observe. 3. Decide. 4. Hand the actions to the host, in their order.
Actions Agent::Impl::handle(const Now& now, const Input& input) {
  observer_.woke_up(now, due_);
  view_.advance(now.boot);
  const bool news = std::visit(
      [&](const auto& what) { return brings_news([&] { return take(now, what); }); }, input);
  if (news || now.boot >= step_due())
    step(now);
  due_ = std::max(next_deadline(), now.boot);
  return out_.take();
}

bool Agent::Impl::take(const Now& now, const MessageReceived& input) {
  const Observation observed = observer_.observed(now);
  if (const auto* ballot = std::get_if<verdict::Ballot>(&input.message)) {
    if (!only_watches())
      members_.take(now, observed, *ballot, input.route, out_);
    send_probes(now);
  } else if (const auto* vote = std::get_if<verdict::Vote>(&input.message)) {
    members_.take(now, observed, *vote);
  } else if (const auto* plan = std::get_if<verdict::FoundingPlan>(&input.message)) {
    if (!only_watches())
      bootstrap_.take(now, observed, *plan, input.route, out_);
  } else if (const auto* promise = std::get_if<verdict::FoundingPromise>(&input.message)) {
    bootstrap_.take(*promise, state_);
  } else if (const auto* start = std::get_if<verdict::FoundingStart>(&input.message)) {
    bootstrap_.take(now, observed, *start, out_);
  } else if (const auto* request = std::get_if<gossip::ListRequest>(&input.message)) {
    relay_.take(*request, input.route);
  } else if (const auto* copy = std::get_if<gossip::ListCopy>(&input.message)) {
    if (copy->instances != 0 && observed.instances == 0)
      observer_.take(now, InstancesKnown{copy->instances, copy->backend});
    take_list(now, answer_from(*copy));
  } else {
    bool news = observer_.take(now, input, out_);
    for (const gossip::Answered& answered : observer_.take_answers())
      news = members_.take(now, observed, answered) || news;
    return news;
  }
  return true;
}

bool Agent::Impl::take(const Now& now, const ReportHeard& input) {
  if (input.node == view_.self())
    return false;  // a copy of this node cannot speak for it
  const bool has_changed = view_.take(now.boot, input);
  if (std::holds_alternative<std::optional<health::Report>>(input.part)) {
    judge_.forget_opinion(input.node);
    return judge(now);
  }
  const bool is_of_route = std::holds_alternative<std::optional<RouteReport>>(input.part);
  if (has_changed && is_of_route)
    upkeep_.note_route_news();
  return has_changed &&
         (is_of_route || std::holds_alternative<std::optional<UpgradeReport>>(input.part));
}

void Agent::Impl::take(const Now& now, const ListingAnswered& input) {
  relay_.take(now, observer_.observed(now), input.answer, out_);
  take_list(now, input.answer);
}

void Agent::Impl::take_list(const Now& now, const discovery::Answer& answer) {
  observer_.take(now, ListingAnswered{answer});
  eligibility_.take(now, observer_.observed(now), answer);
  recovery_.take(observer_.observed(now), answer);
  observer_.take(now, PeerCache::seeds(now, observer_.observed(now)), out_);
}

bool Agent::Impl::take(const Now& now, const EtcdReplied& input) {
  const auto purpose = out_.answered(input.id);
  if (!purpose)
    return true;
  if (const auto* status = etcd::answer_as<etcd::Status>(input.result)) {
    members_.note_life(status->header);
    observer_.note_life(now, *status);
  }
  const Observation observed = observer_.observed(now);
  const EtcdReply reply{now, observed, input.result};
  return std::visit(
      [&](const auto& tag) { return brings_news([&] { return deliver(tag, reply); }); }, *purpose);
}

void Agent::Impl::take(const Now&, const DatabaseSetAside&) {
  if (!state_.clones_postgres)
    return;
  NodeState next = state_;
  next.clones_postgres = false;
  out_.become(std::move(next));
}

void Agent::Impl::take(const Now& now, const EtcdRestored& input) {
  if (recovery_.take(observer_.observed(now), input, out_))
    forget_cluster();
}

void Agent::Impl::take(const Now& now, const OperatorCommand& input) {
  using What = OperatorCommand::What;
  if (only_watches())
    return out_.warn("an operator's command is ignored, because " + config_.damage);
  const Observation observed = observer_.observed(now);
  switch (input.what) {
    case What::kPauseEvictions:
    case What::kResumeEvictions:
      pause_.request(now, observed, input.what == What::kPauseEvictions);
      break;
    case What::kFoundWithout:
      out_.warn("an operator says that the node at " + input.address + " is gone for good");
      observer_.declare_gone(now, input.address);
      bootstrap_.without(input.address);
      break;
    case What::kNewDatabase:
      first_database_.take_order(out_);
      break;
    case What::kLeave:
      leave_.begin(now, observed, out_);
      break;
    case What::kCancelLeave:
      leave_.cancel(state_, out_);
      break;
    case What::kRecover:
      recovery_.recover(now, observed, input.recover, out_);
      break;
    case What::kRejoin:
      recovery_.rejoin();
      break;
  }
}

}  // namespace fluxpg::supervisor

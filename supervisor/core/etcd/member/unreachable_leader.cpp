#include "supervisor/core/etcd/member/unreachable_leader.hpp"

namespace fluxpg::supervisor {

namespace {
constexpr Duration kHandOverEvery = seconds(3);
}  // namespace

void UnreachableLeader::tick(const Now& now, const Observation& observed, Effects& out) {
  const EtcdView& view = observed.view;
  const bool leads =
      view.has_list() && view.own_answers(now) && view.own()->leader == view.own()->header.member;
  const bool is_unreachable = observed.standing(observed.self()) == Standing::kUnreachable;
  if (!leads || !is_unreachable || now.boot < next_transfer_ || observed.config.shadow)
    return;

  std::vector<MemberId> successors = view.electorate().voters;
  std::erase_if(successors, [&observed](MemberId voter) {
    const NodeId node = observed.node_of(voter);
    return !observed.alive(node) || observed.standing(node) >= Standing::kUnreachable;
  });
  if (successors.empty())
    return;
  next_transfer_ = now.boot + kHandOverEvery;
  // They take turns, because a live node's etcd may be down.
  out.ask_own(ViewChange{}, etcd::TransferLeadership{successors[transfers_++ % successors.size()]},
              kHandOverEvery);
}

}  // namespace fluxpg::supervisor

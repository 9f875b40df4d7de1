#include "supervisor/core/interface/life_cycle.hpp"

#include <utility>

#include "base/check.hpp"

namespace fluxpg::supervisor {

namespace {

using namespace life;

template <class State>
State& in(NodeState& node) {
  State* const state = std::get_if<State>(&node.life);
  CHECK(state != nullptr);
  return *state;
}

ClusterMemory& memory_of(NodeState& node) {
  if (auto* evicted = std::get_if<Evicted>(&node.life))
    return evicted->memory;
  if (auto* restoring = std::get_if<Restoring>(&node.life))
    return restoring->before.memory;
  return in<Member>(node).memory;
}

}  // namespace

NodeState promise_bootstrap(NodeState node, verdict::FoundingPlan plan) {
  CHECK(node.is<Unattached>() || node.is<Promised>());
  node.life = Promised{std::move(plan)};
  return node;
}

NodeState start_bootstrap(NodeState node) {
  node.life = Bootstrapping{in<Promised>(node).plan};
  return node;
}

NodeState abandon_bootstrap(NodeState node) {
  node.abandoned_token = in<Bootstrapping>(node).plan.token;
  node.life = Abandoning{in<Bootstrapping>(node).plan};
  return node;
}

NodeState resume_bootstrap(NodeState node) {
  node.life = Bootstrapping{in<Abandoning>(node).plan};
  node.abandoned_token.clear();
  return node;
}

NodeState finish_abandoning(NodeState node) {
  node.life = Promised{in<Abandoning>(node).plan};
  return node;
}

NodeState join_cluster(NodeState node, ClusterId cluster, MemberId member) {
  CHECK(!node.is<Abandoning>() && node.restore_order() == nullptr);
  Member next{{cluster}, member};
  if (node.cluster() == cluster)
    next.memory = *node.memory();
  if (node.started_plan() != nullptr)
    next.plan = *node.started_plan();
  node.life = std::move(next);
  return node;
}

NodeState lose_membership(NodeState node) {
  node.life = Evicted{in<Member>(node).memory};
  return node;
}

NodeState prepare_rejoin(NodeState node, ClusterId recovered) {
  CHECK(node.is<Member>() || node.is<Evicted>());
  node.life = Unattached{recovered};
  return node;
}

NodeState begin_restore(NodeState node, RestoreOrder order) {
  node.life = Restoring{in<Member>(node), std::move(order)};
  return node;
}

NodeState cancel_restore(NodeState node) {
  node.life = Member{in<Restoring>(node).before};
  return node;
}

NodeState use_restored_data(NodeState node) {
  node.life = Restored{in<Restoring>(node).order};
  return node;
}

NodeState commit_restore(NodeState node, ClusterId cluster, MemberId member) {
  node.recovered_from = in<Restored>(node).order.given_up.cluster;
  node.life = Member{{cluster}, member};
  return node;
}

NodeState remember_members(NodeState node, std::vector<KnownVoter> voters,
                           std::vector<KnownLearner> learners) {
  ClusterMemory& memory = memory_of(node);
  memory.voters = std::move(voters);
  memory.learners = std::move(learners);
  return node;
}

NodeState reject_recovery(NodeState node, ClusterId recovered) {
  memory_of(node).rejected_recovery = recovered;
  return node;
}

}  // namespace fluxpg::supervisor

// BootstrapTest has three nodes without data that must agree on a bootstrap plan.
#pragma once

#include "supervisor/core/etcd/bootstrap/bootstrap.hpp"
#include "supervisor/core/report/bootstrap.hpp"
#include "tests/unit/supervisor/core/fixture.hpp"

namespace fluxpg::supervisor::test {

using verdict::FoundingPlan;
using verdict::FoundingPromise;
using verdict::FoundingStart;

// This node is node 1. Nodes 1 to 3 are alive and listed, and have no data. Flux wants three instances.
struct BootstrapTest : ::testing::Test {
  BootstrapTest() {
    seen.etcd.state = Process::State::kStopped;
    core.lists({1, 2, 3});
    core.hears(info_of(2));
    core.hears(info_of(3));
  }
  std::vector<Activity> obstacles() const { return report::activities_of(bootstrap_doubts(core.now, core.observed(), {})); }
  std::uint32_t count(const std::set<std::string>& without = {}) const { return count_nodes(core.now, core.observed(), without); }
  void tick() { bootstrap.tick(core.now, core.observed(), core.out); }
  std::vector<FoundingPlan> plans() {
    std::vector<FoundingPlan> result;
    for (const Send& send : core.done<Send>()) {
      if (const auto* plan = std::get_if<FoundingPlan>(&send.message)) result.push_back(*plan);
    }
    return result;
  }
  void promise(std::uint8_t node, bool yes = true) {
    const FoundingPlan& plan = *core.persistent.plan();
    bootstrap.take(FoundingPromise{plan.round, plan.token, node_id(node), yes, yes ? "" : "it counts 4"}, core.persistent);
  }
  // A plan that node 2 proposes.
  FoundingPlan other_plan(std::uint64_t round, std::uint32_t counted = 3) const {
    FoundingPlan plan{round, node_id(2), "token" + std::to_string(round), counted, {}};
    for (std::uint8_t i = 1; i <= 3; ++i) plan.founders.push_back({node_id(i), "n" + std::to_string(i), "https://n" + std::to_string(i)});
    return plan;
  }
  // Returns the answer of this node.
  FoundingPromise receive(const FoundingPlan& plan) {
    core.done<Send>();
    bootstrap.take(core.now, core.observed(), plan, kRoute, core.out);
    EXPECT_FALSE(core.sent_before_persist());
    const auto sent = core.done<Send>();
    return std::get<FoundingPromise>(sent.at(0).message);
  }
  void start(const FoundingPlan& plan) { bootstrap.take(core.now, core.observed(), FoundingStart{plan}, core.out); }

  // Advances the time with one tick per second, but without a tick at the end.
  void wait(Duration duration) {
    for (; duration > seconds(1); duration -= seconds(1)) {
      core.pass(seconds(1));
      tick();
    }
    core.pass(duration);
  }

  CoreFixture core{0};
  HostStatus& seen = core.host;
  Bootstrap bootstrap;
};

}  // namespace fluxpg::supervisor::test

// The membership states of a node have exactly the transitions of the diagram in supervisor/core/interface/README.md.
#include "supervisor/core/interface/life_cycle.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <cctype>
#include <fstream>
#include <functional>
#include <map>
#include <set>
#include <string>

#include "tests/support/paths.hpp"

namespace fluxpg::supervisor {
namespace {

std::string name(const NodeState& node) {
  std::string text = to_text(node.life);
  text[0] = static_cast<char>(std::toupper(text[0]));
  return text;
}

using Transition = std::function<NodeState(const NodeState&)>;

std::map<std::string, Transition> transitions() {
  const verdict::FoundingPlan plan{1, {}, "plan", 1, {}, {}};
  return {
      {"promise_bootstrap", [plan](const NodeState& node) { return promise_bootstrap(node, plan); }},
      {"start_bootstrap", start_bootstrap},
      {"abandon_bootstrap", abandon_bootstrap},
      {"resume_bootstrap", resume_bootstrap},
      {"finish_abandoning", finish_abandoning},
      {"join_cluster", [](const NodeState& node) { return join_cluster(node, ClusterId{7}, MemberId{1}); }},
      {"lose_membership", lose_membership},
      {"prepare_rejoin", [](const NodeState& node) { return prepare_rejoin(node, ClusterId{8}); }},
      {"begin_restore", [](const NodeState& node) { return begin_restore(node, RestoreOrder{}); }},
      {"cancel_restore", cancel_restore},
      {"use_restored_data", use_restored_data},
      {"commit_restore", [](const NodeState& node) { return commit_restore(node, ClusterId{9}, MemberId{1}); }},
  };
}

// One node in each state.
std::vector<NodeState> one_of_each() {
  const auto after = [](const NodeState& node, const char* transition) { return transitions().at(transition)(node); };
  const NodeState promised = after(NodeState{}, "promise_bootstrap");
  const NodeState bootstrapping = after(promised, "start_bootstrap");
  const NodeState member = after(bootstrapping, "join_cluster");
  const NodeState restoring = after(member, "begin_restore");
  return {NodeState{},
          promised,
          bootstrapping,
          member,
          restoring,
          after(bootstrapping, "abandon_bootstrap"),
          after(member, "lose_membership"),
          after(restoring, "use_restored_data")};
}

// The lines "A --> B: transition" of the diagram.
std::set<std::string> arrows() {
  std::ifstream page(in_repository("supervisor/core/interface/README.md"));
  std::set<std::string> result;
  for (std::string line; std::getline(page, line);) {
    if (line.find(" --> ") != std::string::npos) result.insert(line.substr(line.find_first_not_of(' ')));
  }
  return result;
}

TEST(LifeCycle, TransitionsEqualDiagram) {
  std::set<std::string> in_page = arrows();
  for (const NodeState& node : one_of_each()) {
    const std::string from = name(node);
    for (const auto& [transition, go] : transitions()) {
      const auto is_it = [&, end = ": " + transition](const std::string& arrow) {
        return arrow.rfind(from + " -->", 0) == 0 && arrow.size() > end.size() && arrow.substr(arrow.size() - end.size()) == end;
      };
      const auto arrow = std::find_if(in_page.begin(), in_page.end(), is_it);
      if (arrow == in_page.end()) {
        EXPECT_DEATH(go(node), "invariant broken") << from << ": " << transition;
        continue;
      }
      EXPECT_EQ(from + " --> " + name(go(node)) + ": " + transition, *arrow);
      in_page.erase(arrow);
    }
  }
  EXPECT_TRUE(in_page.empty()) << "no such transition: " << *in_page.begin();
}

TEST(LifeCycle, FounderKeepsPlanOfItsCluster) {
  const NodeState founder = transitions().at("join_cluster")(one_of_each()[2]);
  ASSERT_NE(founder.plan(), nullptr);
  EXPECT_EQ(founder.plan()->token, "plan");
  const NodeState promised_only = transitions().at("join_cluster")(one_of_each()[1]);
  EXPECT_EQ(promised_only.plan(), nullptr) << "it joined a cluster that others created";
}

TEST(LifeCycle, EvictedNodeKeepsVotersUntilItJoinsOtherCluster) {
  const NodeState member = remember_members(one_of_each()[3], {{MemberId{2}, {}, "n2", "", 0}}, {});
  const NodeState evicted = lose_membership(member);
  EXPECT_EQ(join_cluster(evicted, member.cluster(), MemberId{3}).voters(), member.voters());
  EXPECT_TRUE(join_cluster(evicted, ClusterId{8}, MemberId{3}).voters().empty());
}

}  // namespace
}  // namespace fluxpg::supervisor

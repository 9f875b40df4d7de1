#include <gtest/gtest.h>

#include <fstream>
#include <set>

#include "supervisor/core/interface/status.hpp"
#include "tests/support/paths.hpp"

namespace fluxpg::supervisor {
namespace {

TEST(Problems, HealthFollowsFromTheWorst) {
  NodeStatus status;
  status.warn("no-alerts", "", "a warning");
  status.add({"disk-low", "", ""});
  EXPECT_EQ(status.health(), Health::kHealthy);
  status.add({"disk-low", "n1", "little room"});
  EXPECT_EQ(status.health(), Health::kDegraded);
  status.add({"majority-lost", "", "lost", Severity::kCritical});
  EXPECT_EQ(status.health(), Health::kMajorityLost);
}

TEST(Problems, ManualExplainsEachCodeAndNoOther) {
  std::multiset<std::string> codes, explained;
  for (const ProblemKind& kind : kProblemKinds) codes.insert(kind.code);
  std::ifstream page(in_repository("docs/reference/status.md"));
  bool in_table = false;
  for (std::string line; std::getline(page, line);) {
    in_table = line.starts_with("| Code |") || (in_table && line.starts_with('|'));
    if (in_table && line.starts_with("| `")) explained.insert(line.substr(3, line.find('`', 3) - 3));
  }
  EXPECT_EQ(explained, codes);
}

}  // namespace
}  // namespace fluxpg::supervisor

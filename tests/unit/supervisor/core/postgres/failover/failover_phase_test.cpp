#include <gtest/gtest.h>

#include <algorithm>
#include <vector>

#include "supervisor/core/postgres/failover/phase.hpp"

namespace fluxpg::supervisor::phase {
namespace {

struct Transition {
  const char* name;
  Phase (*go)(const Phase&);
  std::vector<Phase> from;
  Phase to;
};

TEST(FailoverPhase, OnlyListedTransitionsExist) {
  const std::vector<Phase> all{Starting{}, Watching{}, Fencing{}, Fenced{}, Promised{}, Agreed{}, Unfencing{}};
  ASSERT_EQ(all.size(), std::variant_size_v<Phase>);
  const std::vector<Transition> table{
      {"finish_start", finish_start, {Starting{}}, Watching{}},
      {"begin_fence", [](const Phase& from) { return begin_fence(from, true); }, {Watching{}}, Fencing{}},
      {"fail_fence", fail_fence, {Fencing{}}, Watching{}},
      {"confirm_fence", confirm_fence, {Fencing{}}, Fenced{}},
      {"confirm_promise", confirm_promise, {Fenced{}}, Promised{}},
      {"agree", [](const Phase& from) { return agree(from, {}); }, {Promised{}}, Agreed{}},
      {"end_attempt", end_attempt, {Fenced{}, Promised{}, Agreed{}}, Watching{}},
      {"begin_unfence",
       [](const Phase& from) { return begin_unfence(from, "n3"); },
       {Watching{}, Fenced{}, Promised{}, Agreed{}},
       Unfencing{}},
      {"finish_unfence", finish_unfence, {Unfencing{}}, Watching{}},
  };
  for (const Transition& transition : table) {
    for (const Phase& from : all) {
      SCOPED_TRACE(std::string(transition.name) + " from phase " + std::to_string(from.index()));
      if (std::ranges::count(transition.from, from.index(), &Phase::index) > 0) {
        EXPECT_EQ(transition.go(from).index(), transition.to.index());
      } else {
        EXPECT_DEATH(transition.go(from), "invariant broken");
      }
    }
  }
}

}  // namespace
}  // namespace fluxpg::supervisor::phase

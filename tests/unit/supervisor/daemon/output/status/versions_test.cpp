#include <gmock/gmock.h>

#include "tests/unit/supervisor/daemon/output/status/snapshots.hpp"

namespace fluxpg::report {

TEST(Versions, StatusListsRunningNodesThatDiffer) {
  NodeStatus s = healthy();
  EXPECT_THAT(status_text(s, {}), testing::Not(testing::HasSubstr("Versions differ")));
  s.members[2].version = "0.2.0+1a2b3c4";
  EXPECT_THAT(status_text(s, {}), testing::HasSubstr("0.1.0: " + s.members[0].name + ", " + s.members[1].name + "\n"));
  EXPECT_THAT(status_text(s, {}), testing::HasSubstr("0.2.0+1a2b3c4: " + s.members[2].name + "\n"));
  s.members[2].gossip = gossip::State::kDead;
  EXPECT_THAT(status_text(s, {}), testing::Not(testing::HasSubstr("Versions differ")));
}

}  // namespace fluxpg::report

#include "supervisor/core/etcd/member/etcd_member.hpp"
#include "tests/unit/supervisor/core/fixture.hpp"

namespace fluxpg::supervisor::test {
namespace {

// Node 1's etcd runs, and has just lost its leader.
struct LeaderlessEtcd : ::testing::Test {
  LeaderlessEtcd() {
    core.persistent.life = member_of();
    core.host.etcd.state = Process::State::kRunning;
    core.etcd.leader = {};
  }
  std::size_t stops_within(int time, bool others_answer) {
    for (int i = 0; i < time; ++i) {
      core.pass(seconds(1));
      if (i % 5 == 0) core.read();
      member.tick(core.now, core.observed(), false, core.out);
      for (const Asked& one : core.asked()) {
        if (others_answer && std::holds_alternative<SilentVoterStatus>(one.purpose)) core.liveness.answered(node_id(2), core.now.boot);
      }
    }
    return core.done<StopEtcd>().size();
  }
  CoreFixture core;
  EtcdMember member;
};

TEST_F(LeaderlessEtcd, RestartsOnceAfterACut) {
  EXPECT_EQ(stops_within(30, false), 0U);
  EXPECT_EQ(stops_within(3, true), 0U);
  EXPECT_EQ(stops_within(4, true), 1U);
  EXPECT_EQ(stops_within(300, true), 0U);
}

TEST_F(LeaderlessEtcd, RestartsOnceEachTimeItsPortsClose) {
  const auto stops_as = [this](Standing standing) {
    gossip::NodeInfo own = core.member_info(1);
    own.roles = gossip::Roles{static_cast<std::uint32_t>(standing), false, {}};
    core.announces(own);
    return stops_within(100, true);
  };
  EXPECT_EQ(stops_as(Standing::kUnreachable), 1U);
  EXPECT_EQ(stops_as(Standing::kEligible), 0U);
  EXPECT_EQ(stops_as(Standing::kUnreachable), 1U);
}

TEST_F(LeaderlessEtcd, StaysIfItFindsALeaderByItself) {
  EXPECT_EQ(stops_within(30, false) + stops_within(3, true), 0U);
  core.etcd.leader = MemberId{2};
  EXPECT_EQ(stops_within(60, true), 0U);
}

TEST_F(LeaderlessEtcd, StaysWithoutACut) { EXPECT_EQ(stops_within(300, true), 0U); }

}  // namespace
}  // namespace fluxpg::supervisor::test

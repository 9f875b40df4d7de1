#include "supervisor/core/etcd/member/unreachable_leader.hpp"

#include "tests/unit/supervisor/core/fixture.hpp"

namespace fluxpg::supervisor::test {
namespace {

// Node 1 leads etcd.
struct EtcdLeader : ::testing::Test {
  EtcdLeader() {
    core.persistent.life = member_of();
    core.etcd.leader = MemberId{1};
  }
  void become_unreachable(std::uint8_t node) {
    gossip::NodeInfo info = core.member_info(node);
    info.roles = gossip::Roles{static_cast<std::uint32_t>(Standing::kUnreachable), false, {}};
    node == 1 ? core.announces(info) : core.hears(info);
  }
  MemberId next_successor() {
    core.pass(seconds(3));
    core.read();
    rule.tick(core.now, core.observed(), core.out);
    const auto moves = calls<etcd::TransferLeadership>(core.asked());
    return moves.empty() ? MemberId{} : moves[0].to;
  }
  CoreFixture core;
  UnreachableLeader rule;
};

TEST_F(EtcdLeader, HandsOverWhileItIsUnreachable) {
  EXPECT_EQ(next_successor(), MemberId{});
  become_unreachable(1);
  EXPECT_EQ(next_successor(), MemberId{2});
  EXPECT_EQ(next_successor(), MemberId{3});
}

TEST_F(EtcdLeader, StaysIfNoOtherIsReachable) {
  for (std::uint8_t node = 1; node <= 3; ++node) become_unreachable(node);
  EXPECT_EQ(next_successor(), MemberId{});
}

}  // namespace
}  // namespace fluxpg::supervisor::test

#include "supervisor/core/etcd/member/etcd_maintenance.hpp"

#include "tests/unit/supervisor/core/fixture.hpp"

namespace fluxpg::supervisor {
namespace {

using namespace test;

constexpr std::int64_t kMegabyte = 1 << 20;

// This node is member 1 of three. etcd's quota is 100 MB.
class EtcdMaintenanceTest : public ::testing::Test {
 protected:
  EtcdMaintenanceTest() {
    core.config.etcd_quota = 100 * kMegabyte;
    core.read();
  }
  // Ticks until each member had its turn. Returns all requests except those for the status of a member.
  std::vector<Asked> round(std::int64_t size) {
    std::vector<Asked> others;
    revision_at_start = 0;
    for (int i = 0; i < 3; ++i) {
      core.pass(seconds(10));
      core.view.handle(core.now, ViewStep::kStatus, status(1, size), core.out);
      core.asked();
      maintenance.tick(core.now, core.observed(), true, core.out);
      for (std::vector<Asked> asked = core.asked(); !asked.empty(); asked = core.asked()) {
        const Asked one = asked.front();
        const bool is_status = std::holds_alternative<etcd::GetStatus>(one.call);
        if (!is_status) others.push_back(one);
        etcd::Result result = etcd::Done{};
        if (is_status) result = status(member_at(one.target), size);
        if (is_status && revision_at_start == 0) revision_at_start = revision;
        if (std::holds_alternative<etcd::ListAlarms>(one.call)) result = etcd::Alarms{{etcd::Alarm{MemberId{2}, "NOSPACE"}}};
        maintenance.handle(core.now, core.observed(), std::get<MaintenanceStep>(one.purpose), result, core.out);
      }
    }
    return others;
  }
  static std::uint64_t member_at(const EtcdTarget& target) {
    for (std::uint8_t i = 2; i <= 3; ++i) {
      if (!target.own && target.endpoint.address == address_of(i)) return i;
    }
    return 1;
  }
  etcd::Result status(std::uint64_t member, std::int64_t size) {
    etcd::Status status;
    status.header = {kCluster, MemberId{member}, ++revision, 5};
    status.leader = MemberId{1};
    status.db_size = status.db_size_in_use = size;
    if (alarm) status.errors = {"memberID:2 alarm:NOSPACE "};
    return status;
  }

  CoreFixture core{3};
  EtcdMaintenance maintenance;
  std::int64_t revision = 100;
  std::int64_t revision_at_start = 0;  // etcd's revision at the start of the last round
  bool alarm = false;
};

TEST_F(EtcdMaintenanceTest, DoesNothingBelow80PercentOfQuota) {
  EXPECT_TRUE(round(80 * kMegabyte - 1).empty());
  EXPECT_EQ(EtcdMaintenance::problem(core.observed()), "");
  EXPECT_EQ(EtcdMaintenance::doing(core.observed()), "");
}

TEST_F(EtcdMaintenanceTest, MembersAreCompactedAndDefragmentedInTurn) {
  const std::vector<Asked> asked = round(80 * kMegabyte);
  EXPECT_EQ(calls<etcd::Compact>(asked).size(), 3U);
  ASSERT_EQ(calls<etcd::Defragment>(asked).size(), 3U);
  EXPECT_TRUE(asked[0].target.own != asked[2].target.own || asked[2].target.own != asked[4].target.own);
  EXPECT_NE(EtcdMaintenance::doing(core.observed()), "");
  EXPECT_NE(EtcdMaintenance::problem(core.observed()).find("live data"), std::string::npos)
      << "all data is in use, so maintenance does not help";
}

TEST_F(EtcdMaintenanceTest, UselessRoundIsNotRepeatedAtOnce) {
  EXPECT_EQ(round(90 * kMegabyte).size(), 6U);
  EXPECT_EQ(round(90 * kMegabyte).size(), 0U);
  core.pass(minutes(1));
  EXPECT_EQ(round(90 * kMegabyte).size(), 6U);
}

// While there is space, watchers keep the revisions of the last round. A full etcd needs that space at once.
TEST_F(EtcdMaintenanceTest, OnlyFullEtcdIsCompactedToLatestRevision) {
  round(10 * kMegabyte);
  const auto before = calls<etcd::Compact>(round(90 * kMegabyte));
  ASSERT_FALSE(before.empty());
  EXPECT_LT(before[0].revision, revision_at_start);
  core.pass(minutes(1));
  alarm = true;
  const auto full = calls<etcd::Compact>(round(90 * kMegabyte));
  ASSERT_FALSE(full.empty());
  EXPECT_EQ(full[0].revision, revision_at_start);
}

TEST_F(EtcdMaintenanceTest, AlarmIsDisarmedOnceMemberHasSpace) {
  alarm = true;
  const std::vector<Asked> full = round(90 * kMegabyte);
  EXPECT_TRUE(calls<etcd::DisarmAlarm>(full).empty());
  EXPECT_NE(EtcdMaintenance::problem(core.observed()).find("NOSPACE"), std::string::npos);
  const std::vector<Asked> asked = round(10 * kMegabyte);
  const auto disarmed = calls<etcd::DisarmAlarm>(asked);
  ASSERT_FALSE(disarmed.empty());
  EXPECT_EQ(disarmed[0].member, MemberId{2});
}

TEST_F(EtcdMaintenanceTest, OtherEtcdAtMembersAddressIsIgnored) {
  core.pass(seconds(10));
  core.read();
  maintenance.tick(core.now, core.observed(), true, core.out);
  const auto asked = core.asked();
  ASSERT_EQ(asked.size(), 1U);
  maintenance.handle(core.now, core.observed(), std::get<MaintenanceStep>(asked[0].purpose), status(9, 95 * kMegabyte), core.out);
  EXPECT_TRUE(core.asked().empty());
}

TEST_F(EtcdMaintenanceTest, LowestLiveVoterMaintainsFullEtcdWithoutRemover) {
  EXPECT_TRUE(EtcdMaintenance::is_sweeper(core.observed(), true));
  EXPECT_FALSE(EtcdMaintenance::is_sweeper(core.observed(), false)) << "there is space, so the remover does it";
  alarm = true;
  round(90 * kMegabyte);
  EXPECT_TRUE(EtcdMaintenance::is_sweeper(core.observed(), false));
}

}  // namespace
}  // namespace fluxpg::supervisor

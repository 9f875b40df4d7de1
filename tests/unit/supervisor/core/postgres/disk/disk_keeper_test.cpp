#include "supervisor/core/postgres/disk/disk_keeper.hpp"

#include "tests/unit/supervisor/core/fixture.hpp"

namespace fluxpg::supervisor {
namespace {

using health::kMb;

// This node is the primary n1. Its disk has 10 GB, and the standby n2 confirms its commits.
class FillingDisk : public ::testing::Test {
 protected:
  FillingDisk() {
    seen.postgres.size = 10'000 * kMb;
    patroni.take("members/node-2", "{}", 1);
    patroni.take("status", R"({"retain_slots":["node_2","node_3"]})", 1);
  }

  void measure(int times, const std::vector<WalHolder>& holders = {}) {
    for (; times > 0; --times, core.pass(seconds(1))) {
      health::Report own;
      own.primary = own.answers = true;
      view.take(core.now.boot, {view.self(), own});
      seen.began = core.now.boot;
      keeper.take(core.now, core.observed(), seen, {1, is_upgraded}, core.out);
      if (!core.done<MeasureWalHolders>().empty()) keeper.take(core.now, WalHoldersSeen{holders}, patroni, core.out);
      for (const FreeWal& step : core.done<FreeWal>()) {
        if (step.discard == FreeWal::Discard::kSlot) discarded.insert(step.slot);
        keeper.take(core.now, WalFreed{});
      }
    }
  }
  void has_dumps(int count, std::uint64_t bytes) {
    for (health::DumpTime time = health::dump_time(core.now.wall); count > 0; --count, time -= 86400) {
      seen.dumps.whole[time] = bytes;
      seen.dumps.notes[time] = {time};
    }
  }
  bool refuses() { return core.done<LimitWrites>().back().refuses; }

  test::CoreFixture core;
  ClusterView view{test::node_id(1)};
  SoundCopy sound{view};
  DiskKeeper keeper{view, sound};
  record::PatroniCluster patroni;
  DiskSeen seen;
  bool is_upgraded = false;
  std::set<std::string> discarded;
};

TEST_F(FillingDisk, AlmostFullOneIsAProblem) {
  AgentConfig config;
  config.postgres_volume = "/pg";
  config.etcd_volume = "/etcd";
  seen.etcd.size = seen.postgres.size;
  const auto problem_with = [&](std::uint64_t postgres_mb, std::uint64_t etcd_mb) {
    seen.postgres.free = postgres_mb * kMb;
    seen.etcd.free = etcd_mb * kMb;
    measure(1);
    NodeStatus status;
    keeper.describe(config, status);
    return status.problems.empty() ? "" : status.problems.front().text;
  };
  EXPECT_EQ(problem_with(1000, 5000), "");
  EXPECT_EQ(problem_with(900, 5000), "less than a tenth of the disk is free: /pg. Writes are refused before it is full");
  EXPECT_EQ(problem_with(0, 0), "less than a tenth of the disk is free: /pg and /etcd. Writes are refused before it is full");
}

TEST_F(FillingDisk, UsersSlotKeepsItsWalWhateverItsName) {
  seen.postgres.free = 100 * kMb;
  seen.wal = 5000 * kMb;
  const WalHolder streams{WalHolder::Kind::kStandby, "node_2", 0, true};
  measure(20, {streams, {WalHolder::Kind::kAbsentStandby, "node_archive", seen.wal}});
  EXPECT_EQ(discarded, std::set<std::string>{});
  EXPECT_TRUE(refuses());
  measure(20, {streams, {WalHolder::Kind::kAbsentStandby, "node_3", seen.wal}});
  EXPECT_EQ(discarded, std::set<std::string>{"node_3"});
}

TEST_F(FillingDisk, SlotOfUnknownOwnerIsKeptButNotBlamed) {
  patroni = {};
  seen.postgres.free = 100 * kMb;
  seen.wal = 5000 * kMb;
  seen.fills = "WAL";
  measure(20, {{WalHolder::Kind::kAbsentStandby, "node_3", seen.wal}});
  EXPECT_EQ(discarded, std::set<std::string>{});
  health::Report report;
  keeper.fill(report);
  EXPECT_EQ(report.fills, "WAL");
}

TEST_F(FillingDisk, DumpThatStaysIsNoRoom) {
  seen.postgres.free = 100 * kMb;
  has_dumps(3, 1000 * kMb);
  measure(1);
  const auto deletions = core.done<DeleteDumps>();
  ASSERT_EQ(deletions.size(), 1U);
  EXPECT_EQ(deletions[0].why, DeleteDumps::Why::kInTheWay);
  EXPECT_EQ(deletions[0].dumps.size(), 2U);
  EXPECT_FALSE(refuses());
  measure(1);
  EXPECT_TRUE(refuses());
}

TEST_F(FillingDisk, UpgradeCostsNoWayBack) {
  seen.postgres.free = 100 * kMb;
  has_dumps(1, 2000 * kMb);
  is_upgraded = true;
  measure(5);
  EXPECT_TRUE(core.done<DeleteDumps>().empty());
  is_upgraded = false;
  measure(2);
  const auto deletions = core.done<DeleteDumps>();
  ASSERT_EQ(deletions.size(), 1U);
  EXPECT_EQ(deletions[0].why, DeleteDumps::Why::kLastWayBack);
  EXPECT_EQ(core.done<GiveUpWayBack>().size(), 1U);
}

}  // namespace
}  // namespace fluxpg::supervisor

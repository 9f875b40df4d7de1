#include "supervisor/core/postgres/disk/room_keeper.hpp"

#include "supervisor/core/postgres/disk/room.hpp"
#include "tests/unit/supervisor/core/fixture.hpp"

namespace fluxpg::supervisor {
namespace {

using supervisor::health::kMb;
using Holds = WalHolder::Kind;

// This node is the primary, and has 400 MB of WAL against a budget of 200 MB.
class RoomKeeperTest : public ::testing::Test {
 protected:
  RoomKeeperTest() {
    seen.wal = 400 * kMb, seen.wal_budget = 200 * kMb, seen.needed = 1;
    reports[0].primary = reports[1].streams = reports[2].streams = true;
  }

  // The steps after so many measurements, 100 ms apart. A step ends at once, and takes its holder away.
  std::string steps(int measurements) {
    std::string all;
    for (int i = 0; i < measurements; ++i, core.pass(milliseconds(100))) {
      for (std::uint8_t node = 0; node < 3; ++node)
        view.take(core.now.boot, {test::node_id(static_cast<std::uint8_t>(node + 1)), std::optional(reports[node])});
      seen.began = core.now.boot;
      keeper.take(core.now, seen, core.out);
      sound.tick(core.now, keeper.needs_sound_copy(), core.out);
      asked = sound.request();
      for (const EndQuery& end : core.done<EndQuery>()) all += "query " + std::to_string(end.process) + " ";
      for (const FreeWal& step : core.done<FreeWal>()) {
        all += step.discard == FreeWal::Discard::kNothing ? "checkpoint " : step.slot.empty() ? "archive " : step.slot + " ";
        if (!step.makes_checkpoint) all += "and ";
        if (step.discard != FreeWal::Discard::kNothing)
          std::erase_if(seen.holders, [&step](const auto& each) { return each.slot == step.slot; });
        if (seen.holders.empty()) seen.wal = 32 * kMb;
        keeper.take(core.now, WalFreed{});
      }
    }
    return all;
  }

  test::CoreFixture core;
  supervisor::ClusterView view{test::node_id(1)};
  SoundCopy sound{view};
  RoomKeeper keeper{view, sound};
  std::array<supervisor::health::Report, 3> reports;
  RoomFacts seen;
  std::uint64_t asked = 0;
};

TEST_F(RoomKeeperTest, AbsentStandbyLosesWalBesideASoundCopy) {
  seen.holders = {{Holds::kAbsentStandby, "a", 400 * kMb}, {Holds::kStandby, "b", 0, true}};
  EXPECT_EQ(steps(50), "");
  reports[0].verified_for = {asked};
  EXPECT_EQ(steps(50), "") << "its own copy is not another one";
  reports[1].verified_for = {asked};
  EXPECT_EQ(steps(1), "a ");
}

TEST_F(RoomKeeperTest, AbsentStandbyForWhichCommitsWaitKeepsItsWal) {
  seen.holders = {{Holds::kAbsentStandby, "a", 400 * kMb}, {Holds::kAbsentStandby, "b", 300 * kMb}};
  seen.shortfall = kMb;
  EXPECT_EQ(steps(50), "a ");
}

TEST_F(RoomKeeperTest, PrimaryMakesACheckpointAfterEachDiscard) {
  seen.wal = 210 * kMb;
  seen.holders = {{Holds::kAbsentStandby, "a", 120 * kMb}, {Holds::kAbsentStandby, "b", 95 * kMb}, {Holds::kStandby, "c", 0, true}};
  seen.shortfall = kMb;
  EXPECT_EQ(steps(2), "a ");
}

// Patroni advances its copies of all slots at the same moment, and has set synchronous_standby_names for a promotion.
TEST_F(RoomKeeperTest, StandbyKeepsNoWalForCommits) {
  std::swap(reports[0], reports[1]);
  seen.holders = {{Holds::kAbsentStandby, "a", 400 * kMb}, {Holds::kAbsentStandby, "b", 400 * kMb}};
  seen.shortfall = kMb;
  EXPECT_EQ(steps(50), "b and a ") << "one checkpoint, when neither holds the WAL";
}

TEST_F(RoomKeeperTest, VolumeThatWasNotMeasuredLosesNothing) {
  seen.holders = {{Holds::kArchive, "", 400 * kMb, false, true}};
  seen.shortfall = kMb, seen.wal_budget = 0;
  EXPECT_EQ(steps(50), "");
}

TEST_F(RoomKeeperTest, ArchiveLosesWalOnlyForAWrite) {
  seen.holders = {{Holds::kArchive, "", 400 * kMb, false, true}};
  EXPECT_EQ(steps(50), "");
  seen.shortfall = kMb;
  EXPECT_EQ(steps(1), "");
  EXPECT_EQ(steps(1), "archive ");
}

TEST_F(RoomKeeperTest, ArchiveKeepsWalIfWritesStayRefused) {
  seen.holders = {{Holds::kArchive, "", 400 * kMb, false, true}};
  seen.shortfall = seen.lacks = 500 * kMb;
  EXPECT_EQ(steps(50), "");
  seen.lacks = 300 * kMb;
  EXPECT_EQ(steps(1), "archive ");
}

TEST_F(RoomKeeperTest, QueryEndsAndWalStays) {
  seen.holders = {{Holds::kArchive, "", 400 * kMb, false, true}};
  seen.temporary = {{7, 100 * kMb}, {8, kMb}};
  seen.shortfall = 20 * kMb;
  EXPECT_EQ(steps(15), "query 7 ");
  EXPECT_EQ(steps(45), "query 7 query 7 archive ") << "a query that does not end must not cost the writes";
}

TEST_F(RoomKeeperTest, WalStaysWhileTheSpaceOfDeletedFilesReturns) {
  seen.holders = {{Holds::kArchive, "", 400 * kMb, false, true}};
  seen.temporary = {{7, 100 * kMb}};
  seen.shortfall = 20 * kMb;
  EXPECT_EQ(steps(2), "query 7 ");
  seen.temporary.clear();
  EXPECT_EQ(steps(45), "");
  EXPECT_EQ(steps(10), "archive ") << "space that never returns must not cost the writes";
}

TEST_F(RoomKeeperTest, SpaceThatHasReturnedDelaysNothing) {
  seen.holders = {{Holds::kArchive, "", 400 * kMb, false, true}};
  seen.temporary = {{7, 100 * kMb}};
  EXPECT_EQ(steps(1), "");
  seen.temporary.clear();
  EXPECT_EQ(steps(1), "");
  seen.shortfall = 20 * kMb;
  EXPECT_EQ(steps(2), "archive ");
}

TEST_F(RoomKeeperTest, SlowArchiveKeepsItsWal) {
  seen.holders = {{Holds::kArchive, "", 400 * kMb, false, false, seconds(10)}};
  seen.shortfall = kMb;
  EXPECT_EQ(steps(50), "");
  seen.holders[0].stands_for = minutes(1);
  EXPECT_EQ(steps(1), "archive ");
}

TEST_F(RoomKeeperTest, FurthestStandbyGoesFirstAndNeededOnesStay) {
  seen.needed = 2;
  seen.holders = {{Holds::kStandby, "a", 300 * kMb, true},
                  {Holds::kStandby, "b", 400 * kMb, true},
                  {Holds::kStandby, "c", 350 * kMb, true},
                  {Holds::kStandby, "d", 0, true},
                  {Holds::kStandby, "unasked", 0, false}};
  EXPECT_EQ(steps(5), "");
  seen.shortfall = kMb;
  EXPECT_EQ(steps(2), "b ");
  EXPECT_EQ(steps(20), "c ");
}

TEST_F(RoomKeeperTest, NothingGoesThatFreesNothing) {
  seen.holders = {
      {Holds::kApplication, "feed", 390 * kMb}, {Holds::kAbsentStandby, "a", 400 * kMb}, {Holds::kArchive, "", 300 * kMb, false, true}};
  seen.shortfall = kMb;
  EXPECT_EQ(steps(200), "");
}

TEST_F(RoomKeeperTest, CheckpointsAreRationedUnlessCommitsNeedTheStandby) {
  seen.wal = 0;
  const auto checkpoints_of_a_minute = [this] {
    std::size_t count = 0;
    for (int second = 0; second < 60; ++second) {
      reports[1].wants_checkpoint = reports[0].received += 32 * kMb;
      count += steps(10).empty() ? 0U : 1U;
    }
    return count;
  };
  EXPECT_EQ(checkpoints_of_a_minute(), 2U);
  reports[2].streams = false;
  EXPECT_EQ(checkpoints_of_a_minute(), 60U);
}

}  // namespace
}  // namespace fluxpg::supervisor

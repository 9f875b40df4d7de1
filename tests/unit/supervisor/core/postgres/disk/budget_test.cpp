#include <gtest/gtest.h>

#include "base/random.hpp"
#include "supervisor/core/postgres/disk/room.hpp"
#include "supervisor/core/view/cluster_view.hpp"
#include "tests/support/fake_signing.hpp"

namespace fluxpg::supervisor::health {
namespace {

// Its mark is 100 MB, and its reserve 157 MB.
Space with_free(std::uint64_t mb) { return {2000 * kMb, mb * kMb, whole_reserve(2000 * kMb)}; }

TEST(Budget, HoldingsGiveWayBeforeWritesDo) {
  EXPECT_FALSE(budget_of(with_free(330), {32 * kMb}, {}).wal_is_over_budget);
  const Budget early = budget_of(with_free(218), {144 * kMb}, {});
  EXPECT_TRUE(early.wal_is_over_budget && early.shortfall == 0);
  EXPECT_EQ(early.wal_limit, 128 * kMb);
  for (const Holdings& held : {Holdings{300 * kMb}, Holdings{32 * kMb, 0, 200 * kMb}}) {
    const Budget late = budget_of(with_free(60), held, {});
    EXPECT_EQ(late.shortfall, 90 * kMb);
    EXPECT_EQ(late.lacks, 0U);
    EXPECT_NE(budget_of(with_free(30), held, {}).lacks, 0U) << "it has not given way in time";
  }
  EXPECT_NE(budget_of(with_free(60), {300 * kMb, 300 * kMb}, {}).lacks, 0U) << "an application's slot is not ours to give up";
}

// Each change of the limit reloads PostgreSQL's settings.
TEST(Budget, LimitComesToRestWhileWalComesAndGoes) {
  Random random(1);
  for (int disk = 0; disk < 500; ++disk) {
    const std::uint64_t room = 100 + random.below(1700U);
    Budget budget;
    int changes = 0;
    for (int step = 0; step < 100; ++step) {
      const std::uint64_t wal = random.below(room);
      const Budget next = budget_of(with_free(room - wal), {wal * kMb}, budget);
      changes += next.wal_limit == budget.wal_limit ? 0 : 1;
      ASSERT_LE(next.wal_limit, next.wal);
      budget = next;
    }
    ASSERT_LE(changes, 1) << room;
  }
}

TEST(Budget, FullStandbyStopsWritesOnlyWithoutMargin) {
  for (const std::uint64_t free_mb : {80U, 30U}) {
    ClusterView view{fluxpg::testing::node_id(1)};
    Report standby;
    standby.lacks_mb = 1;
    standby.has_margin = has_margin(with_free(free_mb));
    view.take({}, {fluxpg::testing::node_id(1), std::optional(Report{})});
    view.take({}, {fluxpg::testing::node_id(2), std::optional(standby)});
    EXPECT_EQ(view.too_many_are_full(), free_mb == 30);
  }
}

TEST(VacuumPace, BeginsBeforeWritesAreRefused) {
  EXPECT_FALSE(vacuum_pauses(with_free(301), false, false));
  const auto pauses = vacuum_pauses(with_free(300), false, false);
  ASSERT_TRUE(pauses);
  EXPECT_EQ(pauses->manual.count(), 6250) << "80 kB for each pause are 100 MB in 8 s";
  EXPECT_EQ(pauses->automatic, pauses->manual);
}

TEST(VacuumPace, HoldsWhileOtherDisksAreFull) { EXPECT_TRUE(vacuum_pauses(with_free(1500), true, false)); }

TEST(VacuumPace, EndsOnlyWithMoreRoomThanItBeganWith) {
  EXPECT_TRUE(vacuum_pauses(with_free(316), false, true)) << "one file of WAL comes and goes";
  EXPECT_FALSE(vacuum_pauses(with_free(326), false, true));
}

TEST(VacuumPace, LeavesADiskOfUnknownSizeAlone) { EXPECT_FALSE(vacuum_pauses({}, true, true)); }

// With a pause that PostgreSQL refuses, it would not start.
TEST(VacuumPace, IsValidAndNeverSpeedsUpAutovacuum) {
  for (std::uint64_t size = kMb; size < kMb * kMb * 1024; size *= 2) {
    const auto pauses = vacuum_pauses({.size = size}, true, false);
    ASSERT_TRUE(pauses) << size;
    EXPECT_GT(pauses->manual.count(), 0) << size;
    EXPECT_LE(pauses->manual, milliseconds(100)) << size;
    EXPECT_GE(pauses->automatic, milliseconds(2)) << size;
    EXPECT_LE(pauses->automatic, milliseconds(100)) << size;
  }
}

TEST(RoomForDumps, LeavesTheDiskRoomyAndWalWithinItsBudget) {
  for (const std::uint64_t gigabytes : {5U, 20U, 200U, 800U}) {
    for (const std::uint64_t share_of_wal : {100U, 5U}) {
      const std::uint64_t size = gigabytes * 1000 * kMb;
      const std::uint64_t wal = size / share_of_wal;
      Space space{size, size * 2 / 3 - wal, whole_reserve(size)};
      const std::uint64_t spare = spare_for_dumps(space, 0, wal);
      EXPECT_GT(spare, size / 10);
      space.free -= spare - 1;
      EXPECT_TRUE(is_roomy(space)) << gigabytes;
      EXPECT_FALSE(is_low(space)) << gigabytes;
      EXPECT_FALSE(budget_of(space, {.wal = wal}, {}).wal_is_over_budget) << gigabytes;
    }
  }
}

}  // namespace
}  // namespace fluxpg::supervisor::health

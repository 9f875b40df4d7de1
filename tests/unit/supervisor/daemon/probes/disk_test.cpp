#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>

#include "supervisor/core/postgres/disk/room.hpp"
#include "supervisor/daemon/probes/server/host_checks.hpp"
#include "supervisor/daemon/probes/server/progress.hpp"

namespace fluxpg::daemon {
namespace {

using namespace supervisor::health;

// Its mark and its reserve are 96 MB each.
Space gigabyte(std::uint64_t free_mb, std::uint64_t reserve_mb = 96) { return {1024 * kMb, free_mb * kMb, reserve_mb * kMb}; }

TEST(Room, WritesReturnAboveTheMarkAtWhichTheyStop) {
  EXPECT_EQ(lacking(gigabyte(96), false), 0U);
  EXPECT_EQ(lacking(gigabyte(95), false), 25 * kMb);
  EXPECT_EQ(lacking(gigabyte(119), true), kMb);
  EXPECT_EQ(lacking(gigabyte(120), true), 0U);
  EXPECT_EQ(lacking(gigabyte(120, 0), true), 96 * kMb);
  EXPECT_EQ(lacking({}, true), 0U);
}

TEST(Room, LastReservesGoOnlyToProgramsThatAreDown) {
  EXPECT_EQ(wanted_reserve(gigabyte(0), true), 48 * kMb);
  EXPECT_EQ(wanted_reserve(gigabyte(0, 48), true), 48 * kMb);
  EXPECT_EQ(wanted_reserve(gigabyte(0, 48), false), 0U);
  EXPECT_EQ(wanted_reserve(gigabyte(500, 0), false), 0U);
  EXPECT_EQ(wanted_reserve(gigabyte(500, 0), true), 96 * kMb);
  EXPECT_EQ(wanted_etcd_reserve(gigabyte(0, 32), true), 32 * kMb);
  EXPECT_EQ(wanted_etcd_reserve(gigabyte(0, 32), false), 0U);
}

TEST(Room, ReserveComesToRestOnEveryDisk) {
  for (std::uint64_t size = 256 * kMb; size < kMb * kMb; size *= 2) {
    for (std::uint64_t free = 0; free < std::min(size, 2000 * kMb); free += kMb) {
      for (const std::uint64_t held : {std::uint64_t{0}, whole_reserve(size) / 2, whole_reserve(size)}) {
        const std::uint64_t wanted = wanted_reserve({size, free, held}, true);
        ASSERT_LE(wanted, free + held);
        ASSERT_EQ(wanted_reserve({size, free + held - wanted, wanted}, true), wanted) << size << " " << free << " " << held;
      }
    }
  }
}

TEST(Room, WritersAreEndedOnlyWhileTheDiskStillFills) {
  Overdraft overdraft;
  EXPECT_FALSE(overdraft.take(gigabyte(500), false));
  EXPECT_FALSE(overdraft.take(gigabyte(92), true));
  EXPECT_FALSE(overdraft.take(gigabyte(75), true));
  EXPECT_TRUE(overdraft.take(gigabyte(65), true));
  EXPECT_FALSE(overdraft.take(gigabyte(65), true));
  EXPECT_TRUE(overdraft.take(gigabyte(63), true));
}

TEST(Progress, FilesTellACloneFromARestore) {
  const std::filesystem::path data = testing::TempDir() + "progress-" + std::to_string(::getpid());
  const auto put = [&data](const char* name, const std::string& content) {
    std::filesystem::create_directories((data / name).parent_path());
    std::ofstream(data / name) << content;
  };
  EXPECT_EQ(progress_in(data).work, "");
  put("backup_label", "");
  put("base/1/2", std::string(8192, 'x'));
  EXPECT_EQ(progress_in(data).work, "clones the database");
  EXPECT_EQ(progress_in(data).done_bytes, 8192U);
  put("global/pg_control", "");
  EXPECT_EQ(progress_in(data).work, "");
  put(".new/backup.manifest", "pg_data/base/1/2={\"repo-size\":7,\"size\":100}\npg_data/base/1/3={\"size\":20}\n");
  EXPECT_EQ(progress_in(data).total_bytes, 120U);
  std::filesystem::remove_all(data);
}

}  // namespace
}  // namespace fluxpg::daemon

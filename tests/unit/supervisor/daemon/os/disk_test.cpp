#include "supervisor/daemon/os/disk.hpp"

#include <gtest/gtest.h>

#include "supervisor/daemon/performers/etcd/etcd_process.hpp"
#include "tests/unit/supervisor/daemon/os/scratch.hpp"

namespace fluxpg::daemon {
namespace {

TEST(Disk, IncompleteEtcdDirectoryIsNoData) {
  const test::Scratch scratch;
  EXPECT_FALSE(has_etcd_data(scratch / "none").value());
  std::filesystem::create_directories(scratch / "d/member/wal");
  scratch.write("d/member/wal/0.tmp", "x");
  EXPECT_FALSE(has_etcd_data(scratch / "d").value());
  scratch.write("d/member/wal/0000.wal", "x");
  EXPECT_TRUE(has_etcd_data(scratch / "d").value());
}

TEST(Disk, UnreadableDirectoryIsNotEmpty) {
  const test::Scratch scratch;
  scratch.write("file", "x");
  const auto etcd = has_etcd_data(scratch / "file");
  ASSERT_FALSE(etcd);
  EXPECT_NE(etcd.error().find("cannot be read"), std::string::npos);
  EXPECT_FALSE(has_postgres_data(scratch / "file"));
  EXPECT_FALSE(has_postgres_data(scratch / "none").value());
}

TEST(Disk, IncompleteDatabaseIsNoData) {
  const test::Scratch scratch;
  const std::uint64_t id = 7384001122334455667;
  std::filesystem::create_directories(scratch / "pg/.new");
  std::filesystem::create_directories(scratch / "pg/global");
  scratch.write("pg/PG_VERSION", "17\n");
  scratch.write("pg/global/pg_control", std::string(reinterpret_cast<const char*>(&id), sizeof(id)));
  EXPECT_FALSE(has_postgres_data(scratch / "pg").value());
  EXPECT_EQ(postgres_system_id(scratch / "pg"), "");
  std::filesystem::remove(scratch / "pg/.new");
  EXPECT_TRUE(has_postgres_data(scratch / "pg").value());
  EXPECT_EQ(postgres_system_id(scratch / "pg"), "7384001122334455667");
}

TEST(Disk, OldDirectoriesAreCounted) {
  const test::Scratch scratch;
  EXPECT_EQ(set_aside(scratch / "data").directories, 0U);
  std::filesystem::create_directories(scratch / "data/member");
  std::filesystem::create_directories(scratch / "data.set-aside-20260101T000000Z-a/member");
  std::filesystem::create_directories(scratch / "data.set-aside-20260102T000000Z-b");
  scratch.write("data.set-aside-20260101T000000Z-a/member/db", "12345");
  EXPECT_EQ(set_aside(scratch / "data").directories, 2U);
  EXPECT_EQ(set_aside(scratch / "data").bytes, 5U);
}

}  // namespace
}  // namespace fluxpg::daemon

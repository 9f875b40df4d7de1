#include "supervisor/daemon/config/render/postgresql.hpp"

#include <gtest/gtest.h>

namespace fluxpg::render {
namespace {

bool has(const std::string& text, const std::string& line) { return text.find("\n" + line + "\n") != std::string::npos; }

TEST(PostgresqlConf, DependsOnMemoryAndVolume) {
  const std::string text = postgresql_conf({std::uint64_t{1} << 30, std::uint64_t{10} << 30, "/data"});
  EXPECT_TRUE(has(text, "include_if_exists = '/data/postgresql.base.conf'")) << text;
  EXPECT_TRUE(has(text, "dynamic_shared_memory_type = 'sysv'")) << text;
  EXPECT_TRUE(has(text, "wal_sender_timeout = '10s'")) << text;
  EXPECT_TRUE(has(text, "shared_buffers = '256MB'")) << text;
  EXPECT_TRUE(has(text, "work_mem = '4MB'")) << text;
  EXPECT_TRUE(has(text, "max_slot_wal_keep_size = '2048MB'")) << text;
}

TEST(PostgresqlConf, WalFitsIntoASmallVolume) {
  const std::string text = postgresql_conf({0, std::uint64_t{1000} << 20, "/data"});
  EXPECT_TRUE(has(text, "max_slot_wal_keep_size = '200MB'")) << text;
  EXPECT_TRUE(has(text, "max_wal_size = '100MB'")) << text;
}

TEST(PostgresqlConf, UnknownValuesAreOmitted) {
  const std::string text = postgresql_conf({0, 0, "/data"});
  EXPECT_EQ(text.find("shared_buffers"), std::string::npos);
  EXPECT_EQ(text.find("max_slot_wal_keep_size"), std::string::npos);
}

}  // namespace
}  // namespace fluxpg::render

#include <gtest/gtest.h>

#include "supervisor/daemon/probes/server/own_server.hpp"

namespace fluxpg::daemon {
namespace {

using namespace supervisor::health;

TEST(Sample, EachFormOfStandbyNamesGivesItsNumber) {
  const std::map<std::string, std::size_t> forms{
      {"", 0},         {"*", 1}, {"\"node-7\"", 1}, {"a2,b3", 1}, {"ANY 2 (\"node-1\",b)", 2}, {"3(a,b,c)", 3}, {"first 12 (*)", 12},
      {"\"a 5 (\"", 1}};
  for (const auto& [names, needed] : forms) EXPECT_EQ(standbys_needed(names), needed) << names;
}

TEST(Sample, RowOfPrimaryIsRead) {
  const auto sample = sample_from(
      {{"0000001A",        "90", "90", "",  "f",  "f",   "t", "", "", "ANY 1 (a)", "10", "2", "-1", "1", "300", "7", "noon", "0",
        "41 17.5 42 18.5", "t",  "80", "t", "10", "300", "95"}});
  ASSERT_TRUE(sample);
  EXPECT_EQ(sample->timeline, 26U);
  EXPECT_EQ(sample->late_standbys, 1U);
  EXPECT_TRUE(sample->crowded);
  EXPECT_TRUE(sample->replay_is_held);
  EXPECT_EQ(sample->computing, 80U);
  EXPECT_EQ(sample->sessions, 95U);
  EXPECT_TRUE(sample->replay_awaits_wal);
  EXPECT_EQ(sample->max_replication_slots, 10U);
  EXPECT_EQ(sample->clone_bytes, 0U);
  EXPECT_EQ(sample->replies.at(42), "18.5");
  EXPECT_FALSE(sample_from({}));
}

}  // namespace
}  // namespace fluxpg::daemon

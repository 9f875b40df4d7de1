#include <gtest/gtest.h>

#include "supervisor/daemon/os/cgroup.hpp"
#include "supervisor/daemon/probes/database/settings_watch.hpp"
#include "tests/unit/supervisor/daemon/os/scratch.hpp"

namespace fluxpg::daemon {
namespace {

TEST(PostgresSettingsText, CommasOrLinesSeparate) {
  const PostgresSettings expected{{"work_mem", "8MB"}, {"search_path", "a, b"}, {"auto_explain.log_min_duration", "3s"}};
  EXPECT_EQ(postgres_settings("Work_Mem = 8MB, search_path='a, b',auto_explain.log_min_duration=3s"), expected);
  const test::Scratch scratch;
  const std::string file =
      scratch.write("settings", "# ours\nwork_mem = 8MB\n\nsearch_path = 'a, b'\nauto_explain.log_min_duration = '3s'\n");
  EXPECT_EQ(postgres_settings(file), expected);
  EXPECT_EQ(postgres_settings(""), PostgresSettings{});
}

TEST(PostgresSettingsText, ErrorNamesEntry) {
  EXPECT_EQ(postgres_settings("work_mem").error(),
            "\"work_mem\" is not valid: write NAME=VALUE, with single quotes around a value that has a comma");
  EXPECT_EQ(postgres_settings("a=1, port=1").error(), "port is not allowed, because fluxpg sets it itself");
  EXPECT_FALSE(postgres_settings("a'b=1"));
  EXPECT_FALSE(postgres_settings("/does/not/exist"));
}

TEST(MemoryLimit, ControlGroupLimits) {
  const test::Scratch scratch;
  const std::uint64_t machine = memory_limit(scratch / "none");
  EXPECT_GT(machine, 0U);
  scratch.write("memory.max", "max\n");
  EXPECT_EQ(memory_limit(scratch / ""), machine);
  scratch.write("memory.max", "104857600\n");
  EXPECT_EQ(memory_limit(scratch / ""), 104857600U);
  std::filesystem::create_directory(scratch / "memory");
  scratch.write("memory/memory.limit_in_bytes", "52428800\n");
  EXPECT_EQ(memory_limit(scratch / ""), 52428800U);
}

TEST(ProcessorQuota, IsReadInEachVersion) {
  const test::Scratch scratch;
  std::filesystem::create_directory(scratch / "cpu");
  scratch.write("cpu/cpu.cfs_period_us", "100000\n");
  scratch.write("cpu/cpu.cfs_quota_us", "-1\n");
  scratch.write("cpu.max", "max 100000\n");
  EXPECT_EQ(processor_quota(scratch / ""), 0);
  scratch.write("cpu/cpu.cfs_quota_us", "25000\n");
  EXPECT_EQ(processor_quota(scratch / ""), 0.25);
  scratch.write("cpu.max", "50000 100000\n");
  EXPECT_EQ(processor_quota(scratch / ""), 0.5);
}

}  // namespace
}  // namespace fluxpg::daemon

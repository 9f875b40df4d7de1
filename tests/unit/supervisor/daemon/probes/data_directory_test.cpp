#include "supervisor/daemon/probes/diagnosis/data_directory.hpp"

#include <gtest/gtest.h>

#include "supervisor/daemon/os/contents/contents.hpp"
#include "supervisor/daemon/os/disk.hpp"
#include "tests/unit/supervisor/daemon/os/children.hpp"
#include "tests/unit/supervisor/daemon/os/scratch.hpp"

namespace fluxpg::daemon {
namespace {

void make_files(const fluxpg::test::Scratch& scratch, const std::string& names) {
  std::istringstream words(names);
  for (std::string name; words >> name;) {
    std::filesystem::create_directories(std::filesystem::path(scratch / name).parent_path());
    scratch.write(name, "");
  }
}

TEST(Contents, FollowFromTheFiles) {
  const std::string whole = "PG_VERSION global/pg_control base/1/1259 pg_wal/segment ";
  const std::string switching = "pgsql_tmp.set-aside/pgsql_tmp.upgrade/work/switching ";
  const std::vector<std::pair<std::string, Contents>> rows = {
      {"", Contents::kNothing},
      {"lost+found/1 pgsql_tmp.set-aside/old/PG_VERSION patroni.dynamic.json", Contents::kNothing},
      {"base/photo global/photo", Contents::kNothing},
      {".new/PG_VERSION", Contents::kUnfinished},
      {whole + ".new/file", Contents::kUnfinished},
      {switching, Contents::kSwitching},
      {switching + whole, Contents::kSwitching},
      {switching + "base/1/1259 .new/file", Contents::kSwitching},
      {"PG_VERSION", Contents::kPartial},
      {"PG_VERSION global", Contents::kPartial},
      {"base/1/1259", Contents::kPartial},
      {"pg_wal/segment", Contents::kPartial},
      {"global/pg_filenode.map", Contents::kPartial},
      {"backup_label", Contents::kPartial},
      {whole + "backup_label backup_manifest.tmp", Contents::kPartial},
      {"global/pg_control", Contents::kDamaged},
      {whole, Contents::kComplete},
      {whole + "backup_label", Contents::kComplete},
      {whole + "backup_manifest.tmp", Contents::kComplete},
      {whole + "pgsql_tmp.set-aside/pgsql_tmp.upgrade/work/ready", Contents::kComplete},
  };
  for (const auto& [files, expected] : rows) {
    const fluxpg::test::Scratch scratch;
    make_files(scratch, files);
    EXPECT_EQ(contents_of(scratch / ""), expected) << files;
    const bool is_of_no_value = expected == Contents::kNothing || expected == Contents::kUnfinished;
    EXPECT_EQ(has_postgres_data(scratch / ""), !is_of_no_value) << files;
    EXPECT_EQ(lacks_parts(scratch / ""), expected == Contents::kPartial || expected == Contents::kDamaged) << files;
  }
}

// A link to itself cannot be read even by root.
TEST(Contents, UnreadableIsNeverAbsent) {
  const fluxpg::test::Scratch scratch;
  EXPECT_EQ(contents_of(scratch / "missing"), Contents::kNothing);
  EXPECT_FALSE(contents_of(scratch.write("file", "")));
  std::filesystem::create_symlink("missing", scratch / "link");
  EXPECT_FALSE(contents_of(scratch / "link"));
  for (const std::string folder : {"global", "pgsql_tmp.set-aside"}) {
    const fluxpg::test::Scratch data;
    data.write("PG_VERSION", "17\n");
    std::filesystem::create_symlink(folder, data / folder);
    EXPECT_TRUE(contents_of(data / "").error_or("").contains("cannot be read")) << folder;
  }
}

// The program is a script here. tests/containers/upgrade/test_control_file.py shows that each real one says these words.
struct DataDirectoryTest : testing::Test, fluxpg::test::Children {
  DataDirectoryTest() {
    settings.postgres_data_dir = scratch / "data";
    settings.postgres_bin_dir = scratch / "";
    settings.postgres_major = 17;
    settings.status_socket = scratch / "socket";
    make_files(scratch, "data/PG_VERSION data/global/pg_control");
    scratch.write("data/PG_VERSION", "17\n");
    scratch.write("data/global/pg_control", "12345678");
  }
  void pg_controldata_does(const std::string& commands) {
    std::filesystem::permissions(scratch.write("pg_controldata", "#!/bin/sh\n" + commands + "\n"), std::filesystem::perms::owner_all);
  }
  std::optional<Cause> cause() {
    check.inspect();
    EXPECT_TRUE(until_idle());
    const auto symptom = check.inspect().symptom;
    EXPECT_TRUE(until_idle());
    return symptom.transform([](const Symptom& found) { return found.cause; });
  }

  static constexpr const char* kWrongChecksum = "echo 'pg_controldata: warning: calculated CRC checksum does not match value stored'";
  fluxpg::test::Scratch scratch;
  DataDirectoryCheck check{context};
};

TEST_F(DataDirectoryTest, VerdictLastsAsLongAsTheContent) {
  pg_controldata_does(kWrongChecksum);
  EXPECT_EQ(cause(), Cause::kDamage);
  EXPECT_EQ(check.inspect().system_id, "");
  pg_controldata_does("true");
  EXPECT_EQ(cause(), Cause::kDamage);
  scratch.write("data/global/pg_control", "87654321");
  EXPECT_FALSE(check.inspect().symptom);
  EXPECT_EQ(cause(), std::nullopt);
  EXPECT_NE(check.inspect().system_id, "");
}

TEST_F(DataDirectoryTest, FailureOfTheProgramIsNoDamage) {
  EXPECT_EQ(cause(), std::nullopt) << "it is missing";
  pg_controldata_does("kill -KILL $$");
  EXPECT_EQ(cause(), std::nullopt);
  pg_controldata_does(R"(echo "error: could not read file \"$1/global/pg_control\": read 8 of 296"; exit 1)");
  EXPECT_EQ(cause(), Cause::kDamage);
}

TEST_F(DataDirectoryTest, VersionIsChecked) {
  pg_controldata_does("true");
  scratch.write("data/PG_VERSION", "noise");
  EXPECT_EQ(cause(), Cause::kDamage);
  std::filesystem::remove(scratch / "data/PG_VERSION");
  EXPECT_EQ(cause(), Cause::kDamage);
}

TEST_F(DataDirectoryTest, CloneIsNoDamage) {
  pg_controldata_does(kWrongChecksum);
  make_files(scratch, "data/.new/file");
  EXPECT_EQ(cause(), std::nullopt);
  EXPECT_FALSE(check.inspect().has_database);
}

TEST_F(DataDirectoryTest, OtherVersionIsNoDamage) {
  pg_controldata_does(kWrongChecksum);
  for (const char* version : {"99\n", "9.6\n"}) {
    scratch.write("data/PG_VERSION", version);
    EXPECT_EQ(cause(), Cause::kFormat) << version;
  }
}

}  // namespace
}  // namespace fluxpg::daemon

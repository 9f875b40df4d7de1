// Checks that data is on the disk before anything depends on it.
//
// This program counts its own fsync and rename calls.
#include <fcntl.h>
#include <gtest/gtest.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <array>
#include <filesystem>

#include "supervisor/daemon/os/files.hpp"
#include "supervisor/daemon/os/state_file.hpp"
#include "tests/unit/supervisor/daemon/os/scratch.hpp"

namespace {

std::vector<std::string>& calls() {
  static std::vector<std::string> all;
  return all;
}

std::string last_part(const std::string& path) { return std::filesystem::path(path).filename().string(); }

}  // namespace

// These replace the functions of the C library in this program.
extern "C" int fsync(int fd) {
  std::array<char, 4096> path{};
  const std::string link = "/proc/self/fd/" + std::to_string(fd);
  if (::readlink(link.c_str(), path.data(), path.size() - 1) > 0) calls().push_back("fsync " + last_part(path.data()));
  return static_cast<int>(::syscall(SYS_fsync, fd));
}

extern "C" int rename(const char* from, const char* to) noexcept {
  calls().push_back("rename " + last_part(from) + " to " + last_part(to));
  return static_cast<int>(::syscall(SYS_renameat, AT_FDCWD, from, AT_FDCWD, to));
}

namespace fluxpg::daemon {
namespace {

using Calls = std::vector<std::string>;

struct Durability : ::testing::Test {
  Durability() { calls().clear(); }
  const test::Scratch scratch;
  const std::string directory = last_part(std::filesystem::path(scratch / "x").parent_path());
};

// In the other order, a crash could leave an empty file with the right name.
TEST_F(Durability, FileIsSyncedBeforeRename) {
  ASSERT_TRUE(write_atomically(scratch / "a", "new", 0600));
  EXPECT_EQ(calls(), (Calls{"fsync a.new", "rename a.new to a", "fsync " + directory}));
}

TEST_F(Durability, SavedStateIsSynced) {
  ASSERT_TRUE(save_state(scratch / "state.json", supervisor::NodeState{}));
  EXPECT_EQ(calls(), (Calls{"fsync state.json.new", "rename state.json.new to state.json", "fsync " + directory}));
}

TEST_F(Durability, RenamedDirectoryIsSynced) {
  ASSERT_TRUE(make_directories(scratch / "member", 0700));
  ASSERT_TRUE(rename_durably(scratch / "member", scratch / "member.aside"));
  EXPECT_EQ(calls(), (Calls{"rename member to member.aside", "fsync " + directory}));
}

}  // namespace
}  // namespace fluxpg::daemon

#include "supervisor/daemon/performers/postgres/wal_receiver.hpp"

#include <gtest/gtest.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include "tests/unit/supervisor/daemon/os/scratch.hpp"

namespace fluxpg::daemon {
namespace {

// Written by Patroni 4.0.7.
std::string conf(const std::string& host) {
  return "include 'postgresql.base.conf'\n\nwal_level = 'replica'\n\n# recovery.conf\nprimary_conninfo = 'dbname=postgres user=replicator "
         "passfile=/var/lib/postgresql/.pgpass_patroni host=" +
         host + " port=5432 sslmode=prefer'\nprimary_slot_name = 'a'\n";
}

TEST(WalReceiverTest, FindsPrimaryOfStandby) {
  EXPECT_TRUE(follows(conf("node-198-18-0-1"), "node-198-18-0-1"));
  EXPECT_FALSE(follows(conf("node-198-18-0-11"), "node-198-18-0-1"));
  EXPECT_FALSE(follows(conf("198.18.0.1"), "node-198-18-0-1"));
  EXPECT_FALSE(follows("# primary_conninfo = 'host=a '\n", "a"));
  EXPECT_TRUE(follows("\nprimary_conninfo = 'host=a'", "a"));
  EXPECT_FALSE(follows("", "a"));
  EXPECT_FALSE(follows(conf("a hostaddr=198.18.0.1"), "a"));
}

// A data directory and a /proc of the test's own. The WAL receiver in it is a child of the test.
struct FenceTest : ::testing::Test {
  void SetUp() override {
    child = ::fork();
    ASSERT_GE(child, 0);
    if (child == 0) ::_exit(static_cast<int>(::sleep(100)));
    receiver = "proc/" + std::to_string(child);
    for (const std::string name : {"data", "proc/self", "proc/9000000", receiver.c_str()})
      std::filesystem::create_directories(files / name);
    settings.postgres_data_dir = files / "data";
    files.write("data/postgresql.conf", conf("n3"));
    files.write("data/postmaster.pid", "9000000\n");
    files.write("proc/9000000/stat", "9000000 (postgres) S 1 1");
    files.write(receiver + "/stat", std::to_string(child) + " (postgres) S 9000000 1");
    files.write(receiver + "/cmdline", "postgres: app: walreceiver streaming 0/3000060");
  }
  void TearDown() override {
    if (child > 0 && ::kill(child, SIGKILL) == 0) ::waitpid(child, nullptr, 0);
  }
  // The error of the one answer.
  std::string outcome() {
    now.boot += seconds(3);
    timers.run(now.boot);
    EXPECT_EQ(fed.size(), 1U);
    return std::get<supervisor::WalReceiverEnded>(std::exchange(fed, {}).at(0)).error;
  }
  void expect_error(const std::string& part) {
    fence.end("n3");
    const std::string error = outcome();
    EXPECT_NE(error.find(part), std::string::npos) << part << " is not in: " << error;
  }

  test::Scratch files;
  pid_t child = 0;
  std::string receiver;
  Settings settings;
  Log log{"error", "", {}};
  http::Client http;
  Timers timers;
  Now now;
  std::vector<supervisor::Input> fed;
  Context context{
      settings, log, http, timers, [this] { return now; }, [this](supervisor::Input input) { fed.push_back(std::move(input)); }};
  WalReceiver fence{context, files / "proc"};
};

TEST_F(FenceTest, IsConfirmedOnceReceiverHasEnded) {
  fence.end("n3");
  ASSERT_TRUE(fed.empty());
  int status = 0;
  ::waitpid(std::exchange(child, 0), &status, 0);
  EXPECT_EQ(WTERMSIG(status), SIGTERM);
  std::filesystem::remove_all(files / receiver);
  EXPECT_EQ(outcome(), "");
}

TEST_F(FenceTest, IsConfirmedWithoutReceiver) {
  files.write(receiver + "/cmdline", "postgres: app: checkpointer");
  fence.end("n3");
  EXPECT_EQ(outcome(), "");
}

TEST_F(FenceTest, ReceiverThatStaysIsError) { expect_error("has not ended"); }

TEST_F(FenceTest, UnreadableFileIsError) {
  for (const std::string& name : std::vector<std::string>{"data/postmaster.pid", "data/postgresql.conf", "proc", "proc/9000000/stat",
                                                          receiver + "/stat", receiver + "/cmdline"}) {
    std::filesystem::rename(files / name, files / "aside");
    std::filesystem::create_directory(files / name);  // not even root can read that as a file
    expect_error(name);
    std::filesystem::remove(files / name);
    std::filesystem::rename(files / "aside", files / name);
  }
}

TEST_F(FenceTest, UnknownPostmasterIsError) {
  for (const char* stat : {"9000000 (postgres) Z 1 1", "9000000 (etcd) S 1 1"}) {
    files.write("proc/9000000/stat", stat);
    expect_error("names no running PostgreSQL");
  }
  for (const char* content : {"", "x", "-1\n", "9000001\n"}) {
    files.write("data/postmaster.pid", content);
    expect_error("names no running PostgreSQL");
  }
  std::filesystem::remove(files / "data/postmaster.pid");
  expect_error("postmaster.pid cannot be read");
}

TEST_F(FenceTest, ReceiverOutOfSightHasNotEnded) {
  fence.end("n3");
  std::filesystem::remove_all(files / "proc");
  EXPECT_NE(outcome(), "");
}

}  // namespace
}  // namespace fluxpg::daemon

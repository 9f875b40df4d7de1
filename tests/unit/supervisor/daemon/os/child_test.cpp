#include "supervisor/daemon/os/child.hpp"

#include <gtest/gtest.h>
#include <signal.h>

#include "tests/unit/supervisor/daemon/os/children.hpp"
#include "tests/unit/supervisor/daemon/os/scratch.hpp"

namespace fluxpg::daemon {
namespace {

struct ChildTest : testing::Test, fluxpg::test::Children {
  void start(std::vector<std::string> command) {
    run_child(context, {std::move(command), minutes(10), {}, scratch / "output"}, [this](const Done& done) { results.push_back(done); });
  }
  // The child has printed a process id.
  pid_t printed_id() {
    EXPECT_TRUE(until([this] { return scratch.read("output").ends_with('\n'); }));
    return std::stoi(scratch.read("output"));
  }
  void pass_deadline() {
    now.boot += minutes(10);
    timers.run(now.boot);
  }

  fluxpg::test::Scratch scratch;
  std::vector<Done> results;
};

TEST_F(ChildTest, TellsHowItHasEnded) {
  start({"true"});
  ASSERT_TRUE(until_idle());
  start({"sh", "-c", "exit 3"});
  ASSERT_TRUE(until_idle());
  start({"/nowhere"});
  ASSERT_TRUE(until_idle());
  EXPECT_EQ(results, (std::vector<Done>{{},
                                        unexpected("`sh -c exit 3` ended with exit code 3."),
                                        unexpected("`/nowhere` cannot be started: No such file or directory.")}));
}

TEST_F(ChildTest, AnswersWithoutAFile) {
  std::string said;
  ask_child(context, {{"sh", "-c", "echo out; echo error >&2; exit 1"}, minutes(10)}, [&](const Done& done, const std::string& output) {
    results.push_back(done);
    said = output;
  });
  ASSERT_TRUE(until_idle());
  EXPECT_FALSE(results.at(0));
  EXPECT_EQ(said, "out\nerror\n");
}

TEST_F(ChildTest, IsKilledAtItsDeadline) {
  start({"sh", "-c", "echo $$; exec sleep 600"});
  const pid_t child = printed_id();
  pass_deadline();
  ASSERT_TRUE(until_idle());
  ASSERT_EQ(results.size(), 1U);
  EXPECT_TRUE(results.front().error().ends_with("was not done in time."));
  EXPECT_NE(::kill(child, 0), 0);
}

// A process that waits for a frozen file system outlives SIGKILL. So does this one, because it has left its group.
TEST_F(ChildTest, ThatOutlivesItsKillHoldsNothingUp) {
  start({"perl", "-e", "setpgrp(0, getpgrp(getppid())); $| = 1; print qq($$\\n); sleep 20"});
  const pid_t child = printed_id();
  pass_deadline();
  ASSERT_EQ(results.size(), 1U);
  EXPECT_FALSE(results.front());
  ASSERT_EQ(::kill(child, SIGKILL), 0) << "the daemon has waited for its end";
  ASSERT_TRUE(until_idle());
  EXPECT_NE(::kill(child, 0), 0) << "it has stayed as a zombie";
  EXPECT_EQ(results.size(), 1U);
}

}  // namespace
}  // namespace fluxpg::daemon

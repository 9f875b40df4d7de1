// Runs the real fluxpgctl in a shell, against a socket that the test serves.
#include <gtest/gtest.h>
#include <poll.h>
#include <sys/wait.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <chrono>
#include <cstdio>
#include <functional>
#include <thread>

#include "supervisor/cli/all_nodes.hpp"
#include "supervisor/cli/global_options.hpp"
#include "supervisor/daemon/output/status/status_answers.hpp"
#include "supervisor/daemon/output/status/status_socket.hpp"
#include "tests/support/paths.hpp"
#include "tests/unit/supervisor/daemon/os/scratch.hpp"

namespace fluxpg {
namespace {

using daemon::StatusReply;
using daemon::StatusRequest;

struct Ran {
  int exit = -1;
  std::string output;  // both streams
};

Ran run(const std::string& arguments, const std::string& variables = "") {
  Ran ran;
  std::FILE* pipe = ::popen((variables + " '" + built_program("fluxpgctl") + "' " + arguments + " 2>&1").c_str(), "r");
  if (pipe == nullptr) return ran;
  std::array<char, 4096> buffer;
  for (std::size_t n = 0; (n = std::fread(buffer.data(), 1, buffer.size(), pipe)) > 0;) ran.output.append(buffer.data(), n);
  ran.exit = WEXITSTATUS(::pclose(pipe));
  return ran;
}

class Ctl : public testing::Test {
 protected:
  Ctl() {
    auto opened = daemon::StatusSocket::open(path_, [this](const StatusRequest& request) {
      asked_ = request;
      return answers_ ? answers_(request) : reply_;
    });
    if (!opened) return;
    socket_ = std::move(*opened);
    server_ = std::thread([this] {
      while (!stop_) {
        std::vector<pollfd> waits = socket_->waits();
        ::poll(waits.data(), waits.size(), 5);
        socket_->drive(TimePoint{});
      }
    });
  }
  ~Ctl() override {
    stop_ = true;
    if (server_.joinable()) server_.join();
  }
  std::string at() const { return "--socket " + path_ + " "; }

  test::Scratch scratch_;
  std::string path_ = scratch_ / "status.sock";
  std::unique_ptr<daemon::StatusSocket> socket_;
  StatusReply reply_{0, "fine\n"};
  std::function<StatusReply(const StatusRequest&)> answers_;
  StatusRequest asked_;
  std::atomic<bool> stop_ = false;
  std::thread server_;
};

TEST_F(Ctl, PrintsAnswerAndReturnsExitCode) {
  reply_ = {1, "degraded: node 3 is dead\n"};
  const Ran ran = run(at() + "status");
  EXPECT_EQ(ran.output, "degraded: node 3 is dead\n");
  EXPECT_EQ(ran.exit, 1);
  EXPECT_EQ(asked_, (StatusRequest{"status", {}, false}));
}

TEST_F(Ctl, RoundTripsAreNotListedFromAfar) {
  const Ran ran = run("--app shop round-trips");
  EXPECT_EQ(ran.exit, 64);
  EXPECT_NE(ran.output.find("in that node's container"), std::string::npos);
}

TEST_F(Ctl, VerbOfOneNodeRefusesAnotherTargetWhereverItStands) {
  for (const std::string verb :
       {"backup now", "backup extract --at latest", "import cancel", "upgrade check", "upgrade extract", "psql -c x", "top", "logs"}) {
    for (const std::string option : {"--app other", "--app=other", "--connect 127.0.0.1:1", "--gossip-port 1", "--socket x"}) {
      const std::string within = std::string(verb + " ").insert((verb + " ").find(' '), " " + option);
      for (const std::string& line : {option + " " + verb, verb + " " + option, within}) {
        const Ran ran = run(line);
        EXPECT_EQ(ran.exit, 64) << line;
        EXPECT_NE(ran.output.find("does not take " + option.substr(0, option.find_first_of(" ="))), std::string::npos) << line;
        EXPECT_EQ(std::ranges::count(ran.output, '\n'), 1) << ran.output;
      }
    }
  }
}

TEST_F(Ctl, OptionWithoutEffectIsRefused) {
  const std::map<std::string, std::string> refusals{
      {"--json backup list", "`fluxpgctl backup` does not take --json.\n"},
      {"backup list --all", "`fluxpgctl backup` does not take --all.\n"},
      {"--json evictions pause", "`fluxpgctl evictions` does not take --json.\n"},
      {"--connect 127.0.0.1:1 reader-key", "`fluxpgctl reader-key` does not take --connect.\n"},
      {"--connect 127.0.0.1:1 init --flux", "`fluxpgctl init` does not take --connect.\n"},
      {"--app '' restart", "--app needs a value that is not empty.\n"},
      {"switchover --connect ''", "--connect needs a value that is not empty.\n"},
      {"--gossip-port 1 restart", "--gossip-port needs --app or --connect.\n"},
      {"--socket x --connect 127.0.0.1:1 status", "--socket names a daemon on this machine, so it does not go with --app or --connect.\n"},
      {"--app other restart", "NODES lists the nodes of shop, so name a node of other with --connect.\n"}};
  for (const auto& [line, sentence] : refusals) {
    const Ran ran = run(line, "APP_NAME=shop NODES=198.18.0.11 STATUS_SOCKET=" + path_);
    EXPECT_EQ(ran.exit, 64) << line;
    EXPECT_EQ(ran.output, sentence);
  }
  EXPECT_EQ(asked_, StatusRequest{});
}

TEST(CtlAlone, VerbThatDeclaresNothingHonoursNoOption) {
  EXPECT_EQ(cli::refusal_of({"new", {}}), "");
  EXPECT_NE(cli::refusal_of({"new", {{"--app", "shop"}}}), "");
  EXPECT_NE(cli::refusal_of({"status", {{"--new", "x"}}}), "");
  EXPECT_EQ(cli::refusal_of({"upgrade check", {}, {"--to", "18", "--json"}}), "");
}

TEST(CtlAlone, GossipPortCompletesTheHostOfConnect) {
  const Ran ran = run("--connect 127.0.0.1 --gossip-port 1 status", "CLUSTER_SECRET=secret-of-the-test");
  EXPECT_EQ(ran.exit, 3);
  EXPECT_NE(ran.output.find("127.0.0.1:1"), std::string::npos) << ran.output;
}

TEST(CtlAlone, ConnectTakesAList) {
  const std::string secret = "CLUSTER_SECRET=secret-of-the-test";
  for (const std::string verb : {"status", "events", "restart"}) {
    const Ran ran = run("--connect 127.0.0.1:1,127.0.0.1:65536 " + verb, secret);
    EXPECT_EQ(ran.exit, 64) << verb;
    EXPECT_EQ(ran.output, "--connect needs HOST or HOST:PORT, with a port of 1 to 65535.\n");
  }
  const Ran ran = run("--connect 127.0.0.1:1,127.0.0.1:2 --yes leave", secret);
  EXPECT_EQ(ran.exit, 64);
  EXPECT_EQ(ran.output, "`leave` acts on one node: name it with --connect HOST[:PORT].\n");
}

TEST_F(Ctl, AcceptsOptionsBeforeAndAfterCommand) {
  EXPECT_EQ(run(at() + "--json explain 8e9e05c52164694d").exit, 0);
  EXPECT_EQ(asked_, (StatusRequest{"explain", {"8e9e05c52164694d"}, true}));
  EXPECT_EQ(run("explain x --json " + at()).exit, 0);
  EXPECT_EQ(asked_, (StatusRequest{"explain", {"x"}, true}));
  EXPECT_EQ(run(at() + "evictions pause").exit, 0);
  EXPECT_EQ(asked_, (StatusRequest{"evictions", {"pause"}, false}));
  EXPECT_EQ(run(at() + "found --without 198.18.0.13").exit, 0);
  EXPECT_EQ(asked_, (StatusRequest{"found", {"198.18.0.13"}, false}));
}

TEST_F(Ctl, LeaveWaitsUntilItIsComplete) {
  int asked = 0;
  answers_ = [&asked](const StatusRequest& request) {
    if (request.args.empty()) return StatusReply{daemon::kUnderWay, ""};
    ++asked;
    return asked < 3 ? StatusReply{daemon::kUnderWay, "handing over"} : StatusReply{0, "left"};
  };
  const Ran ran = run(at() + "leave");
  EXPECT_EQ(ran.exit, 0);
  EXPECT_EQ(ran.output, "handing over\nleft\n") << "one line per step";
  asked = 0;
  EXPECT_EQ(run(at() + "--json leave").output, "left\n") << "JSON has only the result";
  answers_ = [](const StatusRequest& request) { return StatusReply{request.args.empty() ? daemon::kUnderWay : 1, "refused"}; };
  EXPECT_EQ(run(at() + "leave").exit, 1);
}

TEST_F(Ctl, WatchExplainsALaterStatusThatItCannotRead) {
  bool is_readable = false;
  answers_ = [&is_readable](const StatusRequest& request) {
    if (request.verb == "status") is_readable = !is_readable;
    return is_readable ? daemon::answer_while_starting(request, "shop", "it waits") : StatusReply{0, "{}"};
  };
  const Ran ran = run(at() + "watch | head -n 3");
  EXPECT_TRUE(ran.output.ends_with("Z  fluxpgd's status is not understood: its version is another one.\n")) << ran.output;
}

TEST_F(Ctl, LocalAnswerArrivesAfterItWasGiven) {
  std::atomic<TimePoint> given;
  answers_ = [&](const StatusRequest&) {
    given = cli::boot_now();
    return reply_;
  };
  ::setenv("CLUSTER_SECRET", "secret-of-the-test", 1);
  auto nodes = cli::AllNodes::open({path_, "", "shop"});
  ::unsetenv("CLUSTER_SECRET");
  ASSERT_TRUE(nodes);
  const cli::Answer answer = nodes->ask_one({"members", {}});
  ASSERT_TRUE(answer.reply);
  EXPECT_GE(answer.arrived, given.load());
}

TEST_F(Ctl, CancelledLeaveSendsOneRequest) {
  EXPECT_EQ(run(at() + "leave --cancel").output, "fine\n");
  EXPECT_EQ(asked_, (StatusRequest{"leave", {"cancel"}, false}));
}

TEST_F(Ctl, EnvironmentVariableNamesSocket) {
  ::setenv("STATUS_SOCKET", path_.c_str(), 1);
  EXPECT_EQ(run("members").exit, 0);
  ::unsetenv("STATUS_SOCKET");
  EXPECT_EQ(asked_.verb, "members");
}

TEST_F(Ctl, UsageErrorExits64) {
  for (const char* wrong : {"", "frobnicate", "explain", "evictions maybe", "found", "status surplus", "--port 3 status"}) {
    EXPECT_EQ(run(at() + wrong).exit, 64) << wrong;
  }
  EXPECT_EQ(asked_, StatusRequest{});
}

TEST_F(Ctl, HelpShowsExamples) {
  const Ran ran = run("--help");
  EXPECT_EQ(ran.exit, 0);
  EXPECT_NE(ran.output.find("fluxpgctl explain 8e9e05c52164694d"), std::string::npos) << ran.output;
}

TEST(CtlAlone, MissingDaemonNamesSocket) {
  const test::Scratch scratch;
  const Ran ran = run("--socket " + (scratch / "none.sock") + " status");
  EXPECT_EQ(ran.exit, 3);
  EXPECT_EQ(ran.output, "fluxpgd cannot be reached on " + (scratch / "none.sock") + ": No such file or directory.\n");
}

TEST(CtlAlone, SilentDaemonFailsWithinTwoSeconds) {
  const test::Scratch scratch;
  const auto deaf = daemon::StatusSocket::open(scratch / "deaf.sock", [](const StatusRequest&) { return StatusReply{}; });
  ASSERT_TRUE(deaf) << deaf.error();
  const auto begin = std::chrono::steady_clock::now();
  const Ran ran = run("--socket " + (scratch / "deaf.sock") + " status");
  const auto took = std::chrono::steady_clock::now() - begin;
  // Two seconds for the timeout, and ten for starting a program on a busy machine.
  EXPECT_LT(took, std::chrono::seconds(12));
  EXPECT_EQ(ran.exit, 3);
  EXPECT_EQ(ran.output, "fluxpgd does not answer on " + (scratch / "deaf.sock") + " within two seconds.\n");
}

}  // namespace
}  // namespace fluxpg

#include "supervisor/daemon/output/status/status_answers.hpp"

#include <gtest/gtest.h>

namespace fluxpg::daemon {
namespace {

using supervisor::OperatorCommand;

class NoSigning final : public Signing {
 public:
  NodeId id() const override { return {}; }
  Signature sign(std::string_view) const override { return {}; }
  bool verify(const NodeId&, std::string_view, const Signature&) const override { return false; }
};

struct Told {
  StatusReply reply;
  std::vector<OperatorCommand> said;
};

Told ask(const std::string& verb, std::vector<std::string> args = {}) {
  Told told;
  supervisor::NodeStatus snapshot;
  snapshot.app = "orders";
  snapshot.add({"majority-lost", "", "the majority is lost", supervisor::Severity::kCritical});
  told.reply = answer({verb, std::move(args)}, snapshot, NoSigning(), [&](OperatorCommand says) { told.said.push_back(std::move(says)); });
  return told;
}

TEST(StatusAnswers, OnlyStatusAndMembersReturnHealth) {
  EXPECT_EQ(ask("status").reply.exit, 2);
  EXPECT_EQ(ask("members").reply.exit, 2);
  EXPECT_EQ(ask("matrix").reply.exit, 0);
  EXPECT_EQ(ask("decisions").reply.exit, 0);
  EXPECT_EQ(ask("metrics").reply.exit, 0);
}

TEST(StatusAnswers, UnknownMemberIsReported) {
  const auto told = ask("explain", {"nobody"});
  EXPECT_EQ(told.reply.exit, kExitUnknownMember);
  EXPECT_NE(told.reply.body.find("\"nobody\""), std::string::npos);
  EXPECT_EQ(ask("explain").reply.exit, kExitUsage);
}

TEST(StatusAnswers, ExplainShowsWhoReplacedPrimary) {
  supervisor::NodeStatus snapshot;
  snapshot.replaced = {"node-1", {"node-2", "node-3"}, 1700000000000};
  const StatusReply reply = answer({"explain", {"node-1"}}, snapshot, NoSigning(), [](const OperatorCommand&) {});
  EXPECT_EQ(reply.exit, 0);
  EXPECT_NE(reply.body.find("node-1 was replaced as the primary"), std::string::npos) << reply.body;
  EXPECT_NE(reply.body.find("node-2, node-3"), std::string::npos) << reply.body;
}

TEST(StatusAnswers, ExplainTellsWhatAMemberWaitsFor) {
  supervisor::NodeStatus snapshot;
  snapshot.doing = {supervisor::wait_about("node-1", "eviction of node-1", "the list", seconds(12)),
                    supervisor::wait_about("node-2", "joining of node-2", "a seat")};
  const StatusReply reply = answer({"explain", {"node-1"}}, snapshot, NoSigning(), [](const OperatorCommand&) {});
  EXPECT_NE(reply.body.find("eviction of node-1 (waits for: the list), 12 s so far"), std::string::npos) << reply.body;
  EXPECT_EQ(reply.body.find("node-2"), std::string::npos) << reply.body;
}

TEST(StatusAnswers, InvalidCommandIsNotPassedOn) {
  const auto paused = ask("evictions", {"pause"});
  ASSERT_EQ(paused.said.size(), 1u);
  EXPECT_EQ(paused.said[0].what, OperatorCommand::What::kPauseEvictions);
  const auto found = ask("found", {"198.18.0.13"});
  ASSERT_EQ(found.said.size(), 1u);
  EXPECT_EQ(found.said[0].address, "198.18.0.13");
  for (const auto& told : {ask("evictions"), ask("evictions", {"stop"}), ask("found"), ask("found", {"all"}), ask("leave", {"x"}),
                           ask("recover", {"--now"}), ask("x")}) {
    EXPECT_EQ(told.reply.exit, kExitUsage);
    EXPECT_TRUE(told.said.empty());
  }
}

TEST(StatusAnswers, RecoverNeedsAppName) {
  supervisor::NodeStatus snapshot;
  snapshot.app = "orders";
  const auto recover = [&snapshot](std::vector<std::string> args) {
    Told told;
    told.reply =
        answer({"recover", std::move(args)}, snapshot, NoSigning(), [&](OperatorCommand says) { told.said.push_back(std::move(says)); });
    return told;
  };
  EXPECT_EQ(recover({}).reply.exit, kExitDegraded);  // the majority is not lost
  EXPECT_EQ(recover({"--app", "orders"}).reply.exit, kExitDegraded);
  supervisor::Survivor self;
  self.name = "node-1";
  self.self = true;
  self.copy = supervisor::EtcdCopy::kOfVoter;
  snapshot.loss = supervisor::MajorityLoss{{7}, 3, 2, 1, 2, 2, false, {}, {self}, "node-2 coming back is enough", ""};
  snapshot.loss->lost.push_back({{2}, {}, "node-2", "198.18.0.12", "silent for 9 s", discovery::Presence::kListed, "it is listed"});
  snapshot.loss->lost.push_back({{3}, {}, "node-3", "198.18.0.13", "silent for 9 s", discovery::Presence::kListed, "it is listed"});
  const Told shown = recover({});
  EXPECT_EQ(shown.reply.exit, kExitDegraded);
  for (const char* part : {"node-2 (198.18.0.12)", "silent for 9 s", "the most advanced", "node-2 coming back is enough", "Refused: "}) {
    EXPECT_NE(shown.reply.body.find(part), std::string::npos) << part << " in\n" << shown.reply.body;
  }
  EXPECT_EQ(recover({"--although-they-may-live", "198.18.0.12"}).reply.exit, 0);
  EXPECT_EQ(recover({"--app", "order", "--although-they-may-live", "198.18.0.12"}).reply.exit, kExitDegraded);
  for (const Told& told : {shown, recover({"--app", "orders"}), recover({"--app", "order", "--although-they-may-live", "198.18.0.12"})}) {
    EXPECT_TRUE(told.said.empty());
  }
  const Told done = recover({"--app", "orders", "--although-they-may-live", "198.18.0.12"});
  EXPECT_EQ(done.reply.exit, 0);
  ASSERT_EQ(done.said.size(), 1u);
  EXPECT_EQ(done.said[0].what, OperatorCommand::What::kRecover);
  EXPECT_EQ(done.said[0].recover, (supervisor::RecoverOrder{"orders", {"198.18.0.12"}}));
  EXPECT_EQ(recover({"--rejoin"}).said.size(), 1u);
  EXPECT_EQ(recover({"--app"}).reply.exit, kExitUsage);
}

using State = supervisor::LeaveView::State;

StatusReply leave(std::optional<supervisor::LeaveView> view, std::vector<std::string> args, bool json = false) {
  supervisor::NodeStatus snapshot;
  snapshot.leave = std::move(view);
  return answer({"leave", std::move(args), json}, snapshot, NoSigning(), [](const OperatorCommand&) {});
}

TEST(StatusAnswers, LeaveStartsOnce) {
  const auto begun = ask("leave");
  ASSERT_EQ(begun.said.size(), 1u);
  EXPECT_EQ(begun.said[0].what, OperatorCommand::What::kLeave);
  EXPECT_EQ(begun.reply.exit, kUnderWay);
  EXPECT_TRUE(ask("leave", {"progress"}).said.empty());
  const auto waiting = leave({{State::kHandingOver, "another voter to lead etcd", 1}}, {"progress"});
  EXPECT_EQ(waiting.exit, kUnderWay);
  EXPECT_EQ(waiting.body, "handing over, waits for another voter to lead etcd");
  const auto left = leave({{State::kLeft, "", 1'795'430'560'000}}, {"progress"});
  EXPECT_EQ(left.exit, 0);
  EXPECT_NE(left.body.find("left on 2026-11-23"), std::string::npos) << left.body;
  EXPECT_EQ(leave({{State::kRefused, "only 2 voters", 0}}, {"progress"}).exit, 1);
  EXPECT_EQ(leave({{State::kRefused, "only 2 voters", 0}}, {"progress"}).body, "refused: only 2 voters");
  EXPECT_EQ(leave({}, {"progress"}).exit, 1) << "another operator has cancelled it";
  EXPECT_NE(leave({{State::kConsented, "votes", 1}}, {"progress"}, true).body.find("\"waits_for\": \"votes\""), std::string::npos);
}

TEST(StatusAnswers, CancelledLeaveExplainsResult) {
  const auto told = ask("leave", {"cancel"});
  ASSERT_EQ(told.said.size(), 1u);
  EXPECT_EQ(told.said[0].what, OperatorCommand::What::kCancelLeave);
  EXPECT_NE(told.reply.body.find("nothing to cancel"), std::string::npos);
  EXPECT_NE(leave({{State::kLeft, "", 1}}, {"cancel"}).body.find("joins the cluster again"), std::string::npos);
}

TEST(StatusAnswers, StartingDaemonExplainsDelay) {
  const auto reply = answer_while_starting({"status", {}, true}, "orders", "the own address is unknown.");
  EXPECT_EQ(reply.exit, kExitDegraded);
  EXPECT_NE(reply.body.find("fluxpgd is starting: the own address is unknown."), std::string::npos);
  EXPECT_NE(reply.body.find("\"app\": \"orders\""), std::string::npos);
}

}  // namespace
}  // namespace fluxpg::daemon

#include "supervisor/daemon/output/alerts/alerter.hpp"

#include <gmock/gmock.h>

#include <deque>
#include <random>

#include "tests/unit/supervisor/daemon/output/statuses.hpp"

namespace fluxpg::daemon::alerts {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::UnorderedElementsAre;

// Three alerters with their own rhythms. The parameter seeds those, the delays of their notices, and those of the webhook.
class Alerts : public testing::TestWithParam<unsigned> {
 protected:
  struct Host {
    std::optional<Alerter> alerter;
    int side = 0;  // of a partition
    std::string problem;
    bool is_writable = true;
    Delivery answer;
    int attempts = 0;
    TimePoint looks_at{};
    TimePoint answered_at = kNever;
    std::map<std::size_t, std::pair<TimePoint, Notice>> heard;
  };

  Alerts() {
    for (std::size_t i = 0; i < 3; ++i) start(i);
    pass(seconds(20));
  }
  Duration up_to(unsigned ms) { return milliseconds(static_cast<int>(random_() % ms)); }
  void start(std::size_t i) {
    hosts_[i] = Host();
    hosts_[i].alerter.emplace(now_, seconds(60));
    hosts_[i].looks_at = now_ + up_to(1000);
  }
  bool together(std::size_t a, std::size_t b) const { return hosts_[a].alerter && hosts_[b].alerter && hosts_[a].side == hosts_[b].side; }
  supervisor::NodeStatus status_of(std::size_t i) const {
    auto status = healthy_status(i);
    if (!hosts_[i].is_writable) status.writable = false;
    if (!hosts_[i].problem.empty()) add_problem(status, hosts_[i].problem);
    for (std::size_t other = 0; other < 3; ++other) {
      if (together(i, other)) continue;
      const std::string name = "node-" + std::to_string(other);
      status.add({"voter-dead", name, "voter " + name + " is dead for " + whole_seconds(now_.time_since_epoch())});
      if (--status.voters_live == 1) status.add({"majority-lost", "", "the majority is lost", supervisor::Severity::kCritical});
    }
    return status;
  }
  void step(std::size_t i) {
    Host& host = hosts_[i];
    if (!host.alerter || now_ < std::min(host.looks_at, host.answered_at)) return;
    if (now_ >= host.answered_at) {
      host.answered_at = kNever;
      host.alerter->sent(now_, host.answer);
    } else {
      host.looks_at += seconds(1);
      std::vector<Notice> others;
      for (const auto& [from, heard] : host.heard) {
        if (now_ - heard.first <= seconds(8)) others.push_back(heard.second);
      }
      if (const auto message = host.alerter->look(now_, status_of(i), others)) {
        ++host.attempts;
        host.answered_at = now_ + up_to(4000);
        if (host.answer.error.empty()) kinds_.push_back((last_ = *message).kind);
      }
    }
    for (std::size_t to = 0; to < 3; ++to) {
      if (to != i && together(i, to) && !cut_.contains({i, to})) links_[{i, to}].emplace_back(now_ + up_to(900), host.alerter->notice());
    }
  }
  void pass(Duration time) {
    for (const TimePoint end = now_ + time; now_ < end; now_ += milliseconds(200)) {
      for (std::size_t i = 0; i < 3; ++i) step(i);
      for (auto& [link, queue] : links_) {
        for (; !queue.empty() && queue.front().first <= now_; queue.pop_front()) hosts_[link.second].heard[link.first] = queue.front();
      }
    }
  }
  void fail_over(const std::string& key) {
    for (Host& host : hosts_) {
      if (host.alerter) host.alerter->failed_over({0, "failover", "warning", "node-1", "node-1 replaced node-0", key});
      pass(up_to(3000));
    }
  }
  int attempts() const { return hosts_[0].attempts + hosts_[1].attempts + hosts_[2].attempts; }

  std::mt19937 random_{GetParam()};
  TimePoint now_{minutes(1)};
  std::vector<Host> hosts_{3};
  std::set<std::pair<std::size_t, std::size_t>> cut_;
  std::map<std::pair<std::size_t, std::size_t>, std::deque<std::pair<TimePoint, Notice>>> links_;
  std::vector<std::string> kinds_;
  Message last_;
};
INSTANTIATE_TEST_SUITE_P(Seeds, Alerts, testing::Values(1U, 2U, 6U));

TEST_P(Alerts, ShortProblemIsNotTold) {
  hosts_[0].alerter.reset();
  pass(seconds(50));
  start(0);
  pass(minutes(3));
  EXPECT_EQ(attempts(), 0);
}

TEST_P(Alerts, FailoverLossAndReturnAreOneMessageEach) {
  hosts_[0].alerter.reset();
  fail_over("a");
  pass(seconds(30));
  hosts_[1].alerter.reset();
  pass(minutes(10));
  start(0);
  pass(seconds(20));
  start(1);
  pass(minutes(3));
  EXPECT_THAT(kinds_, ElementsAre("failover", "majority_lost", "majority_back"));
}

TEST_P(Alerts, EachSideOfAPartitionSpeaksOnce) {
  hosts_[GetParam() % 3].side = 1;
  pass(minutes(10));
  hosts_[GetParam() % 3].side = 0;
  pass(minutes(2));
  EXPECT_THAT(kinds_, UnorderedElementsAre("degraded", "majority_lost", "majority_back"));
}

TEST_P(Alerts, SlowReturnFromAPartitionGetsOneAllClear) {
  hosts_[0].side = 1;
  pass(seconds(80));
  hosts_[0].side = 0;
  hosts_[0].problem = "it catches up";
  pass(seconds(30));
  hosts_[0].problem = "";
  pass(seconds(30));
  EXPECT_THAT(kinds_, UnorderedElementsAre("degraded", "majority_lost", "majority_back"));
}

TEST_P(Alerts, SlowStartDoesNotCountForTheNextProblem) {
  start(0);
  for (const int time : {55, 30}) {
    hosts_[0].problem = "there is no primary";
    pass(seconds(time));
    hosts_[0].problem = "";
    pass(seconds(5));
  }
  EXPECT_EQ(attempts(), 0);
}

TEST_P(Alerts, ThreeSidesGetOneAllClear) {
  hosts_[1].side = 1, hosts_[2].side = 2;
  pass(minutes(3));
  hosts_[1].side = hosts_[2].side = 0;
  pass(minutes(2));
  EXPECT_THAT(kinds_, ElementsAre("majority_lost", "majority_lost", "majority_lost", "majority_back"));
}

TEST_P(Alerts, RestartsRepeatNothing) {
  hosts_[2].alerter.reset();
  for (std::size_t i = 0; i < 2; ++i) {
    pass(minutes(7));
    start(i);
  }
  pass(minutes(7));
  start(2);
  pass(minutes(1));
  EXPECT_THAT(kinds_, ElementsAre("degraded", "resolved"));
}

TEST_P(Alerts, LoneNodeRemembersThroughItsFile) {
  hosts_[1].alerter.reset(), hosts_[2].alerter.reset();
  pass(minutes(2));
  const std::string file = notice_text(hosts_[0].alerter->notice());
  start(0);
  hosts_[0].alerter->learn(now_, notice_from(file).value());
  pass(minutes(7));
  EXPECT_THAT(kinds_, ElementsAre("majority_lost"));
}

TEST_P(Alerts, AnotherNodeSpeaksForOneWithoutInternet) {
  hosts_[0].problem = "the disk is full";
  hosts_[0].answer.error = hosts_[1].answer.error = "unreachable";
  pass(minutes(2));
  EXPECT_THAT(kinds_, ElementsAre("degraded"));
  EXPECT_THAT(last_.lines.back(), HasSubstr("node-0 says: the disk is full"));
}

TEST_P(Alerts, SenderThatDiesIsReplaced) {
  hosts_[0].answer.error = "hangs";
  hosts_[0].alerter->failed_over({0, "failover", "warning", "", "", "a"});
  for (int i = 0; i < 100 && attempts() == 0; ++i) pass(milliseconds(200));
  ASSERT_EQ(attempts(), 1);
  hosts_[0].alerter.reset();
  fail_over("a");
  pass(seconds(30));
  EXPECT_THAT(kinds_, ElementsAre("failover"));
}

TEST_P(Alerts, NodesWithACutLinkAgreeThroughTheThird) {
  cut_ = {{0, 1}, {1, 0}};
  hosts_[0].problem = "the disk is full";
  pass(minutes(10));
  EXPECT_THAT(kinds_, ElementsAre("degraded"));
}

TEST_P(Alerts, SecondProblemIsToldLater) {
  hosts_[0].problem = "the disk is full";
  pass(minutes(2));
  hosts_[1].problem = "the last backup failed";
  pass(minutes(3));
  EXPECT_EQ(kinds_.size(), 1U);
  pass(minutes(10));
  EXPECT_EQ(kinds_.size(), 2U);
  EXPECT_THAT(last_.lines.at(1), HasSubstr("backup"));
}

TEST_P(Alerts, FailureOfALongRestoreIsTold) {
  for (Host& host : hosts_) {
    host.is_writable = false;
    host.problem = "it restores";
  }
  pass(minutes(20));
  hosts_[0].problem = "the restore failed";
  pass(minutes(20));
  EXPECT_EQ(kinds_.size(), 2U);
  EXPECT_THAT(last_.lines, testing::Contains(HasSubstr("the restore failed")));
}

TEST_P(Alerts, FlappingIsToldWithoutAStorm) {
  for (const TimePoint end = now_ + minutes(60); now_ < end;) {
    hosts_[0].problem = "the disk is full";
    pass(seconds(GetParam() * 15));
    hosts_[0].problem = "";
    pass(seconds(25));
  }
  EXPECT_THAT(kinds_.size(), testing::AllOf(testing::Ge(1U), testing::Le(10U)));
  pass(minutes(5));
  EXPECT_EQ(last_.kind, "resolved");
}

TEST_P(Alerts, ManyFailoversShareMessages) {
  for (int i = 0; i < 40; ++i) {
    fail_over(std::to_string(i));
    pass(seconds(30));
  }
  EXPECT_THAT(kinds_.size(), testing::AllOf(testing::Ge(4U), testing::Le(10U)));
}

TEST_P(Alerts, RetriesObeyThePauseAndEnd) {
  for (Host& host : hosts_) host.answer = {"429", seconds(60)};
  fail_over("a");
  pass(seconds(50));
  EXPECT_EQ(attempts(), 1);
  pass(minutes(200));
  EXPECT_EQ(attempts(), 3 * Alerter::kAttempts);
}

TEST(Notice, BadTextIsNoNotice) {
  for (const char* text : {"", "[1]", R"({"heard":9})", R"({"told":{"serial":-1}})", R"({"problems":3})"})
    EXPECT_FALSE(notice_from(text)) << text;
  EXPECT_EQ(notice_from(R"({"name":"a","newer":1})").value().name, "a");
}

}  // namespace
}  // namespace fluxpg::daemon::alerts

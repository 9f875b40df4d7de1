#include "supervisor/daemon/output/events/chronicler.hpp"

#include <gmock/gmock.h>

#include "supervisor/daemon/output/events/primary_changes.hpp"
#include "tests/unit/supervisor/daemon/output/statuses.hpp"

namespace fluxpg::daemon::events {
namespace {

using testing::Contains;
using testing::ElementsAre;

class Chronicle : public testing::Test {
 protected:
  Chronicle() { pass(40); }
  // The finished events, as "kind: text".
  std::vector<std::string> pass(int time) {
    std::vector<std::string> lines;
    for (int i = 0; i < time; ++i) {
      now_.boot += seconds(1);
      now_.wall += seconds(1);
      auto events = chronicler_.look(now_, status_);
      for (auto& event : primaries_.look(now_, status_, [](const NodeId& node) { return node.bytes[0]; })) events.push_back(event);
      for (const timeline::Event& event : events) {
        if (!event.draft) lines.push_back(event.kind + ": " + event.text);
        last_ = event;
      }
    }
    return lines;
  }
  void lose(std::size_t i) {
    status_.members[i].gossip = gossip::State::kDead;
    status_.members[i].vitals.reset();
  }
  void promote(std::size_t i) {
    status_.members[i].gossip = gossip::State::kAlive;
    status_.members[i].vitals = healthy_status(0).members[0].vitals;
  }

  Now now_{};
  supervisor::NodeStatus status_ = healthy_status(2);
  Chronicler chronicler_;
  PrimaryChanges primaries_;
  timeline::Event last_;
};

TEST_F(Chronicle, IdleClusterHasNoEvents) { EXPECT_THAT(pass(200), ElementsAre()); }

TEST_F(Chronicle, PlannedStopIsNotCalledADeath) {
  lose(1);
  status_.members[1].goes_on_purpose = true;
  status_.members[1].note = "announced a planned stop 0 s ago";
  EXPECT_THAT(pass(2), ElementsAre("dead: node-1 has stopped: announced a planned stop 0 s ago"));
}

TEST_F(Chronicle, FailoverWaitsForItsParts) {
  lose(0);
  EXPECT_THAT(pass(2), ElementsAre("dead: node-0 is dead: it does not answer"));
  promote(1);
  EXPECT_THAT(pass(3), ElementsAre());
  status_.replaced = {"node-0", {"node-1", "node-2"}, 0, 7, "its disk hangs", 0, {{"promise", 250}, {"election", 1000}}};
  EXPECT_THAT(pass(30), ElementsAre("failover: node-1 replaced node-0 as the primary in 1.25 s: its disk hangs"));
  EXPECT_THAT(last_.details, testing::HasSubstr(R"("promised_by":["node-1","node-2"])"));
}

TEST_F(Chronicle, ExpiryLongAfterARestartIsAFailover) {
  primaries_.holds(now_.boot, "node-0");
  pass(10);
  lose(0);
  pass(24);
  promote(1);
  EXPECT_THAT(pass(30), ElementsAre("failover: node-1 replaced node-0 as the primary in about 25 s: it lost Patroni's leader key"));
}

TEST_F(Chronicle, HoldMakesItASwitchover) {
  primaries_.holds(now_.boot, "node-0");
  lose(0);
  promote(1);
  EXPECT_THAT(pass(30), Contains("switchover: node-0 handed over to node-1 in about 1 s"));
}

TEST_F(Chronicle, NodeThatWasCutOffClaimsNoFailover) {
  lose(0), lose(1);
  pass(60);
  promote(1);
  EXPECT_THAT(pass(30), ElementsAre("alive: node-1 is alive", "primary: node-1 is the primary"));
  EXPECT_TRUE(last_.hearsay);
}

TEST_F(Chronicle, RemovalHasItsVotesAndThisNodesClock) {
  record::Record& removal = status_.history.emplace_back();
  removal.change.name = "node-9";
  removal.change.reason = "dead\nand gone";
  removal.outcome = record::Outcome::kDone;
  removal.epoch = {5};
  removal.closed_at_ms = 999'999'999;
  removal.certificate.votes.emplace_back().node = status_.self;
  EXPECT_THAT(pass(5), ElementsAre("removal: node-9 was removed from etcd: dead?and gone"));
  EXPECT_EQ(last_.at_ms, 41'000);
  EXPECT_THAT(last_.details, testing::HasSubstr(R"("name":"node-2")"));
}

TEST_F(Chronicle, ProblemsAndRepairsAreToldOnce) {
  add_problem(status_, "it rains");
  add_problem(status_, "it snows");
  status_.doing = {{"replacing the unusable data of node-1", "", {}, supervisor::Activity::Kind::kRepair, "node-1"}};
  EXPECT_THAT(pass(200), ElementsAre("repair: node-1 replaces its unusable data", "health: shop is degraded, 3 of 3 voters live: it rains",
                                     "problem: it snows"));
}

TEST_F(Chronicle, MoveIsToldWithItsReason) {
  status_.doing = {{"moving", "", {}, supervisor::Activity::Kind::kMove, "", "the primary moves, which saves 60 ms"}};
  EXPECT_THAT(pass(10), ElementsAre("placement: the primary moves, which saves 60 ms"));
}

TEST(BackupEvent, NeedsABackup) {
  EXPECT_FALSE(backup_event({{"interval", 60}, {"newest", 0}}, 9000, true));
  EXPECT_FALSE(backup_event({}, 9000, true));
  const timeline::Event event = backup_event({{"newest", 7}, {"bytes", 31000000}}, 9000, true).value();
  EXPECT_EQ(event.at_ms, 7000);
  EXPECT_EQ(event.text, "a backup of 31 MB is complete");
}

TEST(Fingerprint, IgnoresTheSentenceButNotCodeOrNode) {
  EXPECT_EQ(fingerprint({"voter-dead", "node-1", "dead for 9 s"}), fingerprint({"voter-dead", "node-1", "silent"}));
  EXPECT_NE(fingerprint({"voter-dead", "node-1", "dead"}), fingerprint({"voter-dead", "node-2", "dead"}));
  EXPECT_NE(fingerprint({"voter-dead", "node-1", "dead"}), fingerprint({"etcd-silent", "node-1", "dead"}));
}

}  // namespace
}  // namespace fluxpg::daemon::events

// How soon a closed port is known, and which failures prove nothing.
#include "supervisor/daemon/health/port_schedule.hpp"

#include <gtest/gtest.h>

namespace fluxpg::daemon::health {
namespace {

class PortScheduleTest : public testing::Test {
 protected:
  using Outcome = PortSchedule::Outcome;
  using Port = PortSchedule::Port;

  PortScheduleTest() {
    grow_to(2);
    own().role = supervisor::EtcdRole::kVoter;
    own().vitals.emplace().streams = true;
  }

  void grow_to(std::size_t nodes) {
    while (status.members.size() < nodes) {
      supervisor::MemberRow& member = status.members.emplace_back();
      member.node.bytes[0] = static_cast<std::uint8_t>(status.members.size());
      member.endpoint = "198.18.0." + std::to_string(status.members.size()) + ":7946";
      member.gossip = gossip::State::kAlive;
      member.postgres = supervisor::PostgresRole::kReplica;
      status.self = own().node;
      status.links.push_back({status.self, member.node, gossip::LinkState::kOk});
    }
  }

  supervisor::MemberRow& own() { return status.members[0]; }
  supervisor::MemberRow& other() { return status.members[1]; }
  gossip::LinkState& link() { return status.links[1].state; }

  // Returns how many ports are closed after so many seconds.
  std::size_t closed_after(int looks) {
    for (int look = 0; look < looks; ++look) {
      for (const auto& target : schedule.look(now, status)) {
        ++attempts;
        const Outcome outcome = outcomes[target.port];
        const TimePoint end = outcome == Outcome::kSilent ? now + PortSchedule::kDeadline : now;
        open.emplace(end, std::pair(target, outcome));
      }
      now += seconds(1);
      while (!open.empty() && open.begin()->first <= now) {
        const auto [target, outcome] = open.extract(open.begin()).mapped();
        schedule.take(target, outcome);
      }
    }
    return schedule.closed().size();
  }

  PortSchedule schedule{/*has_databases=*/true};
  supervisor::NodeStatus status;
  std::map<Port, Outcome> outcomes;  // all others are open
  std::multimap<TimePoint, std::pair<PortSchedule::Target, Outcome>> open;
  TimePoint now;
  int attempts = 0;
};

TEST_F(PortScheduleTest, ClosedPortsOfManyNewNodesAreKnownInNineSeconds) {
  grow_to(100);
  other().postgres = supervisor::PostgresRole::kUnknown;
  outcomes[Port::kPostgres] = Outcome::kSilent;
  EXPECT_EQ(closed_after(9), 99U);
  outcomes.clear();
  EXPECT_EQ(closed_after(3), 0U);
}

TEST_F(PortScheduleTest, PortThatClosesIsKnownInAMinute) {
  closed_after(1);
  outcomes[Port::kPatroni] = Outcome::kSilent;
  EXPECT_EQ(closed_after(60), 1U);
}

TEST_F(PortScheduleTest, StandbyThatDoesNotStreamTriesThePrimarySooner) {
  other().postgres = supervisor::PostgresRole::kPrimary;
  closed_after(1);
  outcomes[Port::kPostgres] = Outcome::kSilent;
  own().vitals->streams = false;
  EXPECT_EQ(closed_after(11), 1U);
}

TEST_F(PortScheduleTest, ProgramThatDoesNotListenYetIsNoClosedPort) {
  other().postgres = supervisor::PostgresRole::kUnknown;
  other().role = supervisor::EtcdRole::kLearner;
  outcomes = {{Port::kPostgres, Outcome::kRefused}, {Port::kEtcdPeer, Outcome::kRefused}, {Port::kEtcdClient, Outcome::kSilent}};
  EXPECT_EQ(closed_after(25), 0U);
  EXPECT_EQ(closed_after(600), 2U) << "etcd has had its time";
  other().postgres = supervisor::PostgresRole::kReplica;
  EXPECT_EQ(closed_after(9), 3U);
}

TEST_F(PortScheduleTest, FailuresCountWhileTheNodeRefutes) {
  closed_after(1);
  outcomes[Port::kGossip] = Outcome::kSilent;
  link() = gossip::LinkState::kCut;
  for (int second = 0; second < 60; second += 3) {
    ++other().incarnation.value;
    other().gossip = gossip::State::kSuspect;
    closed_after(1);
    other().gossip = gossip::State::kDead;
    EXPECT_EQ(closed_after(2), second < 6 ? 0U : 1U) << second;
  }
  EXPECT_EQ(closed_after(10), 0U) << "now it is really dead";
}

TEST_F(PortScheduleTest, NodeThatDiesOrRestartsIsNeverReported) {
  for (const Outcome outcome : {Outcome::kRefused, Outcome::kSilent}) {
    for (int down = 1; down < 30; ++down) {
      outcomes = {{Port::kGossip, outcome}, {Port::kPostgres, outcome}};
      link() = gossip::LinkState::kCut;
      for (int second = 0; second < down; ++second) {
        other().gossip = second < 3 ? gossip::State::kAlive : gossip::State::kSuspect;
        ASSERT_EQ(closed_after(1), 0U) << down;
      }
      outcomes.clear();
      link() = gossip::LinkState::kOk;
      other().gossip = gossip::State::kAlive;
      ++other().incarnation.value;
      for (int second = 0; second < 5; ++second) ASSERT_EQ(closed_after(1), 0U) << down;
    }
  }
}

TEST_F(PortScheduleTest, IdleClusterCostsFewAttempts) {
  other().role = supervisor::EtcdRole::kVoter;
  closed_after(300);
  EXPECT_EQ(attempts, 6 + 6 + 2) << "PostgreSQL, Patroni, and the two ports of etcd";
}

TEST_F(PortScheduleTest, OnlyVotersTryInALargeCluster) {
  own().role = supervisor::EtcdRole::kNone;
  outcomes[Port::kPostgres] = Outcome::kSilent;
  EXPECT_EQ(closed_after(9), 1U);
  grow_to(8);
  EXPECT_EQ(closed_after(9), 0U);
}

TEST_F(PortScheduleTest, FoundersTryThePeerPort) {
  status.doing.push_back({"founding", "", {}, supervisor::Activity::Kind::kFounding});
  outcomes[Port::kEtcdPeer] = Outcome::kSilent;
  EXPECT_EQ(closed_after(9), 1U);
}

}  // namespace
}  // namespace fluxpg::daemon::health

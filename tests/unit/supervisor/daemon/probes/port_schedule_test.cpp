// How soon a closed port is known, and which failures prove nothing.
#include "supervisor/daemon/probes/network/port_schedule.hpp"

#include <gtest/gtest.h>

namespace fluxpg::daemon {
namespace {

class PortScheduleTest : public testing::Test {
 protected:
  using Outcome = PortSchedule::Outcome;
  using Port = PortSchedule::Port;

  PortScheduleTest() {
    grow_to(2);
    own().role = supervisor::EtcdRole::kVoter;
  }

  void grow_to(std::size_t nodes) {
    while (members.size() < nodes) {
      const auto number = static_cast<std::uint8_t>(members.size() + 1);
      members.push_back({.id = NodeId{{number}},
                         .endpoint = {"198.18.0." + std::to_string(number), 7946},
                         .patroni_role = supervisor::PostgresRole::kReplica});
      members.back().link.state = gossip::LinkState::kOk;
    }
  }

  supervisor::NodeView& own() { return members[0]; }
  supervisor::NodeView& other() { return members[1]; }
  gossip::LinkState& link() { return other().link.state; }

  // Returns how many ports are closed after so many seconds.
  std::size_t closed_after(int looks) {
    for (int look = 0; look < looks; ++look) {
      supervisor::health::Report vitals;
      vitals.streams = streams;
      view.take(now, {view.self(), vitals});
      view.meet({}, members, is_founding);
      for (const auto& target : schedule.look(now, view)) {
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
  std::vector<supervisor::NodeView> members;
  supervisor::ClusterView view{NodeId{{1}}};
  bool streams = true;
  bool is_founding = false;
  std::map<Port, Outcome> outcomes;  // all others are open
  std::multimap<TimePoint, std::pair<PortSchedule::Target, Outcome>> open;
  TimePoint now;
  int attempts = 0;
};

TEST_F(PortScheduleTest, ClosedPortsOfManyNewNodesAreKnownInNineSeconds) {
  grow_to(100);
  other().patroni_role = supervisor::PostgresRole::kUnknown;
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
  other().patroni_role = supervisor::PostgresRole::kPrimary;
  closed_after(1);
  outcomes[Port::kPostgres] = Outcome::kSilent;
  streams = false;
  EXPECT_EQ(closed_after(11), 1U);
}

TEST_F(PortScheduleTest, ProgramThatDoesNotListenYetIsNoClosedPort) {
  other().patroni_role = supervisor::PostgresRole::kUnknown;
  other().role = supervisor::EtcdRole::kLearner;
  outcomes = {{Port::kPostgres, Outcome::kRefused}, {Port::kEtcdPeer, Outcome::kRefused}, {Port::kEtcdClient, Outcome::kSilent}};
  EXPECT_EQ(closed_after(25), 0U);
  EXPECT_EQ(closed_after(600), 2U) << "etcd has had its time";
  other().patroni_role = supervisor::PostgresRole::kReplica;
  EXPECT_EQ(closed_after(9), 3U);
}

TEST_F(PortScheduleTest, FailuresCountWhileTheNodeRefutes) {
  closed_after(1);
  outcomes[Port::kGossip] = Outcome::kSilent;
  link() = gossip::LinkState::kCut;
  for (int second = 0; second < 60; second += 3) {
    ++other().incarnation.value;
    other().state = gossip::State::kSuspect;
    closed_after(1);
    other().state = gossip::State::kDead;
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
        other().state = second < 3 ? gossip::State::kAlive : gossip::State::kSuspect;
        ASSERT_EQ(closed_after(1), 0U) << down;
      }
      outcomes.clear();
      link() = gossip::LinkState::kOk;
      other().state = gossip::State::kAlive;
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
  is_founding = true;
  outcomes[Port::kEtcdPeer] = Outcome::kSilent;
  EXPECT_EQ(closed_after(9), 1U);
}

}  // namespace
}  // namespace fluxpg::daemon

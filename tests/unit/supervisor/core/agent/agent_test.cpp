// The agent as a whole: behaviour that needs several of its parts.
#include "supervisor/core/agent/agent.hpp"

#include <algorithm>

#include "supervisor/core/agent/announcement.hpp"
#include "supervisor/core/interface/life_cycle.hpp"
#include "tests/unit/supervisor/core/fixture.hpp"

namespace fluxpg::supervisor::test {
namespace {

template <class A>
std::size_t count(const Actions& actions) {
  return static_cast<std::size_t>(
      std::count_if(actions.begin(), actions.end(), [](const Action& a) { return std::holds_alternative<A>(a); }));
}

// Node 1 is a founder of the plan of round 4. Its etcd runs without a leader, because the other two founders are gone.
struct StuckFounder : ::testing::Test {
  StuckFounder() {
    NodeState persistent;
    persistent.app = "app";
    persistent.life = life::Bootstrapping{plan(4)};
    AgentConfig config = core.config;
    agent = std::make_unique<Agent>(config, core.signing, persistent, core.now);
    handle(InstancesKnown{3});
    handle(core.past.app);
    seen.etcd.state = Process::State::kRunning;
    seen.etcd_data = true;
    handle(seen);
  }
  static verdict::FoundingPlan plan(std::uint64_t round) {
    verdict::FoundingPlan plan{round, node_id(2), "token" + std::to_string(round), 3, {}};
    for (const int i : {1, 8, 9}) plan.founders.push_back({node_id(static_cast<std::uint8_t>(i)), "n", "https://n"});
    return plan;
  }
  Actions handle(const Input& input) { return agent->handle(core.now, input); }

  CoreFixture core{0};
  HostStatus seen;
  std::unique_ptr<Agent> agent;
};

TEST_F(StuckFounder, AbandonedEtcdIsArchivedAndNotRestarted) {
  handle(Tick{});
  for (int i = 0; i < 60; ++i) {
    core.pass(seconds(1));
    handle(Tick{});
  }
  gossip::Sync sync{node_id(2), false, {}, {}};
  for (std::uint8_t i = 2; i <= 3; ++i) sync.members.push_back({node_id(i), Incarnation{1}, gossip::State::kAlive, {}, info_of(i)});
  handle(MessageReceived{kRoute, sync});
  const discovery::Row old_row{address_of(1), 16127, WallPoint{}};
  Actions actions = handle(ListingAnswered{discovery::Good{"server1", {old_row, {address_of(2)}, {address_of(3)}}}});
  ASSERT_EQ(count<StopEtcd>(actions), 1U) << "all listed nodes are alive, and the founding patience is over";
  seen.etcd.state = Process::State::kStopped;
  core.pass(seconds(2));
  actions = handle(seen);
  EXPECT_EQ(count<ArchiveEtcdData>(actions), 1U);
  EXPECT_EQ(count<RunEtcd>(actions), 0U);
}

// What a node in this state announces about itself.
gossip::NodeInfo announced(const HostStatus& seen, const NodeState& persistent = {}) {
  CoreFixture core{0};
  Agent agent(core.config, core.signing, persistent, core.now);
  agent.handle(core.now, seen);
  const gossip::Rumor peer{node_id(2), Incarnation{1}, gossip::State::kAlive, {}, info_of(2)};
  for (const Action& action : agent.handle(core.now, MessageReceived{kRoute, gossip::Sync{node_id(2), true, {peer}, {}}})) {
    const auto* send = std::get_if<Send>(&action);
    const auto* sync = send == nullptr ? nullptr : std::get_if<gossip::Sync>(&send->message);
    if (sync == nullptr) continue;
    for (const gossip::Rumor& rumor : sync->members) {
      if (rumor.id == core.signing.id() && rumor.info) return *rumor.info;
    }
  }
  ADD_FAILURE() << "the answer lacks the node itself";
  return {};
}

TEST(Announcement, UnreadableDataIsNotFresh) {
  EXPECT_EQ(announced({{Process::State::kStopped, 0}, {}, false, false, ""}).data, gossip::DataState::kFresh);
  EXPECT_EQ(announced({{Process::State::kStopped, 0}, {}, false, false, "unreadable"}).data, gossip::DataState::kUnknown);
}

// The remover gives learner slots to fresh nodes. This founder would occupy the only slot of a recovered cluster, because it waits for an
// operator.
TEST(Announcement, FounderWithUnknownOutcomeIsNotFresh) {
  const auto reported = [](bool data) {
    NodeState persistent;
    persistent.app = "app";
    persistent.life =
        life::Bootstrapping{verdict::FoundingPlan{4, node_id(2), "token", 3, {{node_id(1), "n1", ""}, {node_id(3), "n3", ""}}, {}}};
    return announced({{Process::State::kStopped, 0}, {}, data, false, ""}, persistent).data;
  };
  EXPECT_EQ(reported(true), gossip::DataState::kUnknown);
  EXPECT_EQ(reported(false), gossip::DataState::kFresh) << "its etcd has never run";
}

// Nodes with data of the old cluster ask the etcd of each announced cluster. They must find the recovery notice there.
TEST(Announcement, RecoveredClusterIsAnnouncedAfterItsKeysAreWritten) {
  const HostStatus runs{{Process::State::kRunning, 0}, {}, true, false, ""};
  NodeState persistent;
  persistent.app = "app";
  persistent.life = life::Restored{{{}, "token"}};
  EXPECT_FALSE(announced(runs, persistent).cluster);
  EXPECT_FALSE(announced(runs, persistent).member);
  EXPECT_EQ(announced(runs, persistent).data, gossip::DataState::kHasEtcd) << "so no other node creates a cluster";
  persistent.life = member_of();
  EXPECT_EQ(announced(runs, persistent).cluster, kCluster);
  EXPECT_EQ(announced(runs, persistent).member, MemberId{1});
  persistent.life = life::Restoring{member_of(), {{}, "token"}};
  EXPECT_EQ(announced(runs, persistent).cluster, ClusterId{}) << "voters that return must learn of the recovery";
}

// Otherwise it could not be recovered if the majority was lost soon after it had joined.
TEST(Announcement, RejoinedNodeAnnouncesNewMember) {
  CoreFixture core{0};
  core.persistent.life = member_of();
  core.host = {{Process::State::kExited, 0}, {}, true, false, ""};
  Announcement announcement;
  EXPECT_FALSE(announcement.update(core.now, core.observed(), false)->member) << "its etcd learned that it was removed";
  core.persistent.life = member_of(kCluster, MemberId{9});
  const gossip::NodeInfo* news = announcement.update(core.now, core.observed(), false);
  ASSERT_NE(news, nullptr);
  EXPECT_EQ(news->member, MemberId{9}) << "its new etcd has not started yet";
}

// A voter that missed the removal still counts this node. It would refuse `recover`, because a majority seems to be alive.
TEST(Announcement, RemovedNodeAnnouncesNoMember) {
  NodeState persistent;
  persistent.app = "app";
  persistent.life = member_of();
  persistent = remember_members(persistent, {{MemberId{2}, node_id(2), "n2", "", 0}}, {});
  const auto with_etcd = [&persistent](Process etcd) { return announced({etcd, {}, true, false, ""}, persistent).member; };
  EXPECT_FALSE(with_etcd({Process::State::kRunning, 0})) << "the saved list lacks it";
  persistent = remember_members(persistent, persistent.voters(), {{MemberId{1}, node_id(1), "n1"}});
  EXPECT_EQ(with_etcd({Process::State::kRunning, 0}), MemberId{1});
  EXPECT_EQ(with_etcd({Process::State::kExited, 1}), MemberId{1});
  EXPECT_FALSE(with_etcd({Process::State::kExited, 0})) << "its etcd learned that it was removed";
}

// The etcd of a silent voter may have the only recovery notice, so its address must stay saved.
TEST(SavedPeers, SilentVoterIsKept) {
  CoreFixture core{0};
  NodeState persistent;
  persistent.app = "app";
  persistent.life = member_of(kCluster, MemberId{1}, {{MemberId{3}, node_id(3), "n3", "", 0}});
  persistent.peers = {{node_id(3), address_of(3), 7946}, {node_id(4), address_of(4), 7946}};
  Agent agent(core.config, core.signing, persistent, core.now);
  const gossip::Rumor peer{node_id(2), Incarnation{1}, gossip::State::kAlive, {}, info_of(2)};
  std::optional<NodeState> saved;
  for (const Action& action : agent.handle(core.now, MessageReceived{kRoute, gossip::Sync{node_id(2), true, {peer}, {}}})) {
    if (const auto* persist = std::get_if<Persist>(&action)) saved = persist->state;
  }
  ASSERT_TRUE(saved);
  const std::vector<Peer> expected{{node_id(2), address_of(2), info_of(2).ports.gossip}, {node_id(3), address_of(3), 7946}};
  EXPECT_EQ(saved->peers, expected);
}

TEST(DuplicateNode, DoesNotStartEtcdNextToOriginal) {
  const auto starts = [](bool original_runs) {
    CoreFixture core{0};
    NodeState persistent;
    persistent.app = "app";
    persistent.life = member_of();
    Agent agent(core.config, core.signing, persistent, core.now);
    std::size_t started = 0;
    for (int i = 0; i < 60; ++i) {
      core.pass(milliseconds(500));
      if (original_runs) {
        gossip::Ping ping;
        ping.from = node_id(1);
        ping.reply_to = {"198.18.0.99", 7946};
        started += count<RunEtcd>(agent.handle(core.now, MessageReceived{kRoute, ping}));
      }
      started +=
          count<RunEtcd>(agent.handle(core.now, HostStatus{{Process::State::kStopped, 0}, {Process::State::kStopped, 0}, true, true, ""}));
    }
    return started;
  };
  EXPECT_GT(starts(false), 0U);
  EXPECT_EQ(starts(true), 0U);
}

// Other nodes may have marked this node dead at its last incarnation. Only a higher one refutes that.
TEST(RestartedAgent, StartsAboveAllUsedIncarnations) {
  CoreFixture core{0};
  NodeState disk;
  disk.app = "app";
  Incarnation last{};
  for (int restart = 0; restart < 3; ++restart) {
    Agent agent(core.config, core.signing, disk, core.now);
    for (int report = 0; report < 3; ++report) {
      gossip::Sync sync{node_id(2), true, {}, {}};
      if (report > 0) sync.members.push_back({node_id(1), last, gossip::State::kDead, node_id(2), {}});
      for (const Action& action : agent.handle(core.now, MessageReceived{kRoute, sync})) {
        if (const auto* persist = std::get_if<Persist>(&action)) disk = persist->state;
        const auto* send = std::get_if<Send>(&action);
        const auto* reply = send == nullptr ? nullptr : std::get_if<gossip::Sync>(&send->message);
        if (reply == nullptr) continue;
        ASSERT_EQ(reply->members.at(0).id, node_id(1));
        EXPECT_GT(reply->members[0].incarnation, last);
        last = reply->members[0].incarnation;
      }
    }
    EXPECT_GE(disk.incarnation_limit, last);
  }
  EXPECT_GT(last, Incarnation{});
}

// A voter whose etcd answers at once. The other two daemons are silent.
struct IsolatedVoter : ::testing::Test {
  IsolatedVoter() {
    NodeState persistent;
    persistent.app = "app";
    persistent.life = member_of();
    agent = std::make_unique<Agent>(core.config, core.signing, persistent, core.now);
    gossip::Sync sync{node_id(2), false, {}, {}};
    for (std::uint8_t i = 2; i <= 3; ++i) {
      sync.members.push_back({node_id(i), Incarnation{1}, gossip::State::kAlive, {}, core.member_info(i)});
    }
    handle(MessageReceived{kRoute, sync});
  }
  void handle(const Input& input) {
    std::vector<Action> todo = agent->handle(core.now, input);
    for (std::size_t i = 0; i < todo.size(); ++i) {
      if (const auto* write = std::get_if<WriteHosts>(&todo[i])) hosts = write->hosts;
      const auto* ask = std::get_if<AskEtcd>(&todo[i]);
      if (ask == nullptr || !ask->target.own) continue;
      const EtcdReplied reply{ask->id, core.etcd.answer(ask->call)};
      for (Action& more : agent->handle(core.now, reply)) todo.push_back(std::move(more));
    }
  }
  CoreFixture core;
  std::unique_ptr<Agent> agent;
  std::vector<Host> hosts;
};

// A deadline in the past would count as a late timer, and this node would abstain from votes.
TEST_F(IsolatedVoter, NextDeadlineIsNotInThePast) {
  for (int i = 0; i < 300; ++i) {
    core.pass(milliseconds(100));
    handle(i % 3 == 0 ? Input{Tick{}} : Input{HostStatus{{Process::State::kRunning, 0}, {}, true, true, ""}});
    ASSERT_GE(agent->next_deadline(), core.now.boot - seconds(1)) << i;
  }
  EXPECT_EQ(agent->snapshot(core.now).voters_live, 1U);
}

TEST_F(IsolatedVoter, StoppedPatroniIsReported) {
  const auto reported = [this](Process::State patroni) {
    for (int i = 0; i < 30; ++i) {
      core.pass(seconds(1));
      handle(HostStatus{{Process::State::kRunning, 0}, {patroni, 1}, true, true, ""});
    }
    return agent->snapshot(core.now).has("patroni-down");
  };
  EXPECT_TRUE(reported(Process::State::kExited));
  EXPECT_FALSE(reported(Process::State::kRunning));
}

// The founder's etcd works, but the founder has not saved yet that its plan was committed. A kill -9 would lose that.
TEST_F(IsolatedVoter, UnsavedMembershipIsReported) {
  NodeState founder;
  founder.app = "app";
  founder.life = life::Bootstrapping{StuckFounder::plan(4)};
  agent = std::make_unique<Agent>(core.config, core.signing, founder, core.now);
  const auto saved = [this] {
    for (int i = 0; i < 3; ++i) {
      core.pass(seconds(1));
      handle(HostStatus{{Process::State::kRunning, 0}, {}, true, true, ""});
    }
    return !agent->snapshot(core.now).has("joining");
  };
  EXPECT_FALSE(saved());
  core.etcd.put(record::founded_key("app"), record::to_json(record::Founded{"token4", kCluster, 4, {}, 0}));
  EXPECT_TRUE(saved());
}

// Node 4 has joined, but gossip does not reach this node.
TEST_F(IsolatedVoter, HostsFileHasMembersKnownOnlyFromEtcd) {
  const std::string host = "https://" + host_name(node_id(4));
  core.etcd.members.push_back({MemberId{4}, "n4", {host + ":2380"}, {host + ":2379"}, true});
  core.etcd.put(record::node_key("app", MemberId{4}), record::to_json(record::Binding{MemberId{4}, node_id(4), "n4", address_of(4)}));
  for (int i = 0; i < 30; ++i) {
    core.pass(seconds(1));
    handle(Tick{});
  }
  EXPECT_NE(std::find(hosts.begin(), hosts.end(), Host{host_name(node_id(4)), address_of(4)}), hosts.end());
}

// A node that has left must not start etcd or Patroni after a restart.
TEST(NodeThatLeft, StaysStoppedAfterRestart) {
  CoreFixture core;
  NodeState persistent;
  persistent.app = "app";
  persistent.life = member_of();
  persistent.leave = LeaveState{LeaveState::Stage::kLeft, 0};
  Agent agent(core.config, core.signing, persistent, core.now);
  const Actions actions = agent.handle(core.now, HostStatus{{Process::State::kStopped, 0}, {Process::State::kStopped, 0}, true, true, ""});
  EXPECT_EQ(count<RunEtcd>(actions), 0U);
  EXPECT_EQ(count<RunPatroni>(actions), 0U);
  const NodeStatus seen = agent.snapshot(core.now);
  ASSERT_TRUE(seen.leave);
  EXPECT_EQ(seen.leave->state, LeaveView::State::kLeft);
}

TEST(Agent, CopyOfThisNodeCannotSpeakForIt) {
  test::CoreFixture core;
  Agent agent(core.config, core.signing, core.persistent, core.now);
  agent.handle(core.now, ReportHeard{core.signing.id(), health::Report{}});
  EXPECT_EQ(agent.view().report_of(core.signing.id()), nullptr);
}

}  // namespace
}  // namespace fluxpg::supervisor::test

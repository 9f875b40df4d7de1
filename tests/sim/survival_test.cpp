// Clusters that lose hosts on Flux, and get no help from an operator.
#include "simulation/sim/replication.hpp"
#include "tests/sim/scene.hpp"

namespace fluxpg::simulation {
namespace {

// Three nodes and three spare hosts. `p` is the primary.
class Survivors : public Scene {
 public:
  explicit Survivors(Options options = {}) : Scene(completed(std::move(options))) {
    found(3);
    p = database().primary().value_or(0);
    a = (p + 1) % 3;
    b = (p + 2) % 3;
  }
  Replication& database() { return *replication(); }
  void remove(std::size_t index) { uninstall(index), flux().unlist(host(index).address); }
  bool leads_within(std::size_t index, Duration time) {
    return run_until([&] { return database().primary() == index; }, time);
  }
  bool commits_within(Duration time) {
    run_for(seconds(3));
    return run_until([&] { return database().primary().has_value(); }, time);
  }
  bool streams_within(std::size_t index, Duration time) {
    return run_until([&] { return database().streams(index); }, time);
  }
  std::string said(std::size_t index, const char* code) {
    for (const supervisor::Problem& problem : snapshot(index).problems) {
      if (problem.code.text() == std::string(code)) return problem.text;
    }
    return "";
  }
  void cut_replication(std::size_t one, std::size_t other) { network().cut(one, other, Service::kPostgres); }

  std::size_t p = 0, a = 0, b = 0;

 private:
  static Options completed(Options options) {
    options.hosts = 6;
    options.replication = true;
    options.rules.best_copy_wait = minutes(6);
    return options;
  }
};

TEST(Survival, CommitsWaitForAStandbyThatMayReturnButNotForEver) {
  Survivors sim({.rules = {.standby_wait = minutes(8)}});
  sim.vanish(sim.a);
  sim.run_for(seconds(30));
  sim.cut_replication(sim.b, sim.p);
  EXPECT_FALSE(sim.commits_within(minutes(7)));
  EXPECT_PRED_FORMAT2(testing::IsSubstring, "commits alone when " + sim.host(sim.b).name, sim.said(sim.p, "commits-wait"));
  EXPECT_TRUE(sim.leads_within(sim.p, minutes(2)));
}

TEST(Survival, NewcomerVotesWhileItClones) {
  Survivors sim;
  sim.set_copy_time(minutes(30));
  sim.remove(sim.a);
  sim.start(3);
  sim.flux().unlist(sim.host(3).address);
  sim.run_for(seconds(15));
  sim.flux().list(sim.host(3).address);
  ASSERT_TRUE(sim.run_until([&] { return sim.is_voter(3); }, minutes(3)));
  EXPECT_TRUE(sim.database().copies(3));
}

TEST(Survival, VoterWithoutTheApiHoldsNothingUp) {
  for (const bool is_remover : {true, false}) {
    Survivors sim;
    const std::size_t blind = (sim.remover() + (is_remover ? 0 : 1)) % 3;
    sim.host(blind).lacks_api = true;
    sim.run_for(minutes(10));
    sim.remove((sim.remover() + 2) % 3);
    sim.start(3);
    EXPECT_TRUE(sim.run_until([&] { return sim.is_voter(3) && sim.voters() == 3; }, minutes(3)));
  }
}

// Returns when the two nodes 3 and 4 vote, and only the primary has the database.
void replace_standbys_slowly(Survivors& sim) {
  sim.set_copy_time(minutes(30));
  for (const auto& [old, replacement] : {std::pair(sim.a, 3UL), std::pair(sim.b, 4UL)}) {
    sim.remove(old);
    sim.start(replacement);
    ASSERT_TRUE(sim.run_until([&, index = replacement] { return sim.is_voter(index); }, minutes(4)));
    sim.run_for(minutes(1));
  }
  sim.set_copy_time(seconds(3));
}

TEST(Survival, EmptyVotersRestoreTheBackups) {
  Survivors sim({.first_database = {.has_repository = true}});
  replace_standbys_slowly(sim);
  sim.remove(sim.p);
  sim.run_for(minutes(4));
  EXPECT_PRED_FORMAT2(testing::IsSubstring, "from the backups", sim.said(3, "recovery-waits"));
  ASSERT_TRUE(sim.commits_within(minutes(40)));
  sim.run_for(seconds(20));
  EXPECT_PRED_FORMAT2(testing::IsSubstring, "may be missing", sim.said(4, "commits-may-be-lost"));
}

// The checker of the simulator reports a new cluster that begins with less than the backups have.
TEST(Survival, BackupsWinOverACopyWithoutEtcd) {
  Survivors sim({.first_database = {.has_repository = true}});
  sim.vanish(sim.b), sim.flux().unlist(sim.host(sim.b).address);
  ASSERT_TRUE(sim.run_until([&] { return sim.voters() == 2; }, minutes(4)));
  sim.start(sim.b);
  ASSERT_TRUE(sim.run_until([&] { return !sim.etcd().has_data(sim.b); }, minutes(1)));
  sim.stop_container(sim.b);
  sim.run_for(minutes(5));
  sim.remove(sim.p), sim.remove(sim.a);
  sim.start(sim.b), sim.start(3), sim.start(4);
  const auto is_founded = [&] { return sim.etcd().clusters().size() == 2 && sim.is_member(sim.b); };
  // Small steps, so that the restart comes before the founder has asked for the restore.
  for (const TimePoint end = sim.now() + minutes(30); sim.now() < end && !is_founded();) sim.run_for(milliseconds(10));
  sim.stop_container(sim.b), sim.start(sim.b);  // it forgets what it has seen in the repository
  ASSERT_TRUE(sim.commits_within(minutes(30)));
  EXPECT_TRUE(sim.counts().contains("happened: a restore"));
  EXPECT_TRUE(sim.streams_within(sim.b, minutes(5)));
  EXPECT_PRED_FORMAT2(testing::IsSubstring, "from its backups", sim.said(sim.b, "commits-may-be-lost"));
}

TEST(Survival, OutdatedGuestAwaitsANodeForTheRestore) {
  Survivors sim({.first_database = {.has_repository = true}});
  sim.start(3);
  ASSERT_TRUE(sim.streams_within(3, minutes(3)));
  sim.run_for(seconds(30));
  sim.stop_container(3);
  sim.run_for(minutes(5));
  sim.remove(0), sim.remove(1), sim.remove(2);
  sim.start(3);
  sim.run_for(minutes(15));
  const auto awaits_new_node = [](const supervisor::Activity& doing) { return doing.waits_for.contains("a new node that restores"); };
  EXPECT_TRUE(std::ranges::any_of(sim.snapshot(3).doing, awaits_new_node));
  sim.start(4), sim.start(5);
  EXPECT_TRUE(sim.commits_within(minutes(30)));
}

TEST(Survival, EmptyVotersSayThatTheDatabaseIsLost) {
  Survivors sim;
  replace_standbys_slowly(sim);
  sim.remove(sim.p);
  sim.run_for(minutes(3));
  EXPECT_PRED_FORMAT2(testing::IsSubstring, "the database is lost", sim.said(3, "no-database"));
}

// The checker of the simulator reports a write of the old cluster, and deleted commits.
TEST(Survival, OldMajorityReturnsBesideItsSuccessor) {
  for (const bool is_cut_off : {false, true}) {
    Survivors sim;
    sim.cut_replication(sim.b, sim.p);
    sim.run_for(seconds(10));
    for (const std::size_t lost : {sim.p, sim.a}) sim.vanish(lost), sim.flux().unlist(sim.host(lost).address);
    sim.network().heal_all();
    sim.start(3), sim.start(4);
    ASSERT_TRUE(sim.commits_within(minutes(12)));
    sim.run_for(minutes(3));
    if (is_cut_off) sim.isolate(sim.b), sim.isolate(3), sim.isolate(4);
    sim.start(sim.p), sim.start(sim.a);
    sim.run_for(minutes(10));
    sim.network().heal_all();
    EXPECT_TRUE(sim.streams_within(sim.p, minutes(15)));
    EXPECT_TRUE(sim.streams_within(sim.a, minutes(15)));
  }
}

TEST(Survival, VoterThatReturnsAtTheLastMomentKeepsTheCluster) {
  Survivors sim;
  const ClusterId first = sim.cluster()->id;
  sim.stop_container(sim.a), sim.lose_disk(sim.a);
  sim.isolate(sim.a), sim.isolate(sim.b);
  sim.start(sim.a);
  sim.run_for(minutes(3));
  sim.network().heal_all();
  sim.stop_container(sim.b), sim.start(sim.b);  // its etcd needs some seconds
  ASSERT_TRUE(sim.commits_within(minutes(2)));
  EXPECT_EQ(sim.cluster()->id, first);
}

// The checker of the simulator reports a second new cluster.
TEST(Survival, SecondSurvivorJoinsTheFirst) {
  for (std::uint64_t seed = 1; seed <= 6; ++seed) {
    Scene sim({.seed = seed, .hosts = 5, .instances = 5, .replication = true, .rules = {.best_copy_wait = minutes(1)}});
    sim.found(5);
    const std::size_t primary = sim.replication()->primary().value_or(0);
    const std::size_t behind = (primary + 3 + seed % 2) % 5, ahead = (primary + 4 - seed % 2) % 5;
    sim.network().cut(behind, primary, Service::kPostgres);
    sim.run_for(seconds(10));
    for (const std::size_t step : {0UZ, 1UZ, 2UZ}) {
      const std::size_t lost = (primary + step) % 5;
      sim.uninstall(lost), sim.flux().unlist(sim.host(lost).address);
    }
    sim.network().cut(ahead, behind, Service::kPatroni);  // so the first one's cluster gets no primary yet
    sim.run_for(minutes(6));
    sim.network().heal_all();
    sim.run_for(minutes(1));
    EXPECT_TRUE(sim.replication()->primary());
  }
}

TEST(Survival, NextCopyGoesOnIfTheFirstIsDeletedAsItRecovers) {
  Scene sim({.hosts = 5, .instances = 5, .replication = true, .rules = {.best_copy_wait = minutes(1)}});
  sim.found(5);
  const ClusterId first = sim.cluster()->id;
  const auto remove = [&sim](std::size_t host) { sim.uninstall(host), sim.flux().unlist(sim.host(host).address); };
  remove(0), remove(1), remove(2);
  ASSERT_TRUE(sim.run_until([&] { return sim.cluster()->id != first; }, minutes(6)));
  remove(sim.is_member(3) ? 3 : 4);
  sim.run_for(seconds(5));
  EXPECT_TRUE(sim.run_until([&] { return sim.replication()->primary().has_value(); }, minutes(8)));
}

TEST(Survival, UnlistedMajorityStopsBeforeTheListedNodeGoesOn) {
  Survivors sim;
  sim.isolate(sim.b);
  for (const std::size_t lost : {sim.p, sim.a}) sim.flux().unlist(sim.host(lost).address);
  sim.run_for(minutes(4));
  EXPECT_FALSE(sim.database().primary());
  EXPECT_NE(sim.said(sim.p, "may-be-replaced"), "");
  EXPECT_TRUE(sim.leads_within(sim.b, minutes(8)));
}

}  // namespace
}  // namespace fluxpg::simulation

// Nodes without data restore a lost database or wait. They never put an empty one in its place.
#include "tests/sim/scene.hpp"

namespace fluxpg::simulation {
namespace {

// Hosts 0 to 2 are the first ones, and hosts 3 to 5 replace them.
struct App : Scene {
  explicit App(Options options) : Scene(with_spares(std::move(options))) {}
  static Options with_spares(Options options) {
    options.hosts = 6;
    options.on_flux_hosts = true;
    return options;
  }

  void begin() {
    found(3);
    first = host(0).system_id;
    ASSERT_FALSE(first.empty());
  }
  void start_three(std::size_t from) {
    for (std::size_t i = from; i < from + 3; ++i) start(i);
  }
  void delete_all_volumes() {
    for (std::size_t i = 0; i < 3; ++i) stop_container(i);
    for (std::size_t i = 0; i < 3; ++i) host(i).system_id.clear();
    for (std::size_t i = 0; i < 3; ++i) lose_etcd(i);
  }
  // The first hosts run on, but Flux lists others, and neither side reaches the other.
  void hide_first_hosts() {
    for (std::size_t i = 0; i < 3; ++i) {
      flux().unlist(host(i).address);
      for (std::size_t other = 3; other < 6; ++other) network().cut_both(i, other);
    }
  }
  bool all_have(const std::string& database, std::size_t from = 0) {
    return host(from).system_id == database && host(from + 1).system_id == database && host(from + 2).system_id == database;
  }
  bool has_etcd(std::size_t index) { return etcd().has_data(index); }
  void order_new_database(std::size_t index) { input(index, supervisor::OperatorCommand{supervisor::OperatorCommand::What::kNewDatabase}); }

  std::string first;  // the system identifier
};

const supervisor::FirstDatabaseSettings kBucket{.has_repository = true};
constexpr const char* kCommand = "`fluxpgctl found --new-database`";

TEST(FirstDatabase, IsRestoredAfterEachLossOfAllVolumes) {
  App app({.first_database = kBucket});
  app.begin();
  for (int loss = 0; loss < 2; ++loss) {
    app.delete_all_volumes();
    app.start_three(0);
    EXPECT_TRUE(app.run_until([&] { return app.all_have(app.first); }, minutes(3)));
    app.run_for(minutes(2));
  }
}

TEST(FirstDatabase, RepositoryThatIsAwayIsWaitedFor) {
  App app({.first_database = kBucket, .stays_new = true});
  app.begin();
  app.delete_all_volumes();
  app.repository().is_away = true;
  app.start_three(0);
  app.run_for(minutes(20));
  EXPECT_TRUE(app.all_have(""));
  EXPECT_TRUE(app.has_problem(1, kCommand));
  app.repository().is_away = false;
  EXPECT_TRUE(app.run_until([&] { return app.all_have(app.first); }, minutes(3)));
}

TEST(FirstDatabase, IsNotRestoredWhileItsClusterRenewsTheClaim) {
  App app({.first_database = kBucket});
  app.begin();
  for (std::size_t i = 0; i < 3; ++i) app.host(i).lacks_api = true;  // or they would stop by themselves
  app.hide_first_hosts();
  app.start_three(3);
  app.run_for(minutes(30));
  EXPECT_TRUE(app.all_have("", 3));
  EXPECT_TRUE(app.has_problem(3, "has just written to the backup repository"));
  app.delete_all_volumes();
  app.run_for(minutes(9));
  EXPECT_TRUE(app.all_have("", 3)) << "a writer that was seen at work may be in a failover";
  EXPECT_TRUE(app.run_until([&] { return app.all_have(app.first, 3); }, minutes(3)));
}

TEST(FirstDatabase, OldAppWaitsForItsOldNodes) {
  App app({});
  app.begin();
  for (std::size_t i = 0; i < 3; ++i) {
    app.vanish(i);
    app.flux().unlist(app.host(i).address);
  }
  app.start_three(3);
  app.run_for(minutes(30));
  ASSERT_FALSE(app.has_etcd(3) || app.has_etcd(4) || app.has_etcd(5));
  EXPECT_TRUE(app.has_problem(4, kCommand));
  for (std::size_t i = 0; i < 3; ++i) app.start_unlisted(i);
  EXPECT_TRUE(app.run_until([&] { return app.all_have(app.first, 3); }, minutes(10)));
}

TEST(FirstDatabase, OneOrderOnOneNodeStartsAnewOnce) {
  for (std::size_t ordered = 0; ordered < 3; ++ordered) {
    App app({});
    app.begin();
    app.order_new_database(ordered);  // nobody waits for it
    app.run_for(seconds(5));
    ASSERT_FALSE(app.snapshot(ordered).awaits_new_database);
    app.delete_all_volumes();
    app.start_three(0);
    app.run_for(minutes(5));
    ASSERT_TRUE(app.all_have(""));
    app.order_new_database(ordered);
    ASSERT_TRUE(app.run_until([&] { return !app.host(0).system_id.empty() && app.all_have(app.host(0).system_id); }, minutes(2)));
    EXPECT_NE(app.host(0).system_id, app.first);
  }
}

TEST(FirstDatabase, NewAppRemembersTheClusterThatItHasMet) {
  App app({.stays_new = true});
  app.begin();
  // Without a majority, the newcomers only hear of the cluster.
  app.vanish(0);
  app.vanish(1);
  app.host(2).patroni = false;
  app.start_three(3);
  app.run_for(seconds(30));
  app.delete_all_volumes();
  for (std::size_t i = 0; i < 3; ++i) app.flux().unlist(app.host(i).address);
  for (std::size_t i = 3; i < 6; ++i) app.stop_container(i);
  app.start_three(3);
  app.run_for(minutes(30));
  EXPECT_FALSE(app.has_etcd(3) || app.has_etcd(4) || app.has_etcd(5));
  EXPECT_TRUE(app.has_problem(3, "has met a cluster"));
}

TEST(FirstDatabase, PublicSecretsForbidANewOneButNoRestore) {
  App refused({.public_secret = "CLUSTER_SECRET"});
  refused.start_three(0);
  refused.run_for(minutes(5));
  refused.order_new_database(0);
  refused.run_for(minutes(5));
  EXPECT_EQ(refused.cluster(), nullptr);
  EXPECT_TRUE(refused.has_problem(0, "ACCEPT_PUBLIC_SECRETS"));

  App restored({.first_database = kBucket, .public_secret = "CLUSTER_SECRET"});
  restored.repository() = {.system_id = "7300000000000000077", .has_backup = true};
  restored.start_three(0);
  EXPECT_TRUE(restored.run_until([&] { return restored.all_have("7300000000000000077"); }, minutes(3)));
}

// The repository comes and goes, and daemons and containers restart, while the nodes decide.
TEST(FirstDatabase, OutlastsRandomFaultsDuringTheDecision) {
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    App app({.seed = seed, .first_database = kBucket, .stays_new = true});
    app.begin();
    app.delete_all_volumes();
    app.start_three(0);
    for (int fault = 0; fault < 12; ++fault) {
      app.run_for(app.random().below(seconds(60)));
      const std::size_t victim = app.random().below(std::size_t{3});
      app.repository().is_away = app.random().below(std::size_t{3}) == 0;
      fault % 2 == 0 ? app.kill_daemon(victim) : app.stop_container(victim);
      fault % 2 == 0 ? app.start_daemon(victim) : app.start(victim);
    }
    app.repository().is_away = false;
    EXPECT_TRUE(app.run_until([&] { return app.all_have(app.first); }, minutes(10))) << "seed " << seed;
  }
}

}  // namespace
}  // namespace fluxpg::simulation

#include "supervisor/core/postgres/database/stalled_election.hpp"

#include "tests/unit/supervisor/core/loss_fixture.hpp"

namespace fluxpg::supervisor::test {
namespace {

// Empty nodes keep etcd alive. The primary n8 and its standby n9 are lost.
class Stalled : public LossTest {
 protected:
  Stalled() {
    core.hears(core.member_info(2)), core.hears(core.member_info(3));
    falls_silent(8), falls_silent(9);
    keys.primary.clear();
    keys.sync_primary = "n8";
    keys.standbys = {"n1", "n9"};
    keys.database_revision = core.etcd.keys.at(record::patroni_initialize_key("app")).mod_revision;
    core.etcd.put(record::patroni_sync_key("app"), "{}");
    keys.sync_revision = core.etcd.revision;
    each_step = [this] {
      core.read();
      election.tick(core.now, core.observed(), keys, true, core.out);
      for (const etcd::Txn& txn : calls<etcd::Txn>(core.asked())) std::ignore = core.etcd.answer(txn);
    };
  }
  bool has_gone_on() const { return core.etcd.keys.at(record::patroni_sync_key("app")).value != "{}"; }

  StalledElection election;
};

TEST_F(Stalled, BestCopyGoesOnAfterHalfAnHourAndSaysSo) {
  flux_lists({1, 2, 3}, minutes(31));
  EXPECT_FALSE(has_gone_on());
  flux_lists({1, 2, 3}, seconds(90));
  EXPECT_EQ(core.etcd.keys.at(record::patroni_sync_key("app")).value, record::unanimous_sync({"n1"}));
  ASSERT_EQ(core.view.losses().size(), 1U);
  EXPECT_EQ(core.view.losses().begin()->second.source, "n1");
}

TEST_F(Stalled, PossibleElectionIsLeftAlone) {
  keys.quorum = 0;
  flux_lists({1, 2, 3}, minutes(40));
  EXPECT_FALSE(has_gone_on());
}

TEST_F(Stalled, ManualRecoveryHoldsIt) {
  core.config.automatic_recovery = false;
  flux_lists({1, 2, 3}, minutes(40));
  EXPECT_FALSE(has_gone_on());
}

TEST_F(Stalled, NewLeaderKeyHoldsIt) {
  core.etcd.put(record::patroni_prefix("app") + "leader", "n8");
  flux_lists({1, 2, 3}, minutes(40));
  EXPECT_FALSE(has_gone_on());
}

// The backups were further than the copy of n1, and the empty nodes restore them.
class FailingRestore : public Stalled {
 protected:
  FailingRestore() {
    core.past.backups = {.state = RepositorySeen::State::kBackups, .end = CopySeen{1, 900}};
    keys.sync_primary = record::kLostPrimary;
    keys.standbys = {record::kBackups};
    const record::Loss told{9000, 9000};
    core.etcd.put(record::loss_key("app", told), record::to_json(told));
  }
  void begins(int attempts) {
    for (keys.is_being_made = true; attempts > 0; --attempts) {
      core.etcd.put(record::patroni_initialize_key("app"), "");
      keys.database_revision = core.etcd.revision;
      flux_lists({1, 2, 3}, minutes(2));
    }
  }
};

TEST_F(FailingRestore, SlowOrInterruptedOneIsLeftAlone) {
  begins(3);
  flux_lists({1, 2, 3}, minutes(40));
  EXPECT_FALSE(has_gone_on());
}

TEST_F(FailingRestore, OlderCopyGoesOnAfterHalfAnHourOfFailures) {
  begins(4);
  flux_lists({1, 2, 3}, minutes(27));
  EXPECT_FALSE(has_gone_on());
  flux_lists({1, 2, 3}, minutes(2));
  EXPECT_EQ(core.etcd.keys.at(record::patroni_sync_key("app")).value, record::unanimous_sync({"n1"}));
  EXPECT_EQ(core.etcd.keys.at(record::patroni_initialize_key("app")).value, "7");
  ASSERT_EQ(core.view.losses().size(), 1U);
  EXPECT_EQ(core.view.losses().begin()->second.source, "n1");
}

TEST_F(FailingRestore, VanishedBackupsAreNotAwaitedForEver) {
  core.past.backups.reset();
  flux_lists({1, 2, 3}, minutes(33));
  EXPECT_TRUE(has_gone_on());
}

}  // namespace
}  // namespace fluxpg::supervisor::test

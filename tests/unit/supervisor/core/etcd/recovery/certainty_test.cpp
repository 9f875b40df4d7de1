// The conditions of a recovery without an operator, and of a new cluster after the old one has gone.
#include "supervisor/core/etcd/recovery/certainty.hpp"

#include "supervisor/core/etcd/recovery/survivor_survey.hpp"
#include "supervisor/core/observation/best_copy.hpp"
#include "supervisor/core/report/bootstrap.hpp"
#include "supervisor/core/report/survival.hpp"
#include "tests/unit/supervisor/core/loss_fixture.hpp"

namespace fluxpg::supervisor::test {
namespace {

class Certainty : public LossTest {
 protected:
  explicit Certainty(std::uint8_t voters = 3) : LossTest(voters) {
    each_step = [this] { witness.tick(core.now, core.observed()); };
    each_step();
  }
  void ends(std::uint8_t node) {
    core.answers_a_probe(node);
    witness.closed(core.now, core.observed(), info_of(node).gossip_endpoint());
    falls_silent(node);
  }
  void flux_deletes_both() {
    ends(2), ends(3);
    flux_lists({1}, seconds(130));
    EXPECT_EQ(outcome(), "recovers");
  }
  Proof proof() const { return proof_of(core.now, core.observed(), witness, keys); }
  std::string outcome(std::optional<Proof> assumed = {}) const {
    const Survival survival = judge_survival(core.now, core.observed(), assumed.value_or(proof()), lost_at);
    if (const auto* wait = std::get_if<SurvivalWait>(&survival)) return report::awaited(*wait);
    if (std::holds_alternative<GivesUpCluster>(survival)) return "gives up";
    return std::get<Recovers>(survival).lacks_proof ? "recovers without a proof" : "recovers";
  }
  void expect_wait(const std::string& words) { EXPECT_PRED_FORMAT2(::testing::IsSubstring, words, outcome()); }

  Witness witness;
  TimePoint lost_at = core.now.boot;
};

TEST_F(Certainty, ManualRecoveryHoldsIt) {
  flux_deletes_both();
  core.config.automatic_recovery = false;
  expect_wait("RECOVERY=manual");
}

TEST_F(Certainty, PausesAndShadowModeHoldIt) {
  flux_deletes_both();
  core.etcd.put(record::patroni_config_key("app"), R"({"pause":true})");
  core.read();
  expect_wait("paused");
  core.etcd.put(record::patroni_config_key("app"), "{}");
  core.etcd.put(record::paused_key("app"), "{}");
  core.pass(seconds(12)), core.read();
  expect_wait("paused");
  core.config.shadow = true;
  expect_wait("shadow");
}

TEST_F(Certainty, OlderReleaseHoldsIt) {
  flux_deletes_both();
  gossip::NodeInfo older = info_of(4);
  older.protocol.reset();
  core.hears(older);
  expect_wait("the update of n4");
}

TEST_F(Certainty, OtherClusterHoldsIt) {
  flux_deletes_both();
  gossip::NodeInfo other = holder(9, 101);
  other.cluster = ClusterId{0xc2};
  core.hears(other);
  expect_wait("n9, whose cluster may have the newer data");
  other.remains->lsn = 99;
  core.hears(other);
  EXPECT_EQ(outcome(), "recovers") << "of two clusters without a primary, the further one goes on";
}

TEST_F(Certainty, RenewedClaimHoldsIt) {
  flux_deletes_both();
  core.config.first_database.has_repository = true;
  expect_wait("a look at the backup repository");
  core.past.repository = core.past.backups = {RepositorySeen::State::kBackups, "", true, minutes(10)};
  expect_wait("no other node writes to the backup repository");
}

TEST_F(Certainty, AfterSilenceItWaitsHalfAnHour) {
  falls_silent(2), falls_silent(3);
  flux_lists({1}, minutes(32));
  expect_wait("in which a lost node may return");
  flux_lists({1}, seconds(10));
  EXPECT_EQ(outcome(), "recovers without a proof");
}

TEST_F(Certainty, VotersWhoseRowsStayedMayHaveRunAgain) {
  ends(2), ends(3);
  flux_lists({1, 2, 3}, minutes(6));
  flux_lists({1}, minutes(3));
  EXPECT_EQ(proof(), Proof::kNone);
}

TEST_F(Certainty, SurvivorMustHaveBeenListed) {
  ends(2), ends(3);
  core.hears(info_of(4));
  flux_lists({4}, seconds(130));
  flux_lists({1, 4}, seconds(20));
  EXPECT_EQ(proof(), Proof::kNone);
}

TEST_F(Certainty, NeedsOwnDatabase) {
  flux_deletes_both();
  for (const char* other : {"", "8"}) {
    core.postgres.system_id = other;
    EXPECT_EQ(proof(), Proof::kNone);
  }
}

TEST_F(Certainty, StandbyMustHaveConfirmedEveryCommit) {
  flux_deletes_both();
  keys.primary = keys.sync_primary = "n3";
  keys.standbys = {"n1", "n2"};
  EXPECT_EQ(proof(), Proof::kNone);
  keys.quorum = 0;
  EXPECT_EQ(proof(), Proof::kComplete);
  core.persistent.has_resigned = true;
  EXPECT_EQ(proof(), Proof::kNone);
  core.persistent.has_resigned = keys.quorum_commit = false;
  EXPECT_EQ(proof(), Proof::kNone);
}

TEST_F(Certainty, SurvivingPrimaryComesFirst) {
  ends(3);
  flux_lists({1, 2}, seconds(130));
  keys.primary = keys.sync_primary = "n2";
  keys.standbys = {"n1"};
  keys.quorum = 0;
  EXPECT_EQ(proof(), Proof::kNone);
}

TEST_F(Certainty, SilentPrimaryMayHaveGoneOnAlready) {
  falls_silent(2), ends(3);
  flux_lists({1}, seconds(130));
  keys.primary = keys.sync_primary = "n2";
  keys.standbys = {"n1"};
  keys.quorum = 0;
  EXPECT_EQ(proof(), Proof::kNone);
}

TEST_F(Certainty, NeedsNewestCopyOfEtcd) {
  ends(3);
  flux_lists({1, 2}, seconds(130));
  EXPECT_EQ(proof(), Proof::kComplete);
  gossip::NodeInfo newer = holder(2);
  newer.remains->etcd_revision = core.etcd.revision + 1;
  core.hears(newer);
  EXPECT_EQ(proof(), Proof::kNone);
}

TEST_F(Certainty, NewSilentRowMayBeALostVoter) {
  falls_silent(2), ends(3);
  flux_lists({1, 2}, seconds(130));
  EXPECT_EQ(outcome(), "recovers");
  flux_lists({1, 2, 9}, seconds(20));
  EXPECT_EQ(proof(), Proof::kNone);
}

struct CertaintyOfTwo : Certainty {
  CertaintyOfTwo() : Certainty(2) {}
};

TEST_F(CertaintyOfTwo, PartitionAloneStartsNothing) {
  falls_silent(2);
  flux_lists({1, 2}, minutes(60));
  expect_wait("n2 to return");
}

struct CertaintyOfFive : Certainty {
  CertaintyOfFive() : Certainty(5) {}
};

TEST_F(CertaintyOfFive, VotersThatMayReturnMustBeNoMajority) {
  ends(2), ends(3), ends(4), ends(5);
  flux_lists({1, 3, 4, 5}, seconds(130));
  EXPECT_PRED_FORMAT2(::testing::IsSubstring, "to return", outcome(Proof::kComplete));
}

TEST_F(CertaintyOfFive, WithoutAProofOneSurvivorGoesFirst) {
  falls_silent(3), falls_silent(4), falls_silent(5);
  flux_lists({1, 2}, minutes(40));
  expect_wait("n2, which goes first");
}

class WithoutProof : public LossTest {
 protected:
  WithoutProof() { falls_silent(2), falls_silent(3); }
  std::string awaited() const {
    const auto wait = wait_for_lost_nodes(core.now, core.observed(), {bearer_of(core.observed(), "n2")}, core.started);
    return wait ? report::awaited(*wait) : "";
  }
};

TEST_F(WithoutProof, NeededNodeMustBeGone) {
  core.dead(2);
  flux_lists({1, 2}, minutes(60));
  EXPECT_EQ(awaited(), "n2 to return, or to be gone for good");
}

TEST_F(WithoutProof, EachSilentCopyMustBeGone) {
  flux_lists({1, 3}, minutes(60));
  EXPECT_EQ(awaited(), "n3 to return, or to be gone for good");
}

TEST_F(WithoutProof, StrangersRowsAddOneWaitAtMost) {
  flux_lists({1}, minutes(20));
  flux_lists({1, 8}, minutes(20));
  EXPECT_NE(awaited(), "");
  flux_lists({1, 9}, minutes(23));
  EXPECT_EQ(awaited(), "");
}

TEST_F(WithoutProof, FurthestCopyMayBeInTheBackups) {
  core.hears(holder(4, 150)), core.hears(info_of(5));
  core.past.backups = {.state = RepositorySeen::State::kBackups, .end = CopySeen{1, 150}};
  EXPECT_EQ(best_copy(core.now, core.observed())->loss.source, "n4");
  core.past.backups->end->lsn = 151;
  EXPECT_TRUE(best_copy(core.now, core.observed())->holders.empty());
}

TEST_F(WithoutProof, BackupsOfAnotherDatabaseAreNoCopy) {
  core.hears(info_of(5));
  core.past.backups = {.state = RepositorySeen::State::kBackups, .end = CopySeen{1, 900}, .database = "6"};
  EXPECT_EQ(best_copy(core.now, core.observed())->loss.source, "n1");
  core.past.backups->database = "7";
  EXPECT_TRUE(best_copy(core.now, core.observed())->holders.empty());
}

TEST_F(WithoutProof, BackupsGetAnHourToBeRead) {
  core.past.backups = {.state = RepositorySeen::State::kBackups, .claim_lasts = -minutes(59)};
  EXPECT_FALSE(best_copy(core.now, core.observed()));
  core.past.backups->claim_lasts = -minutes(60);
  EXPECT_TRUE(best_copy(core.now, core.observed()));
}

TEST_F(WithoutProof, EachLiveCopyMustBeRead) {
  gossip::NodeInfo unread = holder(4);
  unread.remains.reset();
  core.hears(unread);
  EXPECT_FALSE(best_copy(core.now, core.observed()));
}

TEST_F(WithoutProof, CopyWithoutEtcdFoundsNoClusterAtOnce) {
  core.persistent.life = life::Unattached{};
  core.persistent.peers = {{node_id(2), address_of(2), 7946}};
  const auto waits = [this] {
    return std::ranges::any_of(bootstrap_doubts(core.now, core.observed(), {}),
                               [](const Doubt& each) { return std::holds_alternative<doubt::BetterCopyMayReturn>(each); });
  };
  flux_lists({1}, minutes(10));
  EXPECT_TRUE(waits());
  flux_lists({1}, minutes(25));
  EXPECT_FALSE(waits());
}

class WitnessTest : public ::testing::Test {
 protected:
  WitnessTest() {
    core.persistent.life = member_of();
    hear_both();
    EXPECT_FALSE(saw_after(seconds(0)));
  }
  void hear_both() { core.answers_a_probe(2), core.answers_a_probe(3); }
  void close(std::uint8_t node) { witness.closed(core.now, core.observed(), info_of(node).gossip_endpoint()); }
  bool saw_after(Duration time) {
    core.pass(time);
    witness.tick(core.now, core.observed());
    return witness.end_of(node_id(2)) && witness.end_of(node_id(3));
  }
  bool saw_both_close() { return close(2), close(3), saw_after(seconds(0)); }

  CoreFixture core;
  Witness witness;
};

TEST_F(WitnessTest, SeesVotersEndDuringElection) {
  close(2);
  EXPECT_FALSE(saw_after(seconds(4)));
  close(3);
  EXPECT_TRUE(saw_after(seconds(0)));
  for (int i = 0; i < 20; ++i) EXPECT_TRUE(saw_after(seconds(10)));
}

TEST_F(WitnessTest, TimeoutIsNoEnd) {
  saw_after(seconds(7));
  EXPECT_FALSE(saw_both_close());
}

TEST_F(WitnessTest, MustHaveBeenInTouch) {
  saw_after(seconds(10));
  hear_both();
  EXPECT_FALSE(saw_both_close());
}

TEST_F(WitnessTest, SuspensionUndoesIt) {
  ASSERT_TRUE(saw_both_close());
  EXPECT_FALSE(saw_after(seconds(30)));
}

TEST_F(WitnessTest, LaterAnswerUndoesIt) {
  ASSERT_TRUE(saw_both_close());
  core.pass(seconds(2));
  core.answers_a_probe(2);
  EXPECT_FALSE(saw_after(seconds(0)));
  ASSERT_TRUE(saw_both_close());
  core.liveness.answered(node_id(3), core.now.boot);
  EXPECT_FALSE(saw_after(seconds(0)));
}

TEST(Learner, LastLeaderDoesNotCountForEver) {
  CoreFixture core;
  core.etcd.asked_is_learner = true;
  core.read();
  EXPECT_TRUE(follows_leader(core.now, core.observed()));
  core.pass(seconds(20));
  core.read();
  EXPECT_FALSE(follows_leader(core.now, core.observed()));
}

TEST(GoneMember, BlocksUntilUnlistedAndReplaced) {
  CoreFixture core(0);
  const auto blocks = [&core](const std::set<std::string>& without) {
    return !report::activities_of(bootstrap_doubts(core.now, core.observed(), without)).empty();
  };
  core.hears(info_of(2)), core.hears(info_of(3)), core.dead(9);
  core.lists({1, 2, 3});
  EXPECT_TRUE(blocks({}));
  EXPECT_FALSE(blocks({address_of(9)}));
  for (int i = 0; i < 3; ++i) core.pass(seconds(30)), core.lists({1, 2, 3});
  EXPECT_FALSE(blocks({}));
  core.instances = 4;
  EXPECT_TRUE(blocks({}));
  core.hears(core.member_info(9));
  EXPECT_TRUE(blocks({address_of(9)}));
}

}  // namespace
}  // namespace fluxpg::supervisor::test

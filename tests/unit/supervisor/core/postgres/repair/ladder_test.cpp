#include "tests/unit/supervisor/core/postgres/maintenance/fixture.hpp"

namespace fluxpg::supervisor {
namespace {

// n2 is the primary. This node does not stream, and has no error.
class LadderTest : public test::MaintenanceFixture {
 protected:
  using Fit = ReplicaSeen::Fit;
  using Report = supervisor::health::Report;

  LadderTest() {
    core.host.patroni.state = Process::State::kRunning;
    seen.database_starts = true;
    report(2, [this](std::uint8_t node, Report& said) {
      if (node == 1) said.streams = seen.database_works;
      if (node == 1) of_own(said);
      if (node == 2) of_primary(said);
    });
  }

  std::string remedies(Duration time) {
    work.repair().take(seen);
    run(time);
    std::string all;
    for (const GiveFirstAid& aid : core.done<GiveFirstAid>()) all.append(to_text(aid.kind)).append(" ");
    for (const SetDatabaseAside& aside : core.done<SetDatabaseAside>()) all.append(aside.for_good ? "keep " : "clone ");
    return all;
  }
  bool says(const char* code) const {
    NodeStatus status;
    work.describe(status);
    return std::ranges::any_of(status.problems, [code](const Problem& each) { return std::string_view(each.code.text()) == code; });
  }

  DataSeen seen;
  std::uint64_t count = 0;
  std::function<void(Report&)> of_own = [](Report&) {};
  std::function<void(Report&)> of_primary = [](Report&) {};
};

TEST_F(LadderTest, RestartsThenRewindsThenClones) {
  comparison.fit = Fit::kCanRewind;
  EXPECT_EQ(remedies(seconds(110)), "");
  EXPECT_TRUE(says("standby-stuck"));
  EXPECT_EQ(remedies(seconds(30)), "restart ");
  EXPECT_EQ(remedies(seconds(130)), "rewind ");
  EXPECT_EQ(remedies(seconds(130)), "clone ");
}

TEST_F(LadderTest, NewCopyThatStandsStillNeedsAnOperator) {
  EXPECT_EQ(remedies(minutes(5)), "restart clone ");
  seen.database.never_worked = true;
  EXPECT_EQ(remedies(minutes(20)), "restart ");
  EXPECT_TRUE(says("remedy-failed"));
  EXPECT_FALSE(turn_is_taken());
}

TEST_F(LadderTest, MissingWalNeedsNoPatienceAndMayHappenAgain) {
  comparison.fit = Fit::kWalIsGone;
  EXPECT_EQ(remedies(seconds(45)), "clone ");
  seen.database.never_worked = true;
  EXPECT_EQ(remedies(seconds(45)), "clone ");
}

TEST_F(LadderTest, OwnCommitsAreNeverRewound) {
  comparison = {"", Fit::kCanRewind, true};
  EXPECT_TRUE(remedies(seconds(45)).starts_with("keep ")) << "nor does a restart come first";
}

TEST_F(LadderTest, OnlyARestartNeedsNoSoundPrimary) {
  comparison.fit = Fit::kCanRewind;
  of_primary = [](Report& said) { said.verified_for = {}; };
  EXPECT_EQ(remedies(minutes(20)), "restart ");
}

TEST_F(LadderTest, ProgressOfAnyKindNeedsNoRemedy) {
  of_own = [this](Report& said) { said.replayed = ++count; };
  EXPECT_EQ(remedies(minutes(10)), "");
  of_own = [this](Report& said) { said.marks["copied"] = ++count / 100; };
  EXPECT_EQ(remedies(minutes(10)), "");
}

TEST_F(LadderTest, WorkThatKeepsBeginningAgainIsNoProgress) {
  of_own = [this](Report& said) { said.marks["segment"] = 1 + ++count % 40; };
  EXPECT_EQ(remedies(minutes(4)), "restart ");
}

TEST_F(LadderTest, OneNewAttemptMayLowerSeveralMarks) {
  of_own = [](Report& said) { said.marks = {{"a", 9000}, {"b", 9000}, {"segment", 9000}}; };
  EXPECT_EQ(remedies(seconds(10)), "");
  of_own = [this](Report& said) { said.marks = {{"a", 1}, {"b", 1}, {"segment", ++count}}; };
  EXPECT_EQ(remedies(minutes(5)), "");
}

TEST_F(LadderTest, IdleStandbyIsUseful) {
  seen.database_works = true;
  EXPECT_EQ(remedies(minutes(20)), "");
  EXPECT_FALSE(says("standby-stuck"));
}

TEST_F(LadderTest, StuckReplayGoesOnlyIfCommitsDoNotNeedIt) {
  seen.database_works = true;
  of_own = [](Report& said) { said.replayed = 1; };
  standbys.erase("n3");
  EXPECT_EQ(remedies(minutes(10)), "");
  standbys["n3"] = true;
  EXPECT_EQ(remedies(seconds(10)), "restart ");
}

TEST_F(LadderTest, HeldReplayIsLeftAlone) {
  of_own = [](Report& said) { said.replay_is_held = true; };
  EXPECT_EQ(remedies(minutes(20)), "");
  EXPECT_FALSE(says("standby-stuck"));
}

TEST_F(LadderTest, TroubleOfTheMachineStopsIt) {
  seen.blames_machine = true;
  EXPECT_EQ(remedies(minutes(20)), "");
}

TEST_F(LadderTest, FullStandbyClonesOnlyIfItsWalIsGone) {
  seen.blames_machine = true;
  of_own = [](Report& said) { said.lacks_mb = 100; };
  EXPECT_EQ(remedies(minutes(20)), "");
  EXPECT_FALSE(says("standby-stuck"));
  comparison.fit = Fit::kWalIsGone;
  EXPECT_EQ(remedies(seconds(25)), "clone ");
}

TEST_F(LadderTest, TimeWithoutThePrimaryDoesNotCount) {
  comparison.obstacle = "no connection";
  EXPECT_EQ(remedies(minutes(20)), "");
  EXPECT_TRUE(says("standby-stuck"));
  comparison = {};
  EXPECT_EQ(remedies(seconds(100)), "");
  EXPECT_EQ(remedies(seconds(30)), "restart ");
}

TEST_F(LadderTest, BeginsAtTheBottomAfterItHasWorked) {
  EXPECT_EQ(remedies(seconds(140)), "restart ");
  seen.database_works = true;
  EXPECT_EQ(remedies(minutes(6)), "");
  seen.database_works = false;
  EXPECT_EQ(remedies(seconds(140)), "restart ");
}

}  // namespace
}  // namespace fluxpg::supervisor

#include <gmock/gmock.h>

#include "tests/unit/supervisor/core/postgres/maintenance/placement_fixture.hpp"

namespace fluxpg::supervisor {
namespace {

using std::chrono::hours;
using ::testing::HasSubstr;

class PrimarysPlace : public test::PlacementFixture {
 protected:
  std::string suggested() const {
    std::string all;
    for (const Suggestion& each : status().suggestions) all += each.code + " " + each.node + ";";
    return all;
  }
  // Looks every three seconds for a week, with the traffic that `vary` sets. Returns how often another node was the better place.
  int better_in_a_week(const std::function<void()>& vary) {
    int count = 0;
    for (const TimePoint end = core.now.boot + hours(7 * 24); core.now.boot < end; core.pass(seconds(3))) {
      vary();
      each_step();
      core.asked();
      count += work.placement().target().empty() ? 0 : 1;
    }
    return count;
  }
  double up_to(std::uint64_t most) { return static_cast<double>(core.random.below(most)); }
  // With a late answer now and then.
  std::uint32_t jittered(std::uint32_t ms) {
    return ms + static_cast<std::uint32_t>(core.random.below(core.random.below(20) == 0 ? 500 : 2 + ms / 3));
  }
};

TEST_F(PrimarysPlace, MovesAfterTenMinutesAndSaysWhy) {
  EXPECT_EQ(moves(minutes(10)), "");
  EXPECT_EQ(moves(seconds(5)), "n1 to n2");
  EXPECT_THAT(core.etcd.keys.at(record::maintenance_lock_key("app")).value, ::testing::EndsWith(" placement n1 n1"));
  EXPECT_TRUE(rests());
  const Activity doing = status().doing.at(0);
  EXPECT_EQ(doing.kind, Activity::Kind::kMove);
  EXPECT_EQ(doing.brief, "the primary moves from n1 to n2, where an average statement waits 6 ms for the network instead of 66 ms");
}

TEST_F(PrimarysPlace, TwinWhoseOriginalIsUnknownIsNoPlace) {
  gossip::NodeInfo twin = core.member_info(2);
  twin.roles = {.standing = static_cast<std::uint32_t>(Standing::kTwin)};
  core.hears(twin);
  core.config.placement.primary_on = twin.address;
  EXPECT_EQ(moves(minutes(12)), "");
}

TEST_F(PrimarysPlace, GainMustBeHalf) {
  traffic.loads = {{"n1", {30, 0}}, {"n2", {50, 0}}};
  EXPECT_EQ(moves(minutes(12)), "");
  traffic.loads["n1"].trips = 25;
  EXPECT_EQ(moves(minutes(11)), "n1 to n2");
}

TEST_F(PrimarysPlace, GainMustBeTenMilliseconds) {
  round_trip = [](int, int) { return 9U; };
  EXPECT_EQ(moves(minutes(12)), "");
  round_trip = [](int, int) { return 11U; };
  EXPECT_EQ(moves(minutes(12)), "n1 to n2");
}

TEST_F(PrimarysPlace, BreakInTheGainBeginsItsTimeAgain) {
  EXPECT_EQ(moves(minutes(9)), "");
  const Traffic busy = std::exchange(traffic, {{{"n1", {50, 5}}}, 1, true});
  run(seconds(3));
  traffic = busy;
  EXPECT_EQ(moves(minutes(9)), "");
  EXPECT_EQ(moves(minutes(2)), "n1 to n2");
}

TEST_F(PrimarysPlace, TwoEquallyGoodNodesDoNotBlockEachOther) {
  round_trip = [](int a, int) { return a == 1 ? 100U : 2U; };
  std::string all;
  for (int minute = 0; minute < 11; ++minute) {
    traffic.loads = {{minute % 2 == 0 ? "n2" : "n3", {50, 5}}};
    all += moves(minutes(1));
  }
  EXPECT_EQ(all, "n1 to n2");
}

TEST_F(PrimarysPlace, TrickleMovesNothing) {
  traffic.loads = {{"n2", {1.5, 0}}};
  EXPECT_EQ(moves(minutes(12)), "");
}

TEST_F(PrimarysPlace, ManyClientsOfUnknownOriginMoveNothing) {
  traffic.loads[""] = {10, 0};
  EXPECT_EQ(moves(minutes(12)), "");
  traffic.loads[""] = {2, 0};
  EXPECT_EQ(moves(minutes(11)), "n1 to n2");
}

TEST_F(PrimarysPlace, CommitsWouldWaitForADistantStandby) {
  round_trip = [](int a, int b) { return a == 1 && b == 3 ? 2U : 60U; };
  traffic.loads = {{"n2", {50, 40}}};
  EXPECT_EQ(moves(minutes(12)), "");
  traffic.confirmations = 0;
  EXPECT_EQ(moves(minutes(11)), "n1 to n2");
}

TEST_F(PrimarysPlace, OldCountsMoveNothing) {
  run(minutes(1));
  reports = [](std::uint8_t node, auto&) { return node != 1; };
  EXPECT_EQ(moves(minutes(12)), "");
}

TEST_F(PrimarysPlace, LateAnswersAreNoDistance) {
  round_trip = [](int, int) { return 1U; };
  reports = [](std::uint8_t node, PlacementReport& said) {
    if (node == 2) said.round_trips_ms["n1"] = 80;  // its daemon is starved
    return true;
  };
  EXPECT_EQ(moves(minutes(12)), "");
}

TEST_F(PrimarysPlace, CutLinkMovesNothing) {
  reports = [](std::uint8_t node, PlacementReport& said) {
    if (node == 2) said.round_trips_ms.erase("n3");
    return true;
  };
  EXPECT_EQ(moves(minutes(12)), "");
}

TEST_F(PrimarysPlace, UnfitNodeIsNoCandidate) {
  using supervisor::health::Report;
  for (const auto ail : {+[](Report& r) { r.roomy = false; }, +[](Report& r) { r.damage_id = 7; }, +[](Report& r) { r.streams = false; }}) {
    change_vitals = [ail](std::uint8_t node, Report& said) { node == 2 ? ail(said) : void(); };
    EXPECT_EQ(moves(minutes(11)), "");
  }
  change_vitals = [](std::uint8_t, Report&) {};
  core.etcd.put("/service/app/members/n2", R"({"tags":{"nofailover":true}})");
  EXPECT_EQ(moves(minutes(11)), "");
  EXPECT_TRUE(status().doing.empty());
}

TEST_F(PrimarysPlace, WaitsForTheRoundTripsOfEachNode) {
  reports = [](std::uint8_t node, auto&) { return node != 3; };
  EXPECT_EQ(moves(minutes(12)), "");
  EXPECT_THAT(waits_for(), HasSubstr("the round trips of n3"));
}

TEST_F(PrimarysPlace, AllNodesMustHaveOneSetting) {
  reports = [](std::uint8_t node, PlacementReport& said) { return said.primary_on = node == 3 ? "off" : "", true; };
  EXPECT_EQ(moves(minutes(12)), "");
  EXPECT_EQ(waits_for(), "the same PRIMARY_ON on n3");
}

TEST_F(PrimarysPlace, WaitsForEveryNode) {
  standbys.erase("n3");
  EXPECT_EQ(moves(minutes(12)), "");
  EXPECT_EQ(waits_for(), "n3 to catch up with the primary");
  standbys["n3"] = true;
  EXPECT_EQ(moves(seconds(5)), "n1 to n2");
}

TEST_F(PrimarysPlace, OlderClusterGetsASuggestion) {
  traffic.moves_by_default = false;
  EXPECT_EQ(moves(minutes(12)), "");
  EXPECT_EQ(suggested(), "move-primary n2;local-reads n2;");
  EXPECT_THAT(status().suggestions.at(0).text, HasSubstr("6 ms for the network instead of 66 ms. Run `fluxpgctl switchover n2`"));
  EXPECT_TRUE(status().problems.empty() && status().warnings.empty());
  core.config.placement.primary_on = kOnClients;
  EXPECT_EQ(moves(seconds(5)), "n1 to n2");
}

TEST_F(PrimarysPlace, OffMovesAndPrefersNothing) {
  core.config.placement.primary_on = kOnAnyNode;
  traffic.loads = {{"n3", {50, 5}}};
  EXPECT_EQ(moves(minutes(12)), "");
  EXPECT_EQ(suggested(), "local-reads n3;");
  work.take(core.now, WorkOrdered{Work::kSwitchover});
  EXPECT_EQ(moves(seconds(3)), "n1 to n2");
}

TEST_F(PrimarysPlace, FirstFitNamedNodeGetsItWithoutTraffic) {
  core.config.placement.primary_on = "n9,n2,198.18.0.3,n1";
  traffic.loads.clear();
  change_vitals = [](std::uint8_t node, auto& said) { said.roomy = node != 2; };
  EXPECT_EQ(moves(minutes(11)), "n1 to n3");
  EXPECT_EQ(status().doing.at(0).brief, "the primary moves from n1 to n3, which PRIMARY_ON prefers");
}

TEST_F(PrimarysPlace, NamedPrimaryStaysDespiteItsClients) {
  core.config.placement.primary_on = "n1,n2";
  EXPECT_EQ(moves(minutes(12)), "");
  core.config.placement.primary_on = "n9";
  run(seconds(2));
  EXPECT_THAT(suggested(), HasSubstr("unknown-primary-on"));
}

TEST_F(PrimarysPlace, SwitchoverPrefersTheClientsAndBeginsTheRest) {
  traffic.loads = {{"n3", {50, 5}}};
  change_vitals = [](std::uint8_t node, auto& said) { said.replayed -= node == 3 ? 100'000 : 0; };
  run(seconds(3));
  work.take(core.now, WorkOrdered{Work::kSwitchover});
  EXPECT_EQ(moves(seconds(3)), "n1 to n3");
  EXPECT_TRUE(rests());
}

TEST_F(PrimarysPlace, SoundSuccessorComesBeforeTheCheapest) {
  change_vitals = [](std::uint8_t node, auto& said) { said.damage_id = node == 2 ? 7 : 0; };
  run(seconds(3));
  work.take(core.now, WorkOrdered{Work::kSwitchover});
  EXPECT_EQ(moves(seconds(3)), "n1 to n3");
}

TEST_F(PrimarysPlace, ObstaclesMustBeFresh) {
  run(minutes(9));
  obstacle.reset();
  EXPECT_EQ(moves(minutes(3)), "");
  EXPECT_TRUE(asks_for_obstacles());
  obstacle = "";
  EXPECT_EQ(moves(seconds(5)), "n1 to n2");
}

TEST_F(PrimarysPlace, ObstacleAtTheLastMomentCostsNoRest) {
  before_write = [this] { work.placement().take(MoveObstacleSeen{core.now.boot, *(obstacle = "a lock")}); };
  EXPECT_EQ(moves(minutes(11)), "");
  EXPECT_EQ(waits_for(), "a lock");
  EXPECT_FALSE(turn_is_taken());
  before_write = [] {};
  obstacle = "";
  EXPECT_EQ(moves(minutes(2)), "") << "the obstacle has lasted, so the traffic is counted anew";
  EXPECT_EQ(moves(seconds(5)), "n1 to n2");
}

TEST_F(PrimarysPlace, MoveFollowsAShortObstacleAtOnce) {
  run(seconds(595));
  obstacle = "a lock";
  EXPECT_EQ(moves(seconds(20)), "");
  obstacle = "";
  EXPECT_EQ(moves(seconds(5)), "n1 to n2");
}

TEST_F(PrimarysPlace, PrimaryDoesNotFollowAJobThatHasEnded) {
  obstacle = "a lock";
  EXPECT_EQ(moves(minutes(20)), "");
  obstacle = "";
  EXPECT_EQ(moves(seconds(110)), "") << "the average still has the job's traffic";
  traffic.loads = {{"n1", {5, 0}}};
  EXPECT_EQ(moves(minutes(5)), "");
}

TEST_F(PrimarysPlace, LongLocalTransactionHoldsTheMoveUp) {
  local_transactions[3] = seconds(6);
  EXPECT_EQ(moves(minutes(11)), "");
  EXPECT_EQ(waits_for(), "a moment without a long transaction on a standby");
  local_transactions[3] = seconds(5);
  EXPECT_EQ(moves(seconds(110)), "") << "it may have been a job, so the traffic is counted anew";
  EXPECT_EQ(moves(seconds(20)), "n1 to n2");
}

TEST(LocalReadsGain, HalfOfTheTripsMustBecomeLocal) {
  EXPECT_TRUE(is_worth_local_reads({60, 10}, 60));
  EXPECT_FALSE(is_worth_local_reads({60, 11}, 60));
}

TEST_F(PrimarysPlace, FirstChoiceMayBeFitALittleLater) {
  core.config.placement.primary_on = "n2,n3";
  change_vitals = [](std::uint8_t node, auto& said) { said.roomy = node != 2; };
  run(minutes(1));
  change_vitals = [](std::uint8_t, auto&) {};
  EXPECT_EQ(moves(minutes(11)), "n1 to n2");
}

TEST_F(PrimarysPlace, RestOutlastsTheDaemon) {
  core.config.placement.move_rest = minutes(30);
  EXPECT_EQ(moves(minutes(11)), "n1 to n2");
  refuse();
  run(minutes(2));
  work = Maintenance(judge, sound);
  EXPECT_EQ(moves(minutes(29)), "");
  EXPECT_THAT(waits_for(), HasSubstr("rest after the last switchover"));
  EXPECT_FALSE(asks_for_obstacles());
  EXPECT_EQ(moves(minutes(2)), "n1 to n2");
}

TEST_F(PrimarysPlace, RestThatHasJustBegunStopsTheMove) {
  before_write = [this] { core.etcd.put(record::moved_key("app"), "switchover"); };
  EXPECT_EQ(moves(minutes(12)), "");
}

TEST_F(PrimarysPlace, StatusHasRoundTripsAndSuggestsLocalReads) {
  round_trip = [](int a, int b) { return a == 1 && b == 3 ? 9U : 60U; };
  traffic.loads = {{"n1", {50, 5}}, {"n2", {50, 5}}, {"n3", {50, 5}}};
  run(seconds(3));
  std::vector<std::optional<std::uint32_t>> round_trips;
  for (const MemberRow& row : status().members) round_trips.push_back(row.round_trip_ms);
  EXPECT_THAT(round_trips, ::testing::ElementsAre(0U, 60U, 9U));
  EXPECT_EQ(suggested(), "local-reads n2;");
  traffic.loads["n2"].commits = 20;
  run(seconds(3));
  EXPECT_EQ(suggested(), "") << "its clients mostly write";
  traffic.loads["n2"].commits = 5;
  reports = [](std::uint8_t, PlacementReport& said) { return said.reads_locally = true; };
  run(seconds(3));
  EXPECT_EQ(suggested(), "");
}

TEST_F(PrimarysPlace, EqualTrafficMovesNothingInAWeek) {
  round_trip = [this](int a, int b) { return jittered(a == 1 && b == 2 ? 40 : 60); };
  const auto vary = [this] {
    for (const char* name : {"n1", "n2", "n3"}) traffic.loads[name] = {5 + up_to(100), up_to(5)};
  };
  EXPECT_EQ(better_in_a_week(vary), 0);
  traffic.loads = {{"n2", {50, 5}}};
  EXPECT_EQ(moves(minutes(11)), "n1 to n2") << "the same jitter does not hide a real gain";
}

TEST_F(PrimarysPlace, OneBridgeMovesNothingInAWeek) {
  round_trip = [this](int, int) { return jittered(0); };
  EXPECT_EQ(better_in_a_week([this] { traffic.loads = {{"n2", {5 + up_to(1000), up_to(5)}}}; }), 0);
}

}  // namespace
}  // namespace fluxpg::supervisor

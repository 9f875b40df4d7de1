#include <gtest/gtest.h>

#include "supervisor/core/etcd/membership/planner.hpp"
#include "supervisor/core/etcd/membership/planner_input.hpp"
#include "supervisor/core/observation/eviction_count.hpp"

namespace fluxpg::supervisor::test {
namespace {

record::Record closed(record::Kind kind, record::Outcome outcome, record::Rule rule = record::Rule::kUnlisted) {
  record::Record record;
  record.change.kind = kind;
  record.change.rule = rule;
  record.outcome = outcome;
  return record;
}

TEST(UnreplacedEvictions, LaterPromotionReplacesEvictedVoter) {
  using record::Kind;
  const auto removed = closed(Kind::kRemove, record::Outcome::kDone);
  const auto promoted = closed(Kind::kPromote, record::Outcome::kDone, record::Rule::kSeatEmpty);
  EXPECT_EQ(unreplaced_evictions({}), 0U);
  EXPECT_EQ(unreplaced_evictions({removed, removed}), 2U);
  EXPECT_EQ(unreplaced_evictions({promoted, removed, removed}), 1U);
  EXPECT_EQ(unreplaced_evictions({removed, promoted, promoted}), 1U) << "a promotion before the eviction does not count";
}

TEST(UnreplacedEvictions, OnlyCompletedRemovalsOfVotersCount) {
  using record::Kind;
  EXPECT_EQ(unreplaced_evictions({closed(Kind::kRemove, record::Outcome::kRefuted), closed(Kind::kRemove, record::Outcome::kVoid)}), 0U);
  EXPECT_EQ(unreplaced_evictions({closed(Kind::kRemove, record::Outcome::kDone, record::Rule::kGhostLearner)}), 0U);
  EXPECT_EQ(unreplaced_evictions({closed(Kind::kPromote, record::Outcome::kRefused), closed(Kind::kRemove, record::Outcome::kDone)}), 1U);
  EXPECT_EQ(unreplaced_evictions({closed(Kind::kAddLearner, record::Outcome::kDone), closed(Kind::kRemove, record::Outcome::kDone)}), 1U);
}

TEST(EvictionBudget, SmallerAppNeedsNoReplacements) {
  MemberFacts dead;
  dead.name = "n1";
  dead.silent_for = minutes(5);
  dead.presence = discovery::Presence::kUnlisted;
  MemberFacts live;
  live.alive = true;
  PlanInput input{{dead, live, live}, {}, {}, {}, 5, 2, false};
  EXPECT_FALSE(plan(input, {}).change);
  input.instances = 3;
  EXPECT_TRUE(plan(input, {}).change);
}

// ---- eviction counters ----

TEST(EvictionCount, CountsEvictionsClosedAfterStart) {
  using record::Kind;
  std::vector<record::Record> history;
  EvictionCount count;
  const auto end = [&](record::Record record) {
    record.epoch = Epoch{history.size() + 10};
    history.insert(history.begin(), std::move(record));
    count.look(history);
    count.look(history);
  };
  end(closed(Kind::kRemove, record::Outcome::kDone));  // before this daemon started
  EXPECT_EQ(count.counters().size(), 1U) << "only unlisted_evictions_of_many";
  end(closed(Kind::kRemove, record::Outcome::kDone));
  end(closed(Kind::kRemove, record::Outcome::kRefuted, record::Rule::kAbandoned));
  end(closed(Kind::kRemove, record::Outcome::kDone));
  end(closed(Kind::kRemove, record::Outcome::kDone, record::Rule::kGhostLearner));
  end(closed(Kind::kRemove, record::Outcome::kDone, record::Rule::kLeave));
  end(closed(Kind::kPromote, record::Outcome::kDone, record::Rule::kSeatEmpty));
  const std::map<std::string, std::uint64_t> expected{
      {"evictions.consent.refuted", 1}, {"evictions.unlisted.done", 2}, {"unlisted_evictions_of_many", 0}};
  EXPECT_EQ(count.counters(), expected);
}

TEST(EvictionCount, CountsFirstEvictionOfNewCluster) {
  EvictionCount count;
  count.look({});
  record::Record record = closed(record::Kind::kRemove, record::Outcome::kDone);
  record.epoch = Epoch{16};
  count.look({record});
  EXPECT_EQ(count.counters().at("evictions.unlisted.done"), 1U);
}

TEST(EvictionCount, CountsUnlistedVotersOfLargeClusterSeparately) {
  EvictionCount count;
  count.look({});
  record::Record record = closed(record::Kind::kRemove, record::Outcome::kDone);
  record.epoch = Epoch{16};
  record.electorate.voters.resize(5);
  count.look({record});
  EXPECT_EQ(count.counters().at("unlisted_evictions_of_many"), 0U);
  record.epoch = Epoch{17};
  record.electorate.voters.resize(6);
  count.look({record});
  EXPECT_EQ(count.counters().at("unlisted_evictions_of_many"), 1U);
}

}  // namespace
}  // namespace fluxpg::supervisor::test

#include "supervisor/core/observation/etcd_view.hpp"

#include "tests/unit/supervisor/core/fixture.hpp"

namespace fluxpg::supervisor::test {
namespace {

TEST(EtcdView, HasMembersKeysAndNodesOfMembers) {
  CoreFixture core;
  EXPECT_EQ(core.view.electorate(), (verdict::Electorate{kCluster, {MemberId{1}, MemberId{2}, MemberId{3}}}));
  EXPECT_TRUE(core.view.list_is_current(core.now));
  EXPECT_TRUE(core.view.keys_are_current(core.now));
  EXPECT_EQ(core.view.keys().at(MemberId{2}), node_id(2));
  EXPECT_TRUE(core.view.founded_read());
  EXPECT_FALSE(core.view.founded());
}

TEST(EtcdView, LearnerIsNoVoter) {
  CoreFixture core;
  core.etcd.members[2].learner = true;
  core.read();
  EXPECT_EQ(core.view.electorate().voters.size(), 2U);
}

TEST(EtcdView, AnswersExpire) {
  CoreFixture core;
  core.pass(seconds(3));
  EXPECT_FALSE(core.view.own_answers(core.now));
  core.pass(seconds(5));
  EXPECT_FALSE(core.view.list_is_current(core.now));
  core.pass(seconds(4));
  EXPECT_FALSE(core.view.keys_are_current(core.now));
}

TEST(EtcdView, AnswersOfOtherClusterAreIgnored) {
  CoreFixture core;
  core.etcd.cluster = ClusterId{0xbad};
  core.etcd.members.pop_back();
  core.pass(seconds(1));
  core.read();
  EXPECT_EQ(core.view.list().header.cluster, kCluster);
  EXPECT_EQ(core.view.list().members.size(), 3U);
  EXPECT_NE(core.view.problem().find("was expected"), std::string::npos) << core.view.problem();
}

TEST(EtcdView, MalformedRecordIsReported) {
  CoreFixture core;
  core.etcd.put(record::record_key("app"), "{\"half\":");
  core.read();
  EXPECT_FALSE(core.view.record());
  EXPECT_TRUE(core.view.record_revision()) << "its revision is known, so no write can replace it unseen";
  EXPECT_NE(core.view.problem(), "");
  core.etcd.keys.erase(record::record_key("app"));
  core.read();
  EXPECT_EQ(core.view.problem(), "");
}

TEST(EtcdView, MalformedRemoverKeyCountsAsHeld) {
  CoreFixture core;
  core.etcd.put(record::remover_key("app"), "?");
  core.read();
  EXPECT_TRUE(core.view.remover());
  EXPECT_NE(core.view.problem(), "");
}

TEST(EtcdView, LocalMemberListIsShownButNotCurrent) {
  CoreFixture core;
  core.pass(seconds(1));
  core.view.refresh_soon();
  core.view.tick(core.now, {}, kCluster, core.out);
  const auto status = core.asked();
  core.view.handle(core.now, std::get<ViewStep>(status.at(0).purpose), core.etcd.answer(status[0].call), core.out);
  const auto list = core.asked();
  ASSERT_TRUE(std::get<etcd::ListMembers>(list.at(0).call).linearizable);
  core.view.handle(core.now, std::get<ViewStep>(list[0].purpose), failure(etcd::ErrorKind::kTimeout), core.out);
  const auto local = core.asked();
  ASSERT_FALSE(std::get<etcd::ListMembers>(local.at(0).call).linearizable);
  core.etcd.members.pop_back();
  core.view.handle(core.now, std::get<ViewStep>(local[0].purpose), core.etcd.answer(local[0].call), core.out);
  EXPECT_EQ(core.view.list().members.size(), 2U);
  EXPECT_FALSE(core.view.list_is_linearizable());
  EXPECT_FALSE(core.view.list_is_current(core.now));
  EXPECT_TRUE(core.asked().empty()) << "keys are not read without a quorum";
}

TEST(EtcdView, FailedKeyReadLeavesKeysOutdated) {
  CoreFixture core;
  core.pass(seconds(13));
  core.view.refresh_soon();
  core.view.tick(core.now, {}, kCluster, core.out);
  for (int i = 0; i < 3; ++i) {
    for (const Asked& one : core.asked()) {
      const bool range = std::holds_alternative<etcd::Range>(one.call);
      core.view.handle(core.now, std::get<ViewStep>(one.purpose), range ? failure(etcd::ErrorKind::kTimeout) : core.etcd.answer(one.call),
                       core.out);
    }
  }
  EXPECT_TRUE(core.view.list_is_current(core.now));
  EXPECT_FALSE(core.view.keys_are_current(core.now));
}

// Returns how many keys were asked for. Without a quorum, etcd still answers what needs none.
std::size_t keys_read_in(CoreFixture& core, int cycles, bool has_quorum = true) {
  std::size_t count = 0;
  for (int cycle = 0; cycle < cycles; ++cycle) {
    core.pass(seconds(1));
    core.view.tick(core.now, {}, kCluster, core.out);
    for (auto asked = core.asked(); !asked.empty(); asked = core.asked()) {
      const etcd::Call& call = asked[0].call;
      const auto* list = std::get_if<etcd::ListMembers>(&call);
      const bool fails = !has_quorum && list != nullptr && list->linearizable;
      count += calls<etcd::Range>(asked).size();
      core.view.handle(core.now, std::get<ViewStep>(asked[0].purpose), fails ? failure(etcd::ErrorKind::kTimeout) : core.etcd.answer(call),
                       core.out);
    }
  }
  return count;
}

TEST(EtcdView, UnchangedKeysStayCurrentWithoutAReading) {
  CoreFixture core;
  keys_read_in(core, 9);
  EXPECT_EQ(keys_read_in(core, 60), 0U);
  EXPECT_TRUE(core.view.keys_are_current(core.now));
  core.etcd.put(record::paused_key("app"), "");
  keys_read_in(core, 1);
  EXPECT_TRUE(core.view.paused());
}

TEST(EtcdView, KeptDatabaseIsReadWithoutAFurtherChange) {
  CoreFixture core;
  const verdict::DatabaseCopy kept{"7", node_id(1), 1, 500};
  core.etcd.put(record::founded_key("app"), record::to_json(record::Founded{"token", kCluster, 1, {}, 0, kept}));
  core.etcd.put(record::patroni_initialize_key("app"), "7");
  keys_read_in(core, 12);
  EXPECT_EQ(core.view.database(), "7");
}

TEST(EtcdView, AnswerOfOtherClusterIsForgottenWithoutAChange) {
  CoreFixture core;
  keys_read_in(core, 9);
  core.etcd.cluster = ClusterId{0xbad};
  keys_read_in(core, 1);
  EXPECT_NE(core.view.problem(), "");
  core.etcd.cluster = kCluster;
  keys_read_in(core, 9);
  EXPECT_EQ(core.view.problem(), "");
}

TEST(EtcdView, UnchangedRevisionProvesNothingWithoutAQuorum) {
  CoreFixture core;
  keys_read_in(core, 12, false);
  EXPECT_FALSE(core.view.keys_are_current(core.now));
}

TEST(EtcdView, NodeWithoutEtcdReadsThroughOtherMember) {
  CoreFixture core(0);
  const EtcdTarget remote = Observation::etcd_of(info_of(2));
  core.view.tick(core.now, {remote}, {}, core.out);
  const auto status = core.asked();
  EXPECT_TRUE(status.at(0).target.own);
  core.view.handle(core.now, std::get<ViewStep>(status[0].purpose), failure(etcd::ErrorKind::kUnreachable), core.out);
  const auto list = core.asked();
  ASSERT_EQ(calls<etcd::ListMembers>(list).size(), 1U);
  EXPECT_EQ(list[0].target.host_name, host_name(node_id(2)));
}

TEST(EtcdView, NoRequestWithoutOtherMember) {
  CoreFixture core(0);
  core.view.tick(core.now, {}, {}, core.out);
  const auto status = core.asked();
  core.view.handle(core.now, std::get<ViewStep>(status.at(0).purpose), failure(etcd::ErrorKind::kUnreachable), core.out);
  EXPECT_TRUE(core.asked().empty());
}

// The keys are read one after the other. A change in between must be found in the next cycle, not six seconds later.
TEST(EtcdView, ChangeDuringCycleIsReadInNextOne) {
  CoreFixture core;
  core.pass(seconds(1));
  core.view.refresh_soon();
  core.view.tick(core.now, {}, kCluster, core.out);
  for (int i = 0; i < 10; ++i) {
    for (const Asked& one : core.asked()) {
      const auto* range = std::get_if<etcd::Range>(&one.call);
      if (range != nullptr && range->key == record::paused_key("app")) {
        core.etcd.put(record::remover_key("app"), record::to_json(record::RemoverKey{node_id(2), MemberId{2}}));
      }
      core.view.handle(core.now, std::get<ViewStep>(one.purpose), core.etcd.answer(one.call), core.out);
    }
  }
  EXPECT_FALSE(core.view.remover());
  core.pass(seconds(1));
  core.view.tick(core.now, {}, kCluster, core.out);
  for (int i = 0; i < 10; ++i) {
    for (const Asked& one : core.asked()) core.view.handle(core.now, std::get<ViewStep>(one.purpose), core.etcd.answer(one.call), core.out);
  }
  EXPECT_TRUE(core.view.remover());
}

TEST(EtcdView, OlderReadDoesNotReplaceOwnWrite) {
  CoreFixture core;
  record::Record mine;
  mine.change.name = "mine";
  core.view.note_record(core.now, mine, Epoch{static_cast<std::uint64_t>(core.etcd.revision) + 1});
  core.read();
  ASSERT_TRUE(core.view.record());
  EXPECT_EQ(core.view.record()->change.name, "mine");
}

// The eviction budget counts evictions in the history. A missing entry would allow one eviction too many.
TEST(EtcdView, HistoryOlderThanOwnWriteIsReadAgain) {
  CoreFixture core;
  core.etcd.put(record::record_key("app"), record::to_json(record::Record{}));
  core.pass(seconds(1));
  core.view.refresh_soon();
  core.view.tick(core.now, {}, kCluster, core.out);
  for (int i = 0; i < 10; ++i) {
    for (const Asked& one : core.asked()) {
      const etcd::Result answer = core.etcd.answer(one.call);
      const auto* range = std::get_if<etcd::Range>(&one.call);
      if (range != nullptr && range->key == record::history_prefix("app")) {  // closed while the answer is under way
        record::Record closed;
        closed.change = {record::Kind::kRemove, MemberId{3}, node_id(3), "n3", "", record::Rule::kUnlisted, ""};
        closed.electorate = core.view.electorate();
        closed.certificate = core.certificate(MemberId{3}, {1, 2});
        closed.remover = closed.closed_by = node_id(1);
        closed.outcome = record::Outcome::kDone;
        core.etcd.put(record::record_key("app"), record::to_json(closed));
        const Epoch epoch{static_cast<std::uint64_t>(core.etcd.revision)};
        core.etcd.put(record::history_key("app", epoch), record::to_json(closed));
        core.view.note_record(core.now, closed, epoch);
      }
      core.view.handle(core.now, std::get<ViewStep>(one.purpose), answer, core.out);
    }
  }
  EXPECT_TRUE(core.view.history().empty());
  EXPECT_FALSE(core.view.history_is_current());
  core.pass(seconds(1));
  core.read();
  EXPECT_EQ(core.view.history().size(), 1U);
  EXPECT_TRUE(core.view.history_is_current());
}

TEST(EtcdView, FullHistoryNamesOldestDecision) {
  CoreFixture core;
  core.view = EtcdView("app", 2);
  core.etcd.put(record::history_key("app", Epoch{7}), record::to_json(record::Record{}));
  core.read();
  EXPECT_EQ(core.view.history_overflow(), "");
  CoreFixture full;
  full.view = EtcdView("app", 2);
  full.etcd.put(record::history_key("app", Epoch{7}), record::to_json(record::Record{}));
  full.etcd.put(record::history_key("app", Epoch{8}), record::to_json(record::Record{}));
  full.read();
  EXPECT_EQ(full.view.history_overflow(), record::history_key("app", Epoch{7}));
}

}  // namespace
}  // namespace fluxpg::supervisor::test

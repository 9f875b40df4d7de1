// The decision record: which node may open it, call etcd for it, and close it.
#include "tests/unit/supervisor/core/etcd/membership/change_fixture.hpp"

namespace fluxpg::supervisor::test {
namespace {

TEST_F(ChangeExecutorTest, OpeningComparesRemoverKeyAndRecord) {
  be_remover();
  open_removal();
  const auto asked = core.asked();
  const auto txn = calls<etcd::Txn>(asked).at(0);
  ASSERT_EQ(txn.compares.size(), 2U);
  EXPECT_EQ(txn.compares[0].key, record::remover_key("app"));
  EXPECT_EQ(txn.compares[0].what, etcd::Compare::What::kModRevision);
  EXPECT_EQ(txn.compares[0].equals, lease.revision());
  EXPECT_EQ(txn.compares[1].key, record::record_key("app"));
  EXPECT_EQ(txn.compares[1].what, etcd::Compare::What::kModRevision);
  EXPECT_EQ(txn.compares[1].equals, 0);
  EXPECT_TRUE(asked[0].target.own);
}

TEST_F(ChangeExecutorTest, RecordChangedSinceBallotIsNotOverwritten) {
  be_remover();
  for (const auto meanwhile : {record::Outcome::kVoid, record::Outcome::kRefused}) {  // first without an earlier record, then with one
    open_removal();
    core.etcd.put(record::record_key("app"), record::to_json(removal(meanwhile)));
    answer_all();
    EXPECT_EQ(stored().outcome, meanwhile);
  }
}

TEST_F(ChangeExecutorTest, OverwrittenRemoverKeyPreventsOpening) {
  be_remover();
  open_removal();
  overwrite_remover_key();
  answer_all();
  EXPECT_EQ(core.etcd.keys.count(record::record_key("app")), 0U);
}

TEST_F(ChangeExecutorTest, RemovalIsCarriedOutAndAddedToHistory) {
  be_remover();
  open_removal();
  run();
  EXPECT_EQ(core.etcd.members.size(), 2U);
  EXPECT_EQ(stored().outcome, record::Outcome::kDone);
  const Epoch epoch = stored().epoch;
  ASSERT_TRUE(epoch);
  const auto kept = core.etcd.keys.find(record::history_key("app", epoch));
  ASSERT_NE(kept, core.etcd.keys.end());
  EXPECT_EQ(record::record_from_json(kept->second.value)->outcome, record::Outcome::kDone);
  EXPECT_EQ(removals_called, 1);
}

TEST_F(ChangeExecutorTest, ClosingComparesRemoverKeyAndRecord) {
  be_remover();
  adopt_removal();
  core.etcd.members.pop_back();  // the call of another remover arrived
  core.read();
  tick();
  const auto txn = calls<etcd::Txn>(core.asked()).at(0);
  ASSERT_EQ(txn.compares.size(), 2U);
  EXPECT_EQ(txn.compares[0].equals, lease.revision());
  EXPECT_EQ(txn.compares[1].equals, static_cast<std::int64_t>(core.view.record_revision().value));
  ASSERT_EQ(txn.writes.size(), 3U);
  EXPECT_EQ(std::get<etcd::Put>(txn.writes[1]).key, record::history_key("app", core.view.record_revision()));
  EXPECT_TRUE(std::holds_alternative<etcd::Delete>(txn.writes[2])) << "the node key of the removed member";
}

TEST_F(ChangeExecutorTest, ClosingDeletesOldestEntryOfFullHistory) {
  core.view = EtcdView("app", 2);
  core.etcd.put(record::history_key("app", Epoch{1}), record::to_json(removal(record::Outcome::kVoid)));
  core.etcd.put(record::history_key("app", Epoch{2}), record::to_json(removal(record::Outcome::kVoid)));
  core.read();
  be_remover();
  open_removal();
  run();
  EXPECT_EQ(core.etcd.keys.count(record::history_key("app", Epoch{1})), 0U);
  EXPECT_EQ(core.etcd.keys.count(record::history_key("app", Epoch{2})), 1U);
}

TEST_F(ChangeExecutorTest, DoesNothingWithoutRemoverKey) {
  adopt_removal();
  tick();
  EXPECT_TRUE(core.asked().empty());
  EXPECT_NE(report::words(change.delay()), "");
}

TEST_F(ChangeExecutorTest, NextRemoverContinuesOpenDecision) {
  adopt_removal();
  be_remover();
  run();
  EXPECT_EQ(removals_called, 1);
  EXPECT_EQ(stored().outcome, record::Outcome::kDone);
  EXPECT_EQ(stored().closed_by, node_id(1));
}

TEST_F(ChangeExecutorTest, DecisionWithUnknownRuleIsNotCarriedOut) {
  std::string decision = record::to_json(removal());
  const std::string rule = "\"unlisted\"";
  core.etcd.put(record::record_key("app"), decision.replace(decision.find(rule), rule.size(), "\"invented\""));
  core.read();
  be_remover();
  run();
  EXPECT_EQ(removals_called, 0);
  EXPECT_NE(report::words(change.flaw().value()).find("newer version"), std::string::npos);
}

TEST_F(ChangeExecutorTest, ReturnOfVictimBeforeCallRefutesDecision) {
  be_remover();
  open_removal();
  answer_all();
  core.hears(core.member_info(3));
  run();
  EXPECT_EQ(removals_called, 0);
  EXPECT_EQ(stored().outcome, record::Outcome::kRefuted);
}

TEST_F(ChangeExecutorTest, AnswerOfVictimsEtcdRefutesDecisionDespiteGossip) {
  be_remover();
  open_removal();
  answer_all();
  core.pass(milliseconds(1));
  core.liveness.note(node_id(3), core.now.boot);
  run();
  EXPECT_EQ(removals_called, 0);
  EXPECT_EQ(stored().outcome, record::Outcome::kRefuted);
}

TEST_F(ChangeExecutorTest, ReturnOfVictimDuringLastChecksStopsRemoval) {
  be_remover();
  open_removal();
  answer_all();
  member_status_times_out();
  answer_all();  // the remover key and the record are read again
  const auto listing = core.asked();
  ASSERT_EQ(calls<etcd::ListMembers>(listing).size(), 1U);
  core.hears(core.member_info(3));
  answer(listing[0], core.etcd.answer(listing[0].call));
  EXPECT_TRUE(calls<etcd::RemoveMember>(core.asked()).empty());
  run();
  EXPECT_EQ(removals_called, 0);
  EXPECT_EQ(stored().outcome, record::Outcome::kRefuted);
}

TEST_F(ChangeExecutorTest, NextRemoverVoidsDecisionOnlyAfterAMinute) {
  adopt_removal();
  be_remover();
  const TimePoint held = lease.held_since();
  core.hears(core.member_info(3));
  while (core.now.boot < held + seconds(60)) {
    tick();
    ASSERT_TRUE(core.asked().empty());
    ASSERT_TRUE(stored().open());
    pass(seconds(1));
  }
  run();
  EXPECT_EQ(stored().outcome, record::Outcome::kVoid);
  EXPECT_EQ(removals_called, 0);
}

TEST_F(ChangeExecutorTest, DecisionIsVoidedAMinuteAfterTimedOutCall) {
  be_remover();
  pass(minutes(2));  // the time before the call does not count
  open_removal();
  refuse_removals = etcd::ErrorKind::kTimeout;
  run(6);
  ASSERT_EQ(removals_called, 1);
  core.hears(core.member_info(3));
  const TimePoint called = core.now.boot;
  while (core.now.boot < called + seconds(50)) {
    run(1);
    ASSERT_TRUE(stored().open()) << "the call may still arrive";
    pass(seconds(1));
  }
  pass(seconds(12));
  run();
  EXPECT_EQ(stored().outcome, record::Outcome::kVoid);
}

// Another remover opened the decision, and voter 2 has died since.
TEST_F(ChangeExecutorTest, RemovalNeedsMajorityOfRemainingEtcds) {
  adopt_removal();
  be_remover();
  tick();
  const auto asked = core.asked();
  ASSERT_EQ(asked.size(), 1U);
  EXPECT_TRUE(asks_voter_2(asked[0]));
  answer(asked[0], failure(etcd::ErrorKind::kTimeout));
  EXPECT_TRUE(core.asked().empty());
  EXPECT_EQ(report::words(change.delay()), "answers of the etcds of those that remain: 1 of the 2 needed");
}

// The etcd of a dead voter can return before its daemon. The voter then counts for the quorum again.
TEST_F(ChangeExecutorTest, AnswerOfVictimsEtcdStopsRemovalDespiteDeadDaemon) {
  adopt_removal();
  be_remover();
  const auto asked = request_member_status();
  ASSERT_EQ(calls<etcd::GetStatus>(asked).size(), 1U);
  EXPECT_EQ(asked[0].target.endpoint.address, address_of(3));
  EXPECT_EQ(asked[0].deadline, core.config.rules.evidence_wait);
  core.pass(milliseconds(300));
  core.liveness.note(node_id(3), core.now.boot);  // the agent does this for each status
  etcd::Status status;
  status.header = {kCluster, MemberId{3}, 1, 1};
  answer(asked[0], status);
  EXPECT_TRUE(core.asked().empty());
  run();
  EXPECT_EQ(removals_called, 0);
  EXPECT_NE(report::words(change.delay()).find("the victim lives"), std::string::npos);
}

// The member was dead when the decision was opened. If it is only suspected now, it was alive in between.
TEST_F(ChangeExecutorTest, SuspectedVictimIsNotRemoved) {
  be_remover();
  open_removal();
  answer_all();
  core.hears(core.member_info(3), gossip::State::kSuspect);
  run();
  EXPECT_EQ(removals_called, 0);
  EXPECT_EQ(stored().outcome, record::Outcome::kRefuted);
}

// Found by the model in simulation/model: another remover may have held the key in between and called etcd.
TEST_F(ChangeExecutorTest, RemoverWithRegainedKeyDoesNotRefute) {
  be_remover();
  open_removal();
  answer_all();
  lease = RemoverLease();
  core.etcd.keys.erase(record::remover_key("app"));
  core.read();
  be_remover();
  core.hears(core.member_info(3));
  for (int i = 0; i < 50; ++i) {
    run(1);
    ASSERT_TRUE(stored().open());
    pass(seconds(1));
  }
  pass(seconds(12));
  run();
  EXPECT_EQ(stored().outcome, record::Outcome::kVoid);
  EXPECT_EQ(removals_called, 0);
}

TEST_F(ChangeExecutorTest, LostRemoverKeyStopsOwnRemoval) {
  be_remover();
  open_removal();
  answer_all();
  member_status_times_out();
  core.etcd.keys.erase(record::remover_key("app"));
  core.etcd.put(record::remover_key("app"), record::to_json(record::RemoverKey{node_id(2), MemberId{2}}));
  for (const Asked& one : core.asked()) answer(one, reply(one));
  const auto asked = core.asked();
  EXPECT_TRUE(calls<etcd::ListMembers>(asked).empty()) << "another node has the key, so the list is not needed";
  EXPECT_TRUE(calls<etcd::RemoveMember>(asked).empty());
  EXPECT_NE(report::words(change.delay()), "");
}

TEST_F(ChangeExecutorTest, RemoverDoesNotRemoveItself) {
  record::Record own = removal();
  own.change.member = MemberId{1};
  own.change.node = node_id(1);
  own.certificate = core.certificate(MemberId{1}, {2, 3});
  be_remover();
  core.open_record(own);
  core.read();
  run();
  EXPECT_EQ(removals_called, 0);
  EXPECT_TRUE(stored().open());
}

TEST_F(ChangeExecutorTest, EtcdAnswerBeforeDecisionDoesNotRefuteIt) {
  be_remover();
  open_removal();
  run();  // an earlier decision of this remover
  core.etcd.members.push_back({MemberId{3}, "n3", {"https://" + host_name(node_id(3)) + ":2380"}, {}, false});
  pass(seconds(10));
  core.liveness.note(node_id(3), core.now.boot);
  pass(seconds(90));
  adopt_removal();  // a later decision of another remover
  removals_called = 0;
  run();
  EXPECT_EQ(removals_called, 1);
}

TEST_F(ChangeExecutorTest, LiveDaemonDoesNotRefuteRemovalForSilentEtcd) {
  be_remover();
  core.hears(core.member_info(3));  // its daemon is alive, its etcd is not
  open_removal(record::Rule::kAbandoned);
  run();
  EXPECT_EQ(removals_called, 1);
  EXPECT_EQ(stored().outcome, record::Outcome::kDone);
}

}  // namespace
}  // namespace fluxpg::supervisor::test

// What the remover checks just before a membership call, and what it does with the answer.
#include "tests/unit/supervisor/core/etcd/membership/change_fixture.hpp"

namespace fluxpg::supervisor::test {
namespace {

TEST_F(ChangeExecutorTest, LostRemoverKeyStopsAdoptedRemoval) {
  be_remover();
  adopt_removal();
  member_status_times_out();
  core.etcd.keys.erase(record::remover_key("app"));
  core.etcd.put(record::remover_key("app"), record::to_json(record::RemoverKey{node_id(2), MemberId{2}}));
  answer_all();
  answer_all();
  EXPECT_EQ(removals_called, 0);
}

TEST_F(ChangeExecutorTest, ClosedDecisionIsNotCarriedOut) {
  be_remover();
  adopt_removal();
  member_status_times_out();
  core.etcd.put(record::record_key("app"), record::to_json(removal(record::Outcome::kVoid)));
  answer_all();
  answer_all();
  EXPECT_EQ(removals_called, 0);
}

TEST_F(ChangeExecutorTest, AdditionalVoterStopsRemoval) {
  be_remover();
  adopt_removal();
  member_status_times_out();
  core.etcd.members.push_back({MemberId{4}, "n4", {}, {}, false});  // an operator used etcdctl
  answer_all();
  answer_all();
  EXPECT_EQ(removals_called, 0);
  pass(seconds(1));
  tick();
  EXPECT_NE(report::words(change.delay()).find("no longer those that decided"), std::string::npos);
}

TEST_F(ChangeExecutorTest, ReplacedVoterStopsRemoval) {
  be_remover();
  adopt_removal();
  member_status_times_out();
  core.etcd.members[1].id = MemberId{4};  // one voter was replaced
  for (const Asked& one : core.asked()) answer(one, reply(one));
  for (const Asked& one : core.asked()) answer(one, reply(one));
  EXPECT_EQ(removals_called, 0);
  EXPECT_NE(report::words(change.delay()).find("no longer those that decided"), std::string::npos);
}

TEST_F(ChangeExecutorTest, OverwrittenRemoverKeyStopsRemoval) {
  be_remover();
  adopt_removal();
  member_status_times_out();
  overwrite_remover_key();
  for (const Asked& one : core.asked()) answer(one, reply(one));
  EXPECT_TRUE(calls<etcd::ListMembers>(core.asked()).empty());
}

TEST_F(ChangeExecutorTest, ClosedDecisionStopsBeforeMemberListIsRead) {
  be_remover();
  adopt_removal();
  member_status_times_out();
  core.etcd.put(record::record_key("app"), record::to_json(removal(record::Outcome::kVoid)));
  for (const Asked& one : core.asked()) answer(one, reply(one));
  EXPECT_TRUE(calls<etcd::ListMembers>(core.asked()).empty());
}

// The next remover waits 60 s for a late call. That is safe only if the call follows soon after this read.
TEST_F(ChangeExecutorTest, CallNeedsRemoverKeyReadWithinFiveSeconds) {
  be_remover();
  adopt_removal();
  member_status_times_out();
  for (const Asked& one : core.asked()) answer(one, reply(one));
  const auto listing = core.asked();
  ASSERT_EQ(calls<etcd::ListMembers>(listing).size(), 1U);
  core.pass(seconds(5) + milliseconds(1));
  answer(listing.at(0), reply(listing.at(0)));
  EXPECT_TRUE(calls<etcd::RemoveMember>(core.asked()).empty());
  EXPECT_EQ(report::words(change.delay()), "another look at the remover key");
}

TEST_F(ChangeExecutorTest, ForgedCertificateIsRejected) {
  record::Record forged = removal();
  forged.certificate.votes[1].signature.bytes[0] ^= 1;
  core.open_record(forged);
  be_remover();
  run();
  EXPECT_EQ(removals_called, 0);
  EXPECT_TRUE(change.flaw());
}

TEST_F(ChangeExecutorTest, CertificateNeedsRightVictimAndMajorityWithoutVeto) {
  be_remover();
  for (int i = 0; i < 3; ++i) {
    record::Record wrong = removal();
    if (i == 0) wrong.certificate = core.certificate(MemberId{2}, {1, 3});
    if (i == 1) wrong.certificate.votes.push_back(core.vote(wrong.certificate.ballot, 2, verdict::Choice::kVeto));
    if (i == 2) wrong.certificate = core.certificate(MemberId{3}, {1});
    core.open_record(wrong);
    run(3);
    EXPECT_EQ(removals_called, 0) << i;
    EXPECT_TRUE(change.flaw()) << i;
  }
}

TEST_F(ChangeExecutorTest, CallUsesOwnEtcdAndDeadline) {
  be_remover();
  adopt_removal();
  member_status_times_out();
  answer_all();
  answer_all();
  const auto asked = core.asked();
  ASSERT_EQ(calls<etcd::RemoveMember>(asked).size(), 1U);
  EXPECT_EQ(calls<etcd::RemoveMember>(asked)[0].id, MemberId{3});
  EXPECT_TRUE(asked[0].target.own);
  EXPECT_EQ(asked[0].deadline, core.config.rules.call_deadline);
}

TEST_F(ChangeExecutorTest, TimedOutRemovalIsCheckedInMemberList) {
  be_remover();
  open_removal();
  refuse_removals = etcd::ErrorKind::kTimeout;
  run(6);
  ASSERT_EQ(removals_called, 1);
  EXPECT_TRUE(stored().open());
  run(3);
  EXPECT_EQ(removals_called, 1) << "no second call before the member list was read again";
  core.etcd.members.pop_back();  // the member was removed after all
  pass(seconds(1));
  run();
  EXPECT_EQ(removals_called, 1);
  EXPECT_EQ(stored().outcome, record::Outcome::kDone);
}

TEST_F(ChangeExecutorTest, RefusedRemovalIsRepeated) {
  be_remover();
  open_removal();
  refuse_removals = etcd::ErrorKind::kUnhealthy;
  run(6);
  EXPECT_TRUE(stored().open());
  EXPECT_NE(report::words(change.delay()).find("refused"), std::string::npos);
  refuse_removals.reset();
  pass(seconds(5));
  run();
  EXPECT_EQ(stored().outcome, record::Outcome::kDone);
}

record::Record addition(const CoreFixture& core) {
  record::Record record;
  record.change = {record::Kind::kAddLearner, {}, node_id(9), "n9", "https://n9:2380", record::Rule::kJoin, "it waits"};
  record.electorate = core.view.electorate();
  return record;
}

// Runs until the call was sent. Additions fail with this error, and all other requests succeed.
void run_while_additions_fail(ChangeExecutorTest& test, etcd::ErrorKind kind) {
  for (int i = 0; i < 4; ++i) {
    test.tick();
    for (const Asked& one : test.core.asked()) {
      test.answer(one, std::holds_alternative<etcd::AddLearner>(one.call) ? failure(kind) : test.core.etcd.answer(one.call));
    }
    test.core.read();
  }
}

TEST_F(ChangeExecutorTest, AdditionWritesNodeKeyOfNewMember) {
  core.hears(info_of(9));
  be_remover();
  open(addition(core));
  run();
  EXPECT_EQ(stored().outcome, record::Outcome::kDone);
  EXPECT_EQ(stored().change.member, MemberId{0xadd});
  const auto bound = core.etcd.keys.find(record::node_key("app", MemberId{0xadd}));
  ASSERT_NE(bound, core.etcd.keys.end());
  EXPECT_EQ(record::binding_from_json(bound->second.value)->node, node_id(9));
  EXPECT_EQ(record::binding_from_json(bound->second.value)->address, address_of(9));
}

TEST_F(ChangeExecutorTest, LostAnswerDoesNotAddLearnerTwice) {
  core.hears(info_of(9));
  be_remover();
  open(addition(core));
  answer_all();
  tick();
  answer_all();                                                                   // the remover key and the record are read again
  for (const Asked& one : core.asked()) answer(one, core.etcd.answer(one.call));  // the member list
  for (const Asked& one : core.asked()) {
    ASSERT_TRUE(std::holds_alternative<etcd::AddLearner>(one.call));
    (void)reply(one);
    answer(one, failure(etcd::ErrorKind::kTimeout));
  }
  core.pass(seconds(1));
  // The view does not have the new member list yet. The check before the call must find the learner.
  lease.tick(core.now, core.observed(), false, core.out);
  run();
  EXPECT_EQ(adds_called, 1);
  EXPECT_EQ(stored().outcome, record::Outcome::kDone);
  EXPECT_EQ(core.etcd.keys.count(record::node_key("app", MemberId{0xadd})), 1U);
}

TEST_F(ChangeExecutorTest, RefusedAdditionIsClosedAtOnce) {
  core.hears(info_of(9));
  be_remover();
  open(addition(core));
  answer_all();
  tick();
  answer_all();
  for (const Asked& one : core.asked()) answer(one, core.etcd.answer(one.call));
  for (const Asked& one : core.asked()) answer(one, failure(etcd::ErrorKind::kUnhealthy));
  answer_all();
  EXPECT_EQ(stored().outcome, record::Outcome::kRefused);
}

TEST_F(ChangeExecutorTest, RefusedAdditionStaysOpenWhileEarlierCallMayArrive) {
  core.hears(info_of(9));
  be_remover();
  open(addition(core));
  run_while_additions_fail(*this, etcd::ErrorKind::kTimeout);
  pass(seconds(59));
  run_while_additions_fail(*this, etcd::ErrorKind::kUnhealthy);
  EXPECT_TRUE(stored().open());
  pass(seconds(5));
  run_while_additions_fail(*this, etcd::ErrorKind::kUnhealthy);
  EXPECT_EQ(stored().outcome, record::Outcome::kRefused);
}

TEST_F(ChangeExecutorTest, RefusedAdditionOfOtherRemoverIsClosedAfterAMinute) {
  core.hears(info_of(9));
  core.open_record(addition(core));
  be_remover();
  run_while_additions_fail(*this, etcd::ErrorKind::kUnhealthy);
  EXPECT_TRUE(stored().open());
  pass(seconds(61));
  run_while_additions_fail(*this, etcd::ErrorKind::kUnhealthy);
  EXPECT_EQ(stored().outcome, record::Outcome::kRefused) << "otherwise it would block the eviction that etcd waits for";
}

TEST_F(ChangeExecutorTest, LostNodeIsNotAdded) {
  core.open_record(addition(core));
  be_remover();
  run();
  EXPECT_EQ(adds_called, 0);
  EXPECT_NE(report::words(change.delay()).find("gone"), std::string::npos);
}

TEST_F(ChangeExecutorTest, LearnerThatBecameVoterIsNotRemoved) {
  core.etcd.members.push_back({MemberId{8}, "n8", {}, {}, false});
  core.read();
  be_remover();
  record::Record record;
  record.change = {record::Kind::kRemove, MemberId{8}, {}, "n8", "", record::Rule::kGhostLearner, "silent"};
  record.electorate = core.view.electorate();
  open(record);
  run();
  EXPECT_EQ(removals_called, 0);
}

// Another remover opened the promotion of member 8, and this one continues it.
struct PromotionTest : ChangeExecutorTest {
  PromotionTest() {
    core.etcd.members.push_back({MemberId{8}, "n8", {}, {}, true});
    core.read();
    core.hears(core.member_info(8));
    be_remover();
    record::Record record;
    record.change = {record::Kind::kPromote, MemberId{8}, node_id(8), "n8", "", record::Rule::kSeatEmpty, "it has caught up"};
    record.electorate = core.view.electorate();
    core.open_record(record);
  }
};

// The first remover had just heard the learner's etcd. The next one starts seconds later, and gossip reports only daemons.
TEST_F(PromotionTest, LearnerIsPromotedOnlyIfItsEtcdAnswers) {
  member_status_times_out();
  EXPECT_TRUE(core.asked().empty());
  EXPECT_EQ(report::words(change.delay()), "an answer of the learner's etcd");
  pass(seconds(5));
  tick();
  const auto asked = core.asked();
  ASSERT_EQ(calls<etcd::GetStatus>(asked).size(), 1U) << "it is asked again";
  etcd::Status status;
  status.header = {kCluster, MemberId{8}, 1, 1};
  answer(asked[0], status);
  answer_all();
  answer_all();
  EXPECT_EQ(calls<etcd::Promote>(core.asked()).size(), 1U);
}

TEST_F(PromotionTest, OtherEtcdAtLearnersAddressIsNoAnswer) {
  tick();
  const auto asked = core.asked();
  ASSERT_EQ(calls<etcd::GetStatus>(asked).size(), 1U);
  etcd::Status status;
  status.header = {kCluster, MemberId{9}, 1, 1};
  answer(asked[0], status);
  EXPECT_TRUE(core.asked().empty());
  EXPECT_EQ(report::words(change.delay()), "an answer of the learner's etcd");
}

TEST_F(PromotionTest, SilentLearnerVoidsPromotion) {
  for (int i = 0; i < 14 && stored().open(); ++i) {
    tick();
    for (const Asked& one : core.asked()) {
      const bool status = std::holds_alternative<etcd::GetStatus>(one.call);
      answer(one, status ? failure(etcd::ErrorKind::kTimeout) : core.etcd.answer(one.call));
    }
    core.read();
    pass(seconds(5));
  }
  EXPECT_EQ(stored().outcome, record::Outcome::kVoid);
}

TEST_F(ChangeExecutorTest, AnswerForEarlierDecisionIsIgnored) {
  be_remover();
  open_removal();
  answer_all();
  member_status_times_out();
  answer_all();
  for (const Asked& one : core.asked()) answer(one, core.etcd.answer(one.call));
  const auto calling = core.asked();
  ASSERT_EQ(calls<etcd::RemoveMember>(calling).size(), 1U);
  record::Record next = removal();
  next.change.member = MemberId{2};
  next.change.node = node_id(2);
  core.open_record(next);
  answer(calling[0], core.etcd.answer(calling[0].call));
  EXPECT_TRUE(core.asked().empty());
  EXPECT_TRUE(stored().open());
}

}  // namespace
}  // namespace fluxpg::supervisor::test

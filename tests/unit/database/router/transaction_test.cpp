#include <gmock/gmock.h>

#include "tests/unit/database/router/bench.hpp"

namespace fluxpg::router {
namespace {

using testing::HasSubstr;

struct Transactions : testing::Test, Bench {
  const std::string begin_ = query("BEGIN"), read_ = query("TABLE t");
};

TEST_F(Transactions, ThatOnlyReadNeverReachThePrimary) {
  ASSERT_TRUE(runs_here(begin_, open_transaction("first"), 'T'));
  EXPECT_EQ(session.transaction_began(), now.boot);
  ASSERT_TRUE(runs_here(read_, open_transaction("second"), 'T'));
  EXPECT_THAT(session.standby().out, HasSubstr("first"));
  ASSERT_TRUE(runs_here(query("COMMIT")));
  EXPECT_EQ(session.to_pool, ready('T') + ready('T') + ready());
  EXPECT_EQ(session.transaction_began(), kNever);
}

TEST_F(Transactions, MoveWithTheRecordFromBeforeTheRefusedUnit) {
  ASSERT_TRUE(runs_here(begin_, open_transaction("first"), 'T'));
  ASSERT_TRUE(goes_here(read_));
  session.from_standby(now, open_transaction("second") + report('n') + ready('T'));
  EXPECT_EQ(session.primary().out, catch_up('u', "first") + read_);
  session.from_primary(now, ready('T'));
  EXPECT_FALSE(goes_here(query("SELECT 1")));
}

TEST_F(Transactions, OfAClientThatHasMovedWaitForOneVerdict) {
  session.from_pool(now, handover('m') + begin_);
  EXPECT_EQ(session.primary().out + session.standby().out, handover('m'));
  session.from_primary(now, report('y'));
  EXPECT_TRUE(session.standby().out.ends_with(begin_));
  EXPECT_EQ(node.trips.to_primary(), 1U);
}

TEST_F(Transactions, NeedTheLeaseForEachStatement) {
  ASSERT_TRUE(runs_here(begin_, open_transaction("first"), 'T'));
  pass(Lease::kLasts);
  session.from_pool(now, read_);
  EXPECT_EQ(session.primary().out, catch_up('u', "first") + read_);
}

TEST_F(Transactions, OutlastTheSessionOfTheStandby) {
  ASSERT_TRUE(runs_here(begin_, open_transaction("first"), 'T'));
  session.standby_ended(now);
  ASSERT_TRUE(goes_here(read_));
  EXPECT_THAT(session.standby().out, testing::AllOf(HasSubstr("first"), HasSubstr("sealed")));
}

TEST_F(Transactions, FailAtThePrimaryAfterACancel) {
  ASSERT_TRUE(runs_here(begin_, open_transaction("first"), 'T'));
  ASSERT_TRUE(goes_here(read_));
  EXPECT_TRUE(session.cancel(now, "pid.key."));
  EXPECT_EQ(session.primary().out, catch_up('x', "first") + read_);
  EXPECT_EQ(session.to_pool, ready('T'));
}

TEST_F(Transactions, MoveWhenTheyTimeOut) {
  ASSERT_TRUE(runs_here(begin_, open_transaction("first", false, 5000), 'T'));
  pass(milliseconds(4999));
  EXPECT_TRUE(session.needs_ticks() && session.primary().out.empty());
  pass(milliseconds(1));
  EXPECT_EQ(session.primary().out, catch_up('i', "first"));
}

TEST_F(Transactions, MoveAheadOfADefinition) {
  ASSERT_TRUE(runs_here(query("BEGIN; TABLE t"), open_transaction("first", true), 'T'));
  Session other(node);
  log_in(other);
  other.from_pool(now, query("DROP TABLE t"));
  session.tick(now);
  other.tick(now);
  EXPECT_EQ(other.primary().out, "");
  EXPECT_EQ(session.primary().out, catch_up('i', "first"));
  session.from_primary(now, message('k', std::string("m") + '\0'));
  other.tick(now);
  EXPECT_EQ(other.primary().out, query("DROP TABLE t"));
}

}  // namespace
}  // namespace fluxpg::router

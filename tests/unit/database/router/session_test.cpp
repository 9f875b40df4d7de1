#include <gmock/gmock.h>

#include "database/router/core/statement.hpp"
#include "tests/unit/database/router/bench.hpp"

namespace fluxpg::router {
namespace {

struct Sessions : testing::Test, Bench {
  const std::string read_ = query("SELECT n FROM t WHERE id = 1"), row_ = message('D', "row"), sync_ = message('S');
};

TEST(Statements, FirstWordDecidesAboutATry) {
  for (const char* text : {"select 1", " /* app */ -- x\n((WITH", "Values(1)", "TABLE t"}) EXPECT_EQ(verb_of(text), Verb::kRead) << text;
  for (const char* text : {"", "BEGIN", "-- select", "/* select", "sel", "INSERT INTO t SELECT"})
    EXPECT_NE(verb_of(text), Verb::kRead) << text;
  EXPECT_EQ(verb_of("BEGIN; SELECT ';DROP', $a$;DROP$a$ /* /* */ ;DROP */; SET a = 1;"), Verb::kRead);
  EXPECT_EQ(verb_of("CREATE TEMP TABLE t ()"), Verb::kOther);
  EXPECT_EQ(verb_of("BEGIN; LOCK t; SELECT 1"), Verb::kLock);
  EXPECT_EQ(shape_of("SELECT 'a' FROM t1 WHERE n = 12", 1), shape_of("SELECT 'bc' FROM t1 WHERE n = 3", 1));
  EXPECT_NE(shape_of("SELECT 1 FROM t1", 1), shape_of("SELECT 1 FROM t2", 1));
}

TEST_F(Sessions, AnswerIsHeldUntilItIsComplete) {
  ASSERT_TRUE(goes_here(read_));
  session.from_standby(now, row_);
  session.from_primary(now, message('N', "later"));
  EXPECT_EQ(session.to_pool, "");
  session.from_standby(now, report('y') + ready());
  EXPECT_EQ(session.to_pool, row_ + ready() + message('N', "later"));
  EXPECT_EQ(node.local_reads, 1U);
}

TEST_F(Sessions, PingIsLocalButNoReader) {
  for (const std::string& ping : {query(";"), query(""), query("-- ping"), parse("", "") + run("") + sync_, sync_}) {
    ASSERT_TRUE(goes_here(ping)) << ping;
    session.from_standby(now, message('I') + report('y') + ready());
  }
  EXPECT_EQ(node.local_reads, 0U);
  for (const char* text : {"; DELETE FROM t", LEASE_QUERY}) EXPECT_EQ(first_unit(query(text), {}, 1).kind, Unit::Kind::kOther) << text;
  pass(minutes(2));
  EXPECT_FALSE(goes_here(query(";")));
  EXPECT_EQ(node.lease.link.number, 0U);
}

TEST_F(Sessions, RefusalCountsWithoutAnErrorAndIsRemembered) {
  ASSERT_TRUE(goes_here(read_));
  pass(milliseconds(1));
  session.from_standby(now, row_ + report('n') + ready());
  EXPECT_EQ(session.to_pool, "");
  EXPECT_EQ(session.primary().out, read_);
  session.from_primary(now, report('y') + ready());
  EXPECT_FALSE(goes_here(query("SELECT n FROM t WHERE id = 2")));
}

TEST_F(Sessions, RefusalSendsNoOtherClientAway) {
  Session other(node);
  log_in(other);
  other.from_pool(now, read_);
  pass(milliseconds(100));
  other.from_standby(now, report('n') + ready());
  EXPECT_TRUE(goes_here(read_));
}

TEST_F(Sessions, BadValueAndLateStandbyAreNotRemembered) {
  for (const std::string& answer : {message('E', std::string("C22012") + '\0') + report('y'), report('l')}) {
    ASSERT_TRUE(goes_here(read_));
    session.from_standby(now, answer + ready());
    EXPECT_EQ(session.primary().out, read_);
    session.from_primary(now, report('y') + ready());
    pass(milliseconds(200));
  }
  EXPECT_TRUE(goes_here(read_));
}

TEST_F(Sessions, SlowReadGoesToThePrimary) {
  ASSERT_TRUE(goes_here(read_));
  pass(Standby::kAnswersWithin);
  EXPECT_EQ(session.primary().out, read_);
  EXPECT_EQ(session.standby().number, 0U);
}

TEST_F(Sessions, LargeAnswerComesFromThePrimary) {
  ASSERT_TRUE(goes_here(read_));
  for (int i = 0; i < 80 && session.standby().number != 0; ++i) session.from_standby(now, message('D', std::string(60000, 'x')));
  EXPECT_EQ(session.primary().out + session.to_pool, read_);
}

TEST_F(Sessions, NothingOvertakesATransactionOrAnAnswer) {
  session.from_pool(now, query("BEGIN; DELETE FROM t"));
  EXPECT_FALSE(goes_here(read_));
  session.from_primary(now, ready('T') + ready('T'));
  EXPECT_FALSE(goes_here(read_));
}

TEST_F(Sessions, ReadAfterAMoveOrOfAPinnedClientStaysAtThePrimary) {
  std::string move = query(HANDOVER_QUERY);
  Writer(move, 'h').letter('m').number(1, 4).number(0, 8);
  session.from_pool(now, move);
  EXPECT_FALSE(goes_here(read_));
  session.from_primary(now, report('n') + ready());
  EXPECT_FALSE(goes_here(read_));
  session.from_primary(now, report('y') + ready());
  EXPECT_TRUE(goes_here(read_));
}

TEST_F(Sessions, ReadAfterAReloadStaysAtThePrimary) {
  session.from_pool(now, query("DELETE FROM t"));
  pass(milliseconds(200));
  reload = 5;
  grant(100);
  session.from_primary(now, report('y') + ready());
  EXPECT_FALSE(goes_here(read_)) << "that statement may have run before the reload";
  session.from_primary(now, report('y') + ready());
  EXPECT_TRUE(goes_here(read_));
}

TEST_F(Sessions, PartialMoveKeepsTheEntriesThatItDoesNotName) {
  std::string move = query(HANDOVER_QUERY);
  Writer(move, 'h').letter('p').number(1, 4).number(0, 8);
  session.from_pool(now, move + query("DELETE FROM t"));
  session.from_primary(now, report('y') + ready());
  EXPECT_TRUE(goes_here(read_));
}

TEST_F(Sessions, PrimaryLearnsWhatAnyLocalReadHasShown) {
  node.lease.standby_showed({kReceiver}, 500);
  std::string expected;
  begin_handover(expected, HANDOVER_AWAIT).number(500, 8);
  session.from_pool(now, query("DELETE FROM t"));
  EXPECT_EQ(session.primary().out, expected + query("DELETE FROM t"));
}

TEST_F(Sessions, NothingGoesBeforeThePoolsHandover) {
  node.lease.standby_showed({kReceiver}, 500);
  session.from_pool(now, handover('f'));
  EXPECT_EQ(session.primary().out, handover('f'));
}

TEST_F(Sessions, PreparedStatementGoesToTheStandbyOnce) {
  EXPECT_FALSE(goes_here(query("PREPARE a AS SELECT 1")));
  session.from_primary(now, entry("statement a", "12345SELECT 1") + report('y') + ready());
  for (const bool is_first : {true, false}) {
    ASSERT_TRUE(goes_here(run("a") + sync_));
    EXPECT_EQ(session.standby().out.find("statement a") != std::string::npos, is_first);
    session.from_standby(now, report('y') + ready());
  }
  EXPECT_FALSE(goes_here(run("unknown") + sync_));
}

TEST_F(Sessions, UnitWithoutASyncIsNotHeldForLong) {
  session.from_pool(now, parse("", "SELECT f()") + run(""));
  EXPECT_EQ(session.primary().out, "");
  pass(milliseconds(50));
  EXPECT_EQ(session.primary().out, parse("", "SELECT f()") + run(""));
}

TEST_F(Sessions, CancelEndsOnlyItsOwnLocalRead) {
  EXPECT_FALSE(session.cancel(now, "pid.key."));
  ASSERT_TRUE(goes_here(read_));
  EXPECT_FALSE(session.cancel(now, "pid.KEY."));
  EXPECT_TRUE(session.cancel(now, "pid.key."));
  EXPECT_THAT(session.to_pool, testing::AllOf(testing::HasSubstr("C57014"), testing::EndsWith(ready())));
  EXPECT_EQ(session.primary().out, "");
}

TEST_F(Sessions, BytesAreBoundedIfNobodyReads) {
  for (int i = 0; i < 200; ++i)
    session.from_primary(now, entry("statement " + std::to_string(i), std::string(60000, 's'))), taken(session.to_pool);
  EXPECT_LT(session.bytes(), ClientState::kMostBytes);
  const std::string huge = message('Q', std::string(20 << 20, 'x'));
  std::size_t given = 0;
  for (; session.wants_pool(); given += Session::kChunk) session.from_pool(now, Bytes(huge).substr(given, Session::kChunk));
  while (session.wants_primary()) session.from_primary(now, message('D', std::string(60000, 'x')));
  EXPECT_LT(session.bytes(), 4U << 20);
}

}  // namespace
}  // namespace fluxpg::router

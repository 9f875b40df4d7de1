#include <gmock/gmock.h>

#include "tests/unit/database/router/bench.hpp"

namespace fluxpg::router {
namespace {

using testing::HasSubstr;

struct LocalState : testing::Test, Bench {
  const std::string write_ = query("DELETE FROM t"), sync_ = message('S');
};

TEST_F(LocalState, ReachesThePoolAtOnceAndThePrimaryWithItsNextUnit) {
  const std::string answer = message('S', "TimeZone") + entry("settings", "new");
  ASSERT_TRUE(runs_here(query("SET timezone = 3"), answer));
  EXPECT_EQ(session.to_pool, answer + ready());
  EXPECT_EQ(session.primary().out, "");
  session.from_pool(now, write_ + write_);
  EXPECT_EQ(session.primary().out, catch_up('u', "", {{"settings", "new"}}) + write_ + write_);
}

TEST_F(LocalState, StatementThatIsGoneAgainNeverReachesThePrimary) {
  ASSERT_TRUE(runs_here(parse("a", "DELETE FROM t") + sync_, entry("statement a", "12345DELETE FROM t")));
  ASSERT_TRUE(runs_here(query("DEALLOCATE a"), dropped("statement a")));
  session.from_pool(now, write_);
  EXPECT_THAT(session.primary().out, testing::Not(HasSubstr("statement a")));
}

TEST_F(LocalState, RefusedUnitIsUndone) {
  ASSERT_TRUE(goes_here(query("SET a.b = 1; SELECT f()")));
  session.from_standby(now, entry("settings", "new") + report('n') + ready());
  EXPECT_EQ(session.to_pool, "");
  session.from_primary(now, report('y') + ready());
  ASSERT_TRUE(goes_here(query("SHOW a.b")));
  EXPECT_THAT(session.standby().out, HasSubstr("sealed"));
}

TEST_F(LocalState, MoveBringsWhatThePrimaryHasMissed) {
  ASSERT_TRUE(runs_here(parse("a", "SET a.b = 1") + run("a") + sync_, entry("settings", "new") + entry("statement a", "text")));
  session.from_pool(now, handover('m', {{"settings", "other"}}));
  EXPECT_EQ(session.primary().out, handover('m', {{"statement a", "text"}, {"settings", "other"}}));
}

TEST_F(LocalState, StatementWithoutRoomIsPreparedAtThePrimary) {
  const std::string large(ClientState::kMostBytes / 2, 'x');
  ASSERT_TRUE(runs_here(parse("a", "") + sync_, entry("statement a", large)));
  taken(session.to_pool);
  ASSERT_TRUE(runs_here(parse("b", "") + sync_, entry("statement b", large)));
  EXPECT_TRUE(session.primary().out.ends_with(parse("b", "") + sync_));
}

TEST_F(LocalState, NamesNeedThePrimaryAfterAPartialMove) {
  session.from_pool(now, handover('p') + write_);
  session.from_primary(now, report('y') + ready());
  EXPECT_FALSE(goes_here(parse("a", "SELECT 1") + sync_));
  const std::string has_all_statements = message('k', report('y').substr(kHeader) + '\1');
  session.from_primary(now, has_all_statements + ready());
  EXPECT_TRUE(goes_here(parse("b", "SELECT 1") + sync_));
}

TEST_F(LocalState, CancelFollowsAPreparationToThePrimary) {
  const std::string unit = parse("", "TABLE t") + message('H');
  session.from_pool(now, unit);
  EXPECT_FALSE(session.cancel(now, "pid.key."));
  EXPECT_EQ(session.primary().out, unit);
}

TEST_F(LocalState, FlushGetsTheAnswersOfAPreparation) {
  session.from_pool(now, parse("", "DELETE FROM t") + message('H'));
  EXPECT_TRUE(session.standby().out.ends_with(message('H') + sync_));
  session.from_standby(now, message('1') + report('y') + ready());
  EXPECT_EQ(session.to_pool, message('1'));
  session.from_pool(now, parse("", "SELECT 1") + run("") + message('H'));
  EXPECT_TRUE(session.primary().out.ends_with(message('H')));
}

TEST_F(LocalState, UnnamedStatementOutlastsAnErrorThatSkipsIt) {
  ASSERT_TRUE(runs_here(parse("", "DELETE FROM t") + sync_));
  session.from_pool(now, run("unknown") + run("") + sync_);
  taken(session.primary().out);
  session.from_pool(now, run("") + sync_);
  EXPECT_THAT(session.primary().out, HasSubstr("DELETE FROM t"));
}

TEST_F(LocalState, UnnamedStatementKeepsItsTypes) {
  const std::string describe = message('D', std::string("S") + '\0');
  ASSERT_TRUE(runs_here(parse("", "DELETE FROM t") + describe + sync_, message('t', "types of the standby")));
  session.from_pool(now, run("") + parse("", "TABLE t") + describe + sync_);
  EXPECT_THAT(session.primary().out, HasSubstr("types of the standby"));
  session.from_primary(now, message('1') + message('t', "types of the primary") + report('y') + ready());
  ASSERT_TRUE(goes_here(run("") + sync_));
  EXPECT_THAT(session.standby().out, HasSubstr("types of the primary"));
}

TEST_F(LocalState, UnnamedStatementThatHasFailedIsGone) {
  ASSERT_TRUE(runs_here(parse("", "TABLE nowhere") + sync_, message('E')));
  session.from_primary(now, message('E') + report('y') + ready());
  EXPECT_FALSE(goes_here(run("") + sync_));
  EXPECT_EQ(session.primary().out, run("") + sync_);
}

TEST_F(LocalState, CursorOfAClientThatHasMovedPinsNoSession) {
  session.from_pool(now, handover('m') + query("DECLARE c CURSOR WITH HOLD FOR TABLE t"));
  EXPECT_EQ(session.primary().out, handover('m'));
}

TEST_F(LocalState, StaysAtAPrimaryThatNamesNoDefaults) {
  pass(milliseconds(200));
  defaults = 0;
  grant(100);
  EXPECT_TRUE(runs_here(query("SELECT 1")));
  EXPECT_FALSE(goes_here(query("BEGIN")));
}

struct Logins : LocalState {
  const std::string login_ = handover('l', {{"login", "second"}, {"startup", "packet"}});
};

TEST_F(Logins, AreAnsweredHereAndToldToThePrimary) {
  session.from_pool(now, login_);
  EXPECT_EQ(session.primary().out, "");
  session.from_standby(now, entry("settings", "new") + report('y') + ready());
  EXPECT_EQ(session.to_pool, entry("settings", "new") + ready());
  EXPECT_EQ(session.primary().out, catch_up('l', "", {{"login", "second"}, {"settings", "new"}}));
  EXPECT_TRUE(goes_here(query("SELECT 1")));
}

TEST_F(Logins, GoToThePrimaryAfterAnyFailure) {
  session.from_pool(now, login_);
  session.standby_ended(now);
  EXPECT_EQ(session.primary().out, login_);
}

TEST_F(Logins, OfTheDaemonCheckTheWayToThePrimary) {
  const std::string startup = std::string("application_name") + '\0' + FLUXPG_DAEMON_SESSION + '\0';
  session.from_pool(now, handover('l', {{"login", "second"}, {"startup", startup}}));
  EXPECT_EQ(session.standby().out, "");
  session.from_primary(now, entry("settings", "new") + report('y') + ready());
  EXPECT_FALSE(goes_here(query("SELECT 1")));
  EXPECT_EQ(node.trips.to_primary(), 0U);
}

TEST_F(Logins, GetANewSessionAfterUnknownCode) {
  ASSERT_TRUE(runs_here(query("SELECT f()"), message('k', std::string("s" STATUS_SPENT) + '\0')));
  const std::uint64_t first = session.standby().number;
  session.from_pool(now, login_);
  EXPECT_GT(session.standby().number, first);
}

TEST_F(Logins, LookUpNeedsALeaseAndStartsNone) {
  Session lookups(node, Purpose::kLookups);
  start(lookups);
  const std::string unit = parse("", "SELECT secret") + run("") + sync_;
  lookups.from_pool(now, unit);
  lookups.from_standby(now, ready() + message('D') + report('y') + ready());
  EXPECT_EQ(lookups.to_pool, message('D') + ready());
  pass(minutes(2));
  lookups.from_pool(now, unit);
  EXPECT_EQ(lookups.primary().out, unit);
  EXPECT_FALSE(node.lease.is_wanted(now.boot));
}

}  // namespace
}  // namespace fluxpg::router

#include <gmock/gmock.h>

#include "tests/unit/database/router/bench.hpp"

namespace fluxpg::router {
namespace {

struct Leases : testing::Test, Bench {
  std::uint64_t position() const { return node.lease.permit(now.boot).value_or(Permit{}).position; }
};

TEST_F(Leases, NoReadIsLocalAfterTheEnd) {
  pass(Lease::kLasts);
  EXPECT_FALSE(goes_here(query("SELECT 1")));
}

TEST_F(Leases, CountFromTheQuestion) {
  pass(milliseconds(200));
  now.boot += milliseconds(800);
  grant(100);
  EXPECT_TRUE(node.lease.permit(now.boot + milliseconds(49)));
  EXPECT_FALSE(node.lease.permit(now.boot + milliseconds(50)));
}

TEST_F(Leases, StandbyMustReachTheirPosition) { EXPECT_EQ(position(), 100U); }

TEST_F(Leases, StandbyMustReachWhatThePrimaryHasShown) {
  pass(milliseconds(200));
  session.from_primary(now, report('y', 300));
  grant(150);
  EXPECT_EQ(position(), 300U);
  pass(milliseconds(200));
  grant(160);  // a primary that has crashed has lost what it had not flushed
  EXPECT_EQ(position(), 160U);
}

TEST_F(Leases, AreNotUsedWithAWrongClock) {
  for (const Duration ahead : {milliseconds(21), milliseconds(-21)}) {
    pass(seconds(31));
    node.lease.want(now);
    grant(100, ahead);
    EXPECT_FALSE(node.lease.permit(now.boot));
    EXPECT_THAT(std::string(node.lease.why_not(now.boot)), testing::HasSubstr("clock"));
  }
}

TEST_F(Leases, AreOnlyHeldForReaders) {
  for (int i = 0; i < 299; ++i) pass(milliseconds(200)), grant(100);
  EXPECT_TRUE(node.lease.permit(now.boot));
  pass(seconds(2));
  EXPECT_EQ(node.lease.link.number + session.standby().number, 0U);
}

TEST_F(Leases, AreNotStartedByWhatCannotBeLocal) {
  ASSERT_TRUE(goes_here(query("SELECT 1 FOR UPDATE")));
  session.from_standby(now, report('n') + ready());
  pass(minutes(2));
  for (const auto& [verdict, text] : {std::pair{'y', "SELECT 2 FOR UPDATE"}, {'y', "BEGIN"}, {'n', "TABLE t"}, {'y', "TABLE t"}}) {
    EXPECT_FALSE(node.lease.is_wanted(now.boot)) << text;
    session.from_primary(now, report(verdict) + ready());
    session.from_pool(now, query(text));
  }
  EXPECT_TRUE(node.lease.is_wanted(now.boot));
}

TEST_F(Leases, AreStartedByATransactionThatCouldHaveBeenLocal) {
  const auto play = [this](std::initializer_list<Bytes> statements) {
    for (const Bytes text : statements) {
      session.from_pool(now, query(text));
      session.from_primary(now, ready('T'));
    }
    session.from_pool(now, query("COMMIT"));
    session.from_primary(now, report('y') + ready());
    return node.lease.is_wanted(now.boot);
  };
  ASSERT_TRUE(goes_here(query("BEGIN ISOLATION LEVEL SERIALIZABLE")));
  session.from_standby(now, report('n') + ready());
  session.from_primary(now, report('y') + ready());
  pass(minutes(2));
  EXPECT_FALSE(play({"BEGIN ISOLATION LEVEL SERIALIZABLE", "TABLE t"}));
  EXPECT_FALSE(play({"BEGIN", "DELETE FROM t", "TABLE t"}));
  EXPECT_TRUE(play({"BEGIN", "SET LOCAL a.b = 1", "TABLE t"}));
}

TEST_F(Leases, GetANewConnectionAfterAReload) {
  const std::uint64_t first = node.lease.link.number;
  pass(milliseconds(200));
  defaults = 0;
  grant(100);
  EXPECT_GT(node.lease.link.number, first);
}

TEST_F(Leases, EndWithTheirPrimary) {
  node.lease.follow("", "");
  EXPECT_FALSE(goes_here(query("SELECT 1")));
  EXPECT_EQ(node.lease.link.number, 0U);
}

TEST_F(Leases, SilentPrimaryGetsANewConnection) {
  const std::uint64_t first = node.lease.link.number;
  for (int i = 0; i < 20; ++i) pass(milliseconds(200));
  EXPECT_GT(node.lease.link.number, first);
}

}  // namespace
}  // namespace fluxpg::router

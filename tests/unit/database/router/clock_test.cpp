#include <gtest/gtest.h>

#include "tests/unit/database/router/bench.hpp"

namespace fluxpg::router {
namespace {

struct Clocks : testing::Test, Bench {
  Duration ahead() const { return node.lease.permit(now.boot).value_or(Permit{}).clock.at(now.boot) - now.wall; }
  void answer_at(WallPoint time) {
    std::string bytes;
    const auto microseconds = static_cast<std::uint64_t>(time.time_since_epoch() / std::chrono::microseconds(1));
    Writer(bytes, 'k').bytes(report('y').substr(kHeader)).number(1, 1).number(microseconds, 8);
    session.from_pool(now, query("DELETE FROM t"));
    session.from_primary(now, bytes + ready());
  }
};

TEST_F(Clocks, FollowEachAnswerOfThePrimary) {
  answer_at(now.wall + milliseconds(15));
  EXPECT_EQ(ahead(), milliseconds(15));
  answer_at(now.wall + milliseconds(3));  // it was longer on its way
  EXPECT_EQ(ahead(), milliseconds(15));
}

TEST_F(Clocks, NeverGainOnThePrimary) {
  pass(milliseconds(500));
  EXPECT_EQ(ahead(), -std::chrono::microseconds(500));
}

TEST_F(Clocks, ForgetAWrongTimeWithTheNextLease) {
  answer_at(now.wall + minutes(60));
  pass(milliseconds(200));
  grant(100);
  EXPECT_EQ(ahead(), Duration{});
}

}  // namespace
}  // namespace fluxpg::router

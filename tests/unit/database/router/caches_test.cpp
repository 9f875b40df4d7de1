#include <gmock/gmock.h>

#include "tests/unit/database/router/bench.hpp"

namespace fluxpg::router {
namespace {

std::string report_of(char kind, Bytes text = "") { return message('k', kind + std::string(text) + '\0'); }

struct Caches : testing::Test, Bench {
  std::uint64_t flags_of_next_read() {
    EXPECT_TRUE(runs_here(query("TABLE t")));
    Reader parts(session.standby().out);
    parts.bytes(query(HANDOVER_QUERY).size() + kHeader + 57);
    return parts.number(1);
  }
  void move_client() {
    session.from_pool(now, handover('m'));
    session.from_primary(now, report('y'));
  }
};

TEST_F(Caches, AreDiscardedAtBothServers) {
  ASSERT_TRUE(runs_here(query("DISCARD ALL"), report_of(REPORT_DISCARD)));
  session.from_pool(now, query("CALL something_that_discards()"));
  EXPECT_THAT(session.primary().out, testing::StartsWith(catch_up(CATCH_UP_FOR_DISCARD, "")));
  session.from_primary(now, report_of(REPORT_DISCARD) + report('y') + ready());
  EXPECT_EQ(flags_of_next_read(), READ_DISCARDS_PLANS);
  EXPECT_EQ(flags_of_next_read(), 0U);
}

TEST_F(Caches, OfTheStandbyEndWithAMove) {
  ASSERT_TRUE(runs_here(query("SELECT f()"), report_of(REPORT_CACHES)));
  EXPECT_EQ(session.to_pool, report_of(REPORT_CACHES) + ready());
  move_client();
  EXPECT_EQ(flags_of_next_read(), READ_FORGETS_CACHES);
}

TEST_F(Caches, AgedStandbyTakesAMoveButNoLogin) {
  ASSERT_TRUE(runs_here(query("SELECT f()"), report_of(REPORT_STATUS, STATUS_AGED)));
  move_client();
  EXPECT_TRUE(session.standby().is_open());
  session.from_pool(now, handover('l', {{"login", "digest"}}));
  EXPECT_THAT(session.standby().out, testing::HasSubstr(STARTUP_TICKET));
}

}  // namespace
}  // namespace fluxpg::router

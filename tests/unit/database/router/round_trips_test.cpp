#include <gmock/gmock.h>

#include "database/router/core/statement.hpp"
#include "tests/unit/database/router/bench.hpp"

namespace fluxpg::router {
namespace {

using testing::HasSubstr;

struct Trips : testing::Test, Bench {};

TEST(Statements, AreShownWithoutTheirValues) {
  const std::map<Bytes, Bytes> cases{
      {"select a1,\n $1 from t /* secret */ where b in (1, 2.5e3,'it''s') or true", "select a1, $1 from t where b in (?) or ?"},
      {"INSERT INTO t VALUES ($x$ $$ ' secret $x$) -- secret", "INSERT INTO t VALUES (?) "},
      {R"(SELECT E'a\' secret', 'secret')", "SELECT E?"},
      {"SET app.tenant = secret; ALTER ROLE secret PASSWORD 'secret'; COMMIT;", "SET app ...; ALTER ROLE ...; COMMIT"},
      {"DEALLOCATE pdo_stmt_00000001", "DEALLOCATE ..."},
      {"NOTIFY secret, 'secret'; DECLARE c1 CURSOR FOR SELECT 1", "NOTIFY ? ...; DECLARE ? CURSOR FOR SELECT ?"},
      {"DO $$ secret; secret $$", "DO ..."},
      {"SELECT 'secret", "SELECT ?"}};
  for (const auto& [text, shown] : cases) EXPECT_EQ(without_values(text), shown);
  EXPECT_EQ(without_values("SELECT " + std::string(5000, 'x')).size(), 300U);
}

TEST_F(Trips, EachWaitForThePrimaryCountsOnce) {
  ASSERT_TRUE(runs_here(query("BEGIN"), open_transaction("first"), 'T'));
  session.from_pool(now, parse("", "DELETE FROM t WHERE n = 1") + run("") + message('S') + query("SELECT 'in a pipeline'"));
  session.from_primary(now, ready('T') + ready('T'));
  session.from_pool(now, parse("", "TABLE t") + message('H'));
  session.from_primary(now, message('1'));
  session.from_pool(now, run("") + message('S'));
  EXPECT_EQ(node.trips.local(), 1U);
  EXPECT_EQ(node.trips.to_primary(), 3U);
  EXPECT_EQ(node.trips.list(now.boot),
            "2\ttransaction\tits transaction has moved to the primary\tshop\tTABLE t\n"
            "1\twrite\tit writes or locks rows\tshop\tDELETE FROM t WHERE n = ?\n");
  EXPECT_EQ(node.trips.list(now.boot + minutes(5)), "");
}

TEST_F(Trips, ListHasALimitAndNoControlCharacters) {
  for (std::size_t i = 0; i < RoundTrips::kMostInAMinute + 7; ++i)
    node.trips.count_to_primary(now.boot, {"a: b", "c\n", std::to_string(i)});
  const std::string list = node.trips.list(now.boot);
  EXPECT_THAT(list, testing::AllOf(testing::StartsWith("7\tother\t"), HasSubstr("\tc \t")));
  EXPECT_EQ(std::ranges::count(list, '\n'), RoundTrips::kMostListed);
}

}  // namespace
}  // namespace fluxpg::router

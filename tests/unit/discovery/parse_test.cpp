// Valid answers of the Flux API: the list, the specification, and hostinfo.
#include "discovery/parse.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace fluxpg::discovery {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

std::vector<Row> good_rows(const std::string& data) {
  const auto answer = parse_locations("orders-db", "server7_1.2.3.4", 200, R"({"status":"success","data":)" + data + "}", {});
  if (const auto* bad = std::get_if<Bad>(&answer)) ADD_FAILURE() << bad->detail;
  const auto* good = std::get_if<Good>(&answer);
  return good ? good->rows : std::vector<Row>{};
}

TEST(Parse, ReadsDocumentedAnswer) {
  const auto answer = parse_locations("orders-db", "server7_1.2.3.4", 200, R"({"status":"success","data":[{"name":"orders-db","hash":"a1",
    "ip":"203.0.113.7:16137","broadcastedAt":"2026-07-01T10:00:00.000Z","expireAt":"2026-07-01T12:05:00.000Z",
    "runningSince":"2026-06-20T08:00:00.000Z","osUptime":123456.7,"staticIp":true}]})",
                                      {});
  const auto& good = std::get<Good>(answer);
  EXPECT_EQ(good.backend, "server7_1.2.3.4");
  EXPECT_THAT(good.rows, ElementsAre(Row{"203.0.113.7", 16137, wall_from_unix_ms(1'781'942'400'000)}));
}

TEST(Parse, BareIpMeansDefaultPort) {
  EXPECT_THAT(good_rows(R"([{"name":"orders-db","ip":"198.18.0.12"},{"name":"orders-db","ip":"198.18.0.11:16147"}])"),
              ElementsAre(Row{"198.18.0.11", 16147}, Row{"198.18.0.12", 16127}));
}

TEST(Parse, UnreadableRowLeavesTheOthers) {
  for (const std::string row :
       {R"({"name":"orders-db","ip":""})", R"({"name":"orders-db"})", R"({"name":"orders-db","ip":null})", R"({"name":"orders-db","ip":3})",
        R"({"name":"orders-db","ip":["198.18.0.12"]})", R"({"name":"orders-db","ip":":16127"})", R"({"name":"orders-db","ip":"::1"})",
        R"({"name":"orders-db","ip":"198.18.0.12:0"})", R"({"ip":"198.18.0.12"})", "null", "[]", "{}"}) {
    const std::string rows = row + R"(,{"name":"orders-db","ip":"198.18.0.11"},{"name":"orders-db","ip":"198.18.0.11"},)" + row;
    const auto answer = parse_locations("orders-db", "b", 200, R"({"status":"success","data":[)" + rows + "]}", {});
    const auto* good = std::get_if<Good>(&answer);
    ASSERT_NE(good, nullptr) << row;
    EXPECT_THAT(good->rows, ElementsAre(Row{"198.18.0.11", 16127})) << row;
    EXPECT_EQ(good->unreadable, 2U) << row;
  }
}

TEST(Parse, DuplicatesAreMerged) {
  EXPECT_THAT(good_rows(R"([{"name":"orders-db","ip":"198.18.0.11"},{"name":"orders-db","ip":"198.18.0.11:16127"},
                            {"name":"orders-db","ip":"198.18.0.11"},{"name":"orders-db","ip":"198.18.0.11:16137"}])"),
              ElementsAre(Row{.address = "198.18.0.11", .api_port = 16127, .twins_since = {std::nullopt}}));
}

TEST(Parse, UnknownFieldsAreIgnored) {
  EXPECT_THAT(
      good_rows(R"([{"name":"orders-db","ip":"198.18.0.11","new":{"deep":[[{"ip":"1.1.1.1"}]]},"other":null}],"more":{"data":[1]})"),
      ElementsAre(Row{"198.18.0.11", 16127}));
}

TEST(Parse, AcceptsMissingAndNullDates) {
  EXPECT_EQ(good_rows(R"([{"name":"orders-db","ip":"198.18.0.11","broadcastedAt":null},{"name":"orders-db","ip":"198.18.0.12"}])").size(),
            2U);
}

TEST(Parse, AppNameIgnoresCase) { EXPECT_EQ(good_rows(R"([{"name":"Orders-DB","ip":"198.18.0.11"}])").size(), 1U); }

TEST(Parse, PrivateAndLoopbackAddressesAreAllowed) {
  EXPECT_EQ(good_rows(R"([{"name":"orders-db","ip":"127.0.0.3"},{"name":"orders-db","ip":"10.0.0.1:16127"}])").size(), 2U);
}

TEST(Parse, BackendNameIsPrintableAndShort) {
  const auto answer = parse_locations("a", "\x1b[31m" + std::string(1000, 'x'), 500, "", {});
  EXPECT_EQ(std::get<Bad>(answer).backend.substr(0, 6), "?[31mx");
  EXPECT_LE(std::get<Bad>(answer).backend.size(), 128U);
}

TEST(Parse, ReadsInstances) {
  EXPECT_EQ(
      parse_instances("orders-db", "b", 200, R"({"status":"success","data":{"name":"orders-db","instances":5,"compose":[{"name":"x"}]}})"),
      5U);
  EXPECT_EQ(parse_instances("x", "b", 200, R"({"status":"success","data":{"name":"x","instances":1}})"), 1U);
  EXPECT_EQ(parse_instances("x", "b", 200, R"({"status":"success","data":{"name":"x","instances":2}})"), 2U);
}

TEST(Parse, ImpossibleInstancesAreRefused) {
  for (const char* instances : {"0", "101", "-3", "3.5", "\"3\"", "null", "true", "18446744073709551615"}) {
    const std::string body = std::string(R"({"status":"success","data":{"name":"orders-db","instances":)") + instances + "}}";
    const auto result = parse_instances("orders-db", "b", 200, body);
    ASSERT_FALSE(result) << instances;
    EXPECT_EQ(result.error().fault, Fault::kShape) << instances;
  }
}

TEST(Parse, SpecificationOfOtherAppIsRefused) {
  const auto result = parse_instances("orders", "b", 200, R"({"status":"success","data":{"name":"orders-db","instances":3}})");
  ASSERT_FALSE(result);
  EXPECT_EQ(result.error().fault, Fault::kForeignApp);
  EXPECT_EQ(result.error().backend, "b");
}

TEST(Parse, HostinfoMayHavePort) {
  EXPECT_EQ(parse_hostinfo(200, R"({"status":"success","data":{"appName":"x","id":"h","ip":"203.0.113.7:16137"}})"), "203.0.113.7");
  EXPECT_EQ(parse_hostinfo(200, R"({"status":"success","data":{"ip":"203.0.113.7"}})"), "203.0.113.7");
}

TEST(Parse, HostinfoWithoutAddressIsRefused) {
  EXPECT_THAT(parse_hostinfo(200, R"({"status":"success","data":{"ip":"localhost"}})").error(), HasSubstr("\"localhost\" is not IPv4"));
  EXPECT_THAT(parse_hostinfo(200, R"({"status":"success","data":{}})").error(), HasSubstr("no ip"));
  EXPECT_THAT(parse_hostinfo(200, R"({"status":"success","data":"1.2.3.4"})").error(), HasSubstr("no ip"));
  EXPECT_THAT(parse_hostinfo(503, "").error(), HasSubstr("503"));
}

TEST(RunningSince, OrdersRowsAsFluxDoes) {
  const std::string body = R"({"status":"success","data":[
    {"name":"a","ip":"198.18.0.1","runningSince":"2026-06-20T08:00:00.001Z"},
    {"name":"a","ip":"198.18.0.2","runningSince":"2026-07-01T00:00:00.000Z"},
    {"name":"a","ip":"198.18.0.2:16137","runningSince":"2026-06-20T08:00:00Z"},
    {"name":"a","ip":"198.18.0.5","runningSince":"2026-07-02T00:00:00.000Z"},
    {"name":"a","ip":"198.18.0.3","runningSince":null},
    {"name":"a","ip":"198.18.0.4","runningSince":"9999-13-40T08:00:00.000Z"}]})";
  const std::vector<Row> rows = std::get<Good>(parse_locations("a", "", 200, body, {})).rows;
  EXPECT_EQ(rows.front().running_since, wall_from_unix_ms(1'781'942'400'001));
  std::vector<std::size_t> places;
  for (int host = 1; host <= 6; ++host) places.push_back(rows_before(rows, "198.18.0." + std::to_string(host)));
  EXPECT_EQ(places, (std::vector<std::size_t>{3, 2, 0, 1, 5, 6})) << "Flux counts both instances behind one address";
}

}  // namespace
}  // namespace fluxpg::discovery

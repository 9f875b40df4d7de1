#include "supervisor/daemon/runtime/report_codec.hpp"

#include <gtest/gtest.h>

#include "supervisor/daemon/performers/proxy/router_process.hpp"
#include "supervisor/daemon/probes/network/traffic.hpp"

namespace fluxpg::daemon {
namespace {

std::string to_bulletin(const supervisor::ReportPart& part) { return bulletin_of({}, {}, part).text; }
template <class Part>
std::optional<Part> part_from(const std::string& topic, const std::string& text) {
  return std::get<std::optional<Part>>(report_in({{}, topic, text}).value().part);
}
auto report_from_bulletin(const std::string& text) { return part_from<supervisor::PlacementReport>("placement", text); }
auto reads_from_bulletin(const std::string& text) { return part_from<supervisor::LocalReads>("reads", text); }

// As nodes of 0.6.0 write and read them.
TEST(ReportCodec, EachPartKeepsItsReleasedText) {
  const std::map<std::string, std::string> texts{
      {"vitals", R"({"answers":true,"primary":true,"reads_on_request":true,"timeline":3})"},
      {"route", R"({"drained":5,"hold":1800000000000,"max_connections":300,"name":"a","pinned":0,"state":"standby"})"},
      {"dumps", R"({"dumps":[[1798858800,80740352]],"is_ready":true})"},
      {"variables", R"({"secret":["abc"],"stage":["3"]})"},
      {"planned-change", R"(["restart"])"},
      {"upgrade", R"({"is_calm":true,"major":17,"wish":18})"},
      {"diagnosis", R"({"PostgreSQL":"fails","operator":"x","repair":"","repairs PostgreSQL":true})"},
      {"wear", R"([["ids","db","text"]])"},
      {"logical-slots", R"([{"active":true,"copy":false,"failover":true,"lost":false,"name":"cdc"}])"},
      {"import", R"({"conditions":[],"database":"","figures":{"over":1.0},"progress":"follows","summary":""})"},
      {"alerts", "{}"},
      {"failover", R"({"kind":"failover"})"}};
  for (const auto& [topic, text] : texts) {
    const gossip::Bulletin sent{NodeId{{1}}, topic, text, std::nullopt, ClusterId{7}};
    const supervisor::ReportHeard heard = report_in(sent).value();
    EXPECT_EQ(bulletin_of(heard.node, heard.cluster, heard.part), sent) << to_bulletin(heard.part);
    EXPECT_EQ(to_bulletin(report_in({{}, topic, ""}).value().part), "");
  }
  EXPECT_FALSE(report_in({{}, "of a newer release", "{}"}));
}

TEST(ReportCodec, MalformedTextWithdrawsThePart) {
  for (const char* text : {"[]", "{", R"({"primary":"yes"})"}) EXPECT_FALSE(part_from<supervisor::health::Report>("vitals", text)) << text;
  for (const char* text : {"[]", "{", R"({"name":1})", R"({"hold":"x"})"})
    EXPECT_FALSE(part_from<supervisor::RouteReport>("route", text)) << text;
  EXPECT_TRUE(part_from<supervisor::health::Report>("vitals", R"({"primary":true,"later":1})").value().primary);
  EXPECT_TRUE(part_from<supervisor::WorkReport>("planned-change", R"(["of a newer release"])"));
}

TEST(PlacementFormats, ReportSurvivesItsBulletin) {
  const supervisor::PlacementReport sent{{{"b", 60}}, supervisor::Traffic{{{"b", {49.996, 5}}, {"", {1, 0}}}, 2, true}, "clients", true};
  const std::string text = to_bulletin(sent);
  EXPECT_EQ(text, R"({"primary_on":"clients","reads_locally":true,"round_trips_ms":{"b":60},"traffic":{"confirmations":2,)"
                  R"("loads":{"":{"commits":0.0,"trips":1.0},"b":{"commits":5.0,"trips":50.0}},"moves_by_default":true}})");
  EXPECT_EQ(to_bulletin(report_from_bulletin(text).value()), text);
  EXPECT_FALSE(report_from_bulletin(to_bulletin(supervisor::PlacementReport{})).value().traffic);
}

TEST(PlacementFormats, MalformedBulletinsAreMissing) {
  for (const char* text : {"", "[]", "{}", "null", R"({"round_trips_ms":{"b":"far"},"primary_on":"","reads_locally":false})",
                           R"({"local":"many","primary":1,"share":null})", R"({"local":1,"primary":1,"share":"half"})"}) {
    EXPECT_FALSE(report_from_bulletin(text)) << text;
    EXPECT_FALSE(reads_from_bulletin(text)) << text;
  }
  EXPECT_FALSE(report_from_bulletin(to_bulletin(supervisor::PlacementReport{{}, supervisor::Traffic{{{"b", {-1, 0}}}}})));
}

TEST(PlacementFormats, ReadsHaveAShareOrNone) {
  const auto some =
      reads_from_bulletin(
          R"({"local":90,"primary":10,"share":0.9,"why":"","newer":1,"trips":{"local":0,"primary":0,"share":null,"primary_last_minute":0}})")
          .value();
  EXPECT_EQ(std::tuple(some.local, some.primary, some.share), std::tuple(90U, 10U, 0.9));
  const auto none = reads_from_bulletin(R"({"local":0,"primary":0,"share":null,"why":"its standby is late",)"
                                        R"("trips":{"local":0,"primary":0,"share":null,"primary_last_minute":0}})")
                        .value();
  EXPECT_FALSE(none.share);
  EXPECT_EQ(none.why, "its standby is late");
}

TEST(PlacementFormats, CounterBelongsToTheOnlyNodeAtItsAddress) {
  const std::map<std::string, std::string> addresses{{"b", "198.18.0.2"}, {"c", "198.18.0.3"}, {"d", "198.18.0.3"}};
  std::string all;
  for (const auto& [number, count] :
       counts_from("0 10 1 10 1 20 2 20 2 30 3 30 3 40 4 40 62 50 5 50 ", "1 198.18.0.2\n2 198.18.0.3\n3 10.0.0.1\n\n", "a", addresses))
    all += count.node + ":" + std::to_string(count.trips) + "/" + std::to_string(count.commits) + " ";
  EXPECT_EQ(all, "a:10/1 b:20/2 :30/3 :40/4 :50/5 ");
}

TEST(PlacementFormats, ForecastCountsOnlyForThePrimarysNode) {
  const auto counts = counts_from("0 100 1 7 1 100 1 7 ", "1 198.18.0.2\n", "a", {{"b", "198.18.0.2"}});
  EXPECT_EQ(counts.at(0).trips, 7U);
  EXPECT_EQ(counts.at(1).trips, 100U);
}

TEST(PlacementFormats, ReadsSurviveTheirBulletin) {
  const std::string text = to_bulletin(supervisor::LocalReads{9, 1, 0.9, "", supervisor::ClientTrips{10, 30, 0.25, 6}, seconds(7)});
  EXPECT_EQ(text, R"({"local":9,"oldest_transaction_ms":7000,"primary":1,"share":0.9,)"
                  R"("trips":{"local":10,"primary":30,"primary_last_minute":6,"share":0.25},"why":""})");
  EXPECT_EQ(to_bulletin(reads_from_bulletin(text).value()), text);
}

TEST(RouterConsole, SharesCoverTheLastMinute) {
  RouterCounts counts;
  const TimePoint start{};
  EXPECT_FALSE(counts.take(start, "0 0 0 0 0 \n").value().trips.share);
  counts.take(start + seconds(30), "0 50 0 50 0 \n");
  const auto reads = counts.take(start + seconds(70), "10 50 10 80 6000 its standby is late\n").value();
  EXPECT_EQ(reads.share, 1.0);
  EXPECT_EQ(reads.trips.share, 0.25);
  EXPECT_EQ(reads.trips.primary_last_minute, 30U);
  EXPECT_EQ(reads.oldest_local_transaction, seconds(6));
  EXPECT_EQ(reads.why, "its standby is late");
  EXPECT_FALSE(counts.take(start + seconds(71), "10 50 its standby is late\n"));
}

TEST(RouterConsole, EndOfTheRouterEndsItsTransactionsAndItsMinute) {
  RouterCounts counts;
  counts.take(TimePoint{}, "0 0 10 80 6000 \n");
  EXPECT_EQ(counts.without_router().oldest_local_transaction, Duration{});
  EXPECT_EQ(counts.without_router().trips.primary, 80U);
  EXPECT_EQ(counts.take(TimePoint{} + seconds(1), "0 0 10 2 0 \n").value().trips.primary_last_minute, 0U);
}

}  // namespace
}  // namespace fluxpg::daemon

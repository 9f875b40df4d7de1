#include <gtest/gtest.h>

#include "supervisor/daemon/proxy/placement/formats.hpp"

namespace fluxpg::runtime::placement {
namespace {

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
  EXPECT_FALSE(report_from_bulletin(to_bulletin({{}, supervisor::Traffic{{{"b", {-1, 0}}}}})));
}

TEST(PlacementFormats, ReadsHaveAShareOrNone) {
  const auto some = reads_from_bulletin(R"({"local":90,"primary":10,"share":0.9,"why":"","newer":1})").value();
  EXPECT_EQ(std::tuple(some.local, some.primary, some.share), std::tuple(90U, 10U, 0.9));
  const auto none = reads_from_bulletin(R"({"local":0,"primary":0,"share":null,"why":"its standby is late"})").value();
  EXPECT_FALSE(none.share);
  EXPECT_EQ(none.why, "its standby is late");
}

TEST(PlacementFormats, CounterBelongsToTheOnlyNodeAtItsAddress) {
  const std::map<std::string, std::string> addresses{{"b", "198.18.0.2"}, {"c", "198.18.0.3"}, {"d", "198.18.0.3"}};
  std::string all;
  for (const auto& [number, count] :
       counts_from("0 10 1 1 20 2 2 30 3 3 40 4 62 50 5 ", "1 198.18.0.2\n2 198.18.0.3\n3 10.0.0.1\n\n", "a", addresses))
    all += count.node + ":" + std::to_string(count.trips) + "/" + std::to_string(count.commits) + " ";
  EXPECT_EQ(all, "a:10/1 b:20/2 :30/3 :40/4 :50/5 ");
}

}  // namespace
}  // namespace fluxpg::runtime::placement

// The parts of `fluxpgctl ui` without I/O: which nodes it asks, what it keeps, and what it serves.
#include "supervisor/cli/ui/ui.hpp"

#include <gmock/gmock.h>

namespace fluxpg::cli::ui {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;

constexpr const char* kStatus = R"({"app": "shop", "self": null, "cluster_id": null, "health": "degraded", "evictions": "enforce",
                                    "voters": 0, "voters_live": 0, "problems": [], "members": []})";

Endpoint host(int number) { return {"198.18.0." + std::to_string(number), 7946}; }
Now second(int number) { return {TimePoint(seconds(number)), {}, {}}; }

View view_of(int self, const std::vector<int>& voters) {
  View view;
  view.self = "n" + std::to_string(self);
  view.voters = voters.size();
  for (const int voter : voters) view.members.push_back({"", "n" + std::to_string(voter), to_text(host(voter)), true, "voter", "", ""});
  return view;
}

Roster three_through(const Endpoint& seed) {
  Roster roster;
  roster.seed({seed});
  roster.take(seed, view_of(1, {1, 2, 3}));
  return roster;
}

NodeAnswer said(const Endpoint& from, const std::string& body) { return {{from, daemon::StatusReply{0, body}, status_as_json()}, "n1"}; }
http::Page get(const std::string& path, const std::string& name = "localhost") { return respond({path, name}, {}, {}); }

TEST(Roster, OutlivesItsOnlySeed) {
  Roster roster = three_through(host(1));
  roster.take(host(1), std::nullopt);
  EXPECT_THAT(roster.to_ask(), ElementsAre(host(1), host(2), host(3)));
  EXPECT_TRUE(roster.counts(host(1)));
  EXPECT_EQ(roster.name(host(3)), "n3");
}

TEST(Roster, FollowsReplacements) {
  Roster roster = three_through(host(1));
  roster.take(host(1), std::nullopt);
  roster.take(host(2), view_of(2, {2, 4, 5}));
  EXPECT_THAT(roster.to_ask(), ElementsAre(host(1), host(2), host(4), host(5)));
  EXPECT_FALSE(roster.counts(host(1)));
  EXPECT_TRUE(roster.should_answer(host(1))) << "`status --all` names a silent seed";
}

TEST(Roster, StartingNodeErasesNoOther) {
  Roster roster = three_through(host(1));
  roster.take(host(1), View{});
  EXPECT_EQ(roster.to_ask().size(), 3U);
}

TEST(Roster, NodeWithTwoAddressesCountsOnce) {
  Roster roster = three_through(host(9));
  EXPECT_THAT(roster.to_ask(), ElementsAre(host(2), host(3), host(9)));
  EXPECT_TRUE(roster.counts(host(9)) && !roster.counts(host(1)));
  EXPECT_FALSE(roster.should_answer(host(1)));
  roster.take(host(9), std::nullopt);
  EXPECT_TRUE(roster.counts(host(1)) && !roster.counts(host(9)));
}

TEST(ClusterState, BadAnswerKeepsTheOldStatusWithItsAge) {
  ClusterState state;
  state.take(said(host(1), kStatus), second(10));
  state.take(said(host(1), "{\"app\": \xff"), second(12));
  EXPECT_THAT(state.json(second(15)), testing::AllOf(HasSubstr("\"age_ms\":5000"), HasSubstr("shop"), HasSubstr("is not understood")));
  state.take(said(host(1), kStatus), second(16));
  EXPECT_THAT(state.json(second(16)), Not(HasSubstr("is not understood")));
}

TEST(ClusterState, StatusStaysUntilItsNodeIsRemoved) {
  Roster roster = three_through(host(9));
  ClusterState state;
  state.take(said(host(9), kStatus), second(1));
  roster.take(host(9), std::nullopt);
  state.keep_only(roster);
  EXPECT_THAT(state.json(second(2)), HasSubstr("shop"));
  roster.take(host(2), view_of(2, {2, 3}));
  state.keep_only(roster);
  EXPECT_THAT(state.json(second(2)), Not(HasSubstr("shop")));
}

TEST(Site, ServesOnlyLoopbackNames) {
  for (const char* name : {"localhost", "LocalHost:1", "127.0.0.1:8432", "127.0.0.2", "[::1]", "[::1]:8432"})
    EXPECT_EQ(get("/", name).status, 200) << name;
  for (const char* name : {"", "8432", "example.com", "localhost.example.com", "127.0.0.1.example.com:8432", "127.example.com",
                           "localhost:1@example.com", "0.0.0.0:8432", "198.18.0.1"}) {
    for (const char* path : {"/", "/state.json", "/events.json"}) EXPECT_EQ(get(path, name).status, 403) << name << path;
  }
}

TEST(Site, ServesOnlyItsOwnFiles) {
  EXPECT_THAT(get("/").body, HasSubstr("main.js"));
  EXPECT_THAT(get("/").headers.at("Content-Security-Policy"), HasSubstr("default-src 'none'"));
  EXPECT_THAT(get("/main.js").type, HasSubstr("text/javascript"));
  for (const char* path : {"", "/../ui.cpp", "/switchover"}) EXPECT_EQ(get(path).status, 404) << path;
}

}  // namespace
}  // namespace fluxpg::cli::ui

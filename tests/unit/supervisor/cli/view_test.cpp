// What `watch` and `status --all` show, and where fluxpgctl finds the nodes of an app.
#include "supervisor/cli/view.hpp"

#include <gmock/gmock.h>

#include <fstream>
#include <sstream>

#include "supervisor/cli/roster.hpp"
#include "supervisor/daemon/config/advice.hpp"
#include "tests/support/paths.hpp"

namespace fluxpg::cli {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

std::string read(const std::string& path) {
  std::ostringstream content;
  content << std::ifstream(in_repository(path)).rdbuf();
  return content.str();
}

Member member(const std::string& name, const std::string& role = "voter", const std::string& postgres = "replica") {
  return {"id-" + name, name, "198.18.0.1" + name + ":7946", true, role, postgres, ""};
}

View healthy(const std::string& self = "1") {
  View view;
  view.app = "orders-db";
  view.self = self;
  view.cluster = "7384a1c09b5e2f4f";
  view.health = "healthy";
  view.evictions = "enforce";
  view.voters = view.voters_live = 3;
  view.members = {member("1", "voter", "primary"), member("2"), member("3")};
  return view;
}

View without(View view, std::initializer_list<std::size_t> dead) {
  for (const std::size_t i : dead) {
    view.members[i].live = false;
    view.members[i].postgres = "unknown";
  }
  view.voters_live = 3 - dead.size();
  view.health = view.has_majority() ? "degraded" : "majority_lost";
  return view;
}

TEST(View, ReadsJsonStatus) {
  const auto view = view_from_json(read("tests/golden/report/status-degraded.json"));
  ASSERT_TRUE(view);
  EXPECT_EQ(view->self, "node-198-18-0-11");
  EXPECT_EQ(view->voters_live, 2U);
  ASSERT_EQ(view->members.size(), 3U);
  EXPECT_TRUE(view->members[0].live);
  EXPECT_FALSE(view->members[2].live);
  EXPECT_EQ(view->last.name, "node-198-18-0-13") << "the open decision is the latest";
  Roster roster;
  const Endpoint local{"this node", 0};
  roster.seed({local});
  roster.take(local, view);
  EXPECT_THAT(roster.to_ask(), ElementsAre(Endpoint{"198.18.0.12", 7946}, Endpoint{"198.18.0.13", 7946}, local));
  EXPECT_TRUE(view_from_json(read("tests/golden/report/status-empty.json")));
  EXPECT_FALSE(view_from_json("[]"));
}

TEST(Changes, ReportDeathEvictionAndReturn) {
  const View before = healthy();
  View dead = without(before, {0});
  dead.problems = {"voter 1 is dead for 1 s"};
  EXPECT_THAT(changes(before, before), IsEmpty());
  EXPECT_THAT(changes(before, dead),
              ElementsAre("1 is dead: it does not answer", "orders-db is degraded, 2 of 3 voters live: voter 1 is dead for 1 s"));

  View removed = dead;
  removed.voters = 2;
  removed.members[0].role = "none";
  removed.members[1].postgres = "primary";
  removed.last = {"remove", "1", "Dead for 31 s, absent from the listing for 63 s."};
  removed.problems = {"only 2 of 3 wanted voters"};
  EXPECT_THAT(changes(dead, removed),
              ElementsAre("1 was removed from etcd: Dead for 31 s, absent from the listing for 63 s.", "2 is now the primary",
                          "orders-db is degraded, 2 of 2 voters live: only 2 of 3 wanted voters"));

  View back = removed;
  back.members[0] = member("1", "learner");
  back.last = {"add-learner", "1", "2 voters, 3 wanted."};
  EXPECT_THAT(changes(removed, back), ElementsAre("1 is alive", "1 is now a learner of etcd: 2 voters, 3 wanted.", "1 is now a replica"));

  View promoted = back;
  promoted.members[0].role = "voter";
  EXPECT_THAT(changes(back, promoted), ElementsAre("1 is now a voter of etcd")) << "the last known decision is an older one";
}

TEST(Compare, HealthyClusterHasOneView) {
  const std::vector<View> views = {healthy("1"), healthy("2"), healthy("3")};
  EXPECT_TRUE(agree(views));
  EXPECT_EQ(compare(views), "1, 2, 3\n  HAS THE MAJORITY: 3 of 3 voters live\n  primary: 1\n");
}

TEST(Compare, PartitionShowsBothSidesAndMajority) {
  const std::vector<View> views = {without(healthy("3"), {0, 1}), without(healthy("1"), {2}), without(healthy("2"), {2})};
  EXPECT_FALSE(agree(views));
  EXPECT_EQ(compare(views),
            "1, 2\n  HAS THE MAJORITY: 2 of 3 voters live\n  primary: 1\n  hears nothing from: 3\n\n"
            "3\n  no majority: 1 of 3 voters live\n  primary: none\n  hears nothing from: 1, 2\n");
}

TEST(HostPort, IsReadFromSpecification) {
  const std::string other = R"({"containerPorts": [8008], "ports": [31111]},)";
  const std::string specification = R"({"status":"success","data":{"name":"a","compose":[)" + other + read("docker/flux-app.json") + "]}}";
  EXPECT_EQ(daemon::specified_ports(specification).gossip, 37946);
  EXPECT_EQ(daemon::specified_ports(specification).patroni, 38008);
  EXPECT_EQ(daemon::specified_ports(R"({"status":"success","data":{"name":"a","instances":3}})").gossip, 0);
  EXPECT_EQ(daemon::specified_ports("<html>").gossip, 0);
}

}  // namespace
}  // namespace fluxpg::cli

#include "supervisor/core/record/patroni_cluster.hpp"

#include <gtest/gtest.h>

namespace fluxpg::record {
namespace {

// As Patroni 4.0.7 writes them.
TEST(PatroniClusterTest, ReadsKeys) {
  PatroniCluster cluster;
  cluster.take("leader", "node-198-18-0-11", 7);
  cluster.take("sync", R"({"leader":"node-198-18-0-11","sync_standby":"node-198-18-0-13,node-198-18-0-12","quorum":1})", 8);
  cluster.take("config", R"({"ttl":20,"synchronous_mode":"quorum","pause":true})", 9);
  cluster.take("members/node-198-18-0-12",
               R"({"conn_url":"postgres://node-198-18-0-12:5432/postgres","api_url":"http://198.18.0.12:8008/patroni","role":"replica"})",
               10);
  cluster.take("members/node-198-18-0-11", R"({"conn_url":"postgres://198.18.0.11:5432/postgres","role":"primary"})", 11);
  EXPECT_EQ(cluster.primary, "node-198-18-0-11");
  EXPECT_EQ(cluster.leader_revision, 7);
  EXPECT_EQ(cluster.standbys, (std::vector<std::string>{"node-198-18-0-12", "node-198-18-0-13"}));
  EXPECT_TRUE(cluster.quorum_commit);
  EXPECT_TRUE(cluster.paused);
  EXPECT_EQ(cluster.members.at("node-198-18-0-12"),
            (PatroniCluster::Member{.host = "node-198-18-0-12", .replica = true, .address = "198.18.0.12"}));
  EXPECT_EQ(cluster.members.at("node-198-18-0-11"), (PatroniCluster::Member{"198.18.0.11", false}));
}

TEST(PatroniClusterTest, MalformedKeyCountsAsMissing) {
  PatroniCluster cluster;
  for (const char* value :
       {"", "null", "[]", "{", R"({"leader":3,"sync_standby":[],"synchronous_mode":true,"pause":"true","conn_url":1})"}) {
    for (const char* key : {"sync", "config", "members/a", "history", "members/"}) cluster.take(key, value, 1);
  }
  EXPECT_TRUE(cluster.standbys.empty());
  EXPECT_FALSE(cluster.quorum_commit || cluster.paused);
}

TEST(PromiseTest, SurvivesRoundTrip) {
  const Promise promise{{"node-198-18-0-11", "node-198-18-0-12"}, 42, 1700000000000};
  EXPECT_EQ(promise_from_json(to_json(promise)), promise);
}

TEST(ReplacedPrimaryTest, SurvivesRoundTripAndMalformedText) {
  const ReplacedPrimary replaced{"node-198-18-0-11", {"node-198-18-0-12", "node-198-18-0-13"}, 1700000000000};
  EXPECT_EQ(replaced_from_json(to_json(replaced)), replaced);
  for (const char* text : {"", "null", "7", R"({"name":7,"promised_by":"a","at_ms":"1"})"})
    EXPECT_EQ(replaced_from_json(text), ReplacedPrimary{});
}

TEST(PromiseTest, MalformedTextIsNoPromise) {
  for (const char* text : {"", "null", "7", R"({"leader_revision":"42"})", R"({"fenced":"a","leader_revision":1.5})"}) {
    EXPECT_EQ(promise_from_json(text), Promise{}) << text;
  }
}

}  // namespace
}  // namespace fluxpg::record

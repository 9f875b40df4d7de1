#include "supervisor/daemon/clients/patroni_client.hpp"

#include <gtest/gtest.h>

namespace fluxpg::daemon {
namespace {

TEST(PatroniAnswers, ClusterHasPendingRestarts) {
  const auto seen = pending_from_patroni(R"({"members":[7,{"name":"p","role":"leader"},{"pending_restart_reason":{"A":{}}}]})");
  EXPECT_EQ(seen, std::set<std::string>{"a"});
  for (const char* bad : {"", "7", R"({"members":{}})"}) EXPECT_FALSE(pending_from_patroni(bad));
}

TEST(PatroniAnswers, OnlyStreamingStandbysCount) {
  const auto standbys = standbys_from_patroni(R"({"replication":[{"application_name":"a","state":"streaming","sync_state":"quorum"},
      {"application_name":"b","state":"streaming","sync_state":"async"},{"application_name":"c","state":"catchup"},7]})");
  EXPECT_EQ(standbys, (std::map<std::string, bool>{{"a", true}, {"b", false}}));
}

TEST(PatroniAnswers, ChangeThatGoesOnIsNoFailure) {
  using Outcome = supervisor::PatroniAnswered::Outcome;
  const auto outcome = [](int status, const char* body) {
    http::Response response;
    response.status = status;
    response.body = body;
    return outcome_from_patroni("n1", response).outcome;
  };
  EXPECT_EQ(outcome(200, "restarted successfully"), Outcome::kAgreed);
  EXPECT_EQ(outcome(503, "Switchover status unknown"), Outcome::kAgreed);
  EXPECT_EQ(outcome(503, "restart conditions are not satisfied"), Outcome::kNotNeeded);
  EXPECT_EQ(outcome(503, "Switchover failed"), Outcome::kFailed);
  EXPECT_EQ(outcome(401, ""), Outcome::kFailed);
}

}  // namespace
}  // namespace fluxpg::daemon

// The tag by which Patroni learns this node's standing.
#include <gtest/gtest.h>

#include "supervisor/core/postgres/database/patroni.hpp"
#include "tests/unit/supervisor/core/fixture.hpp"

namespace fluxpg::supervisor::test {
namespace {

TEST(PatroniStanding, ClosedPortsAreToldWhileEtcdAnswersNoRead) {
  CoreFixture core;
  core.persistent.life = member_of();
  core.config.runs_patroni = true;
  core.host.postgres_data = true;
  core.host.patroni.state = Process::State::kRunning;
  core.etcd.put("/service/app/config", "{}");
  core.etcd.put("/service/app/initialize", "7");
  core.read();
  Patroni patroni;
  const auto tags_sent = [&] {
    patroni.tick(core.now, core.observed(), {.by_name = true}, core.out);
    std::vector<std::string> tags;
    for (const RunPatroni& run : core.done<RunPatroni>()) tags.push_back(run.standing);
    return tags;
  };
  ASSERT_EQ(tags_sent(), std::vector<std::string>{""});

  core.pass(seconds(20));
  ASSERT_FALSE(core.view.list_is_current(core.now));
  EXPECT_TRUE(tags_sent().empty());
  gossip::NodeInfo own = core.member_info(1);
  own.roles = gossip::Roles{.standing = static_cast<std::uint32_t>(Standing::kUnreachable)};
  core.announces(own);
  EXPECT_EQ(tags_sent(), std::vector<std::string>{"unreachable"});
  EXPECT_TRUE(tags_sent().empty());
}

}  // namespace
}  // namespace fluxpg::supervisor::test

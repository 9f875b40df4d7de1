// A cluster with a database, which loses nodes while the Flux API goes on answering.
#pragma once

#include <functional>

#include "tests/unit/supervisor/core/fixture.hpp"

namespace fluxpg::supervisor::test {

// This node is the primary, and any other voter may have confirmed a commit.
class LossTest : public ::testing::Test {
 protected:
  explicit LossTest(std::uint8_t voters = 3) : core(voters) {
    core.persistent.life = member_of();
    core.persistent.has_met_database = core.host.postgres_data = true;
    core.postgres.system_id = "7";
    core.etcd.put(record::patroni_config_key("app"), "{}");
    core.etcd.put(record::patroni_initialize_key("app"), "7");
    core.announces(holder(1));
    keys.quorum_commit = true;
    keys.primary = keys.sync_primary = "n1";
    keys.sync_revision = 50;
    keys.quorum = voters - 2;
    for (std::uint8_t node = 2; node <= voters; ++node) {
      core.hears(holder(node));
      keys.standbys.push_back("n" + std::to_string(node));
    }
    core.read();
  }
  // Of a voter whose copy ends there.
  gossip::NodeInfo holder(std::uint8_t node, std::uint64_t lsn = 100) const {
    gossip::NodeInfo info = core.member_info(node);
    info.system_id = "7";
    info.remains = {.etcd_rank = static_cast<std::uint32_t>(EtcdCopy::kOfVoter), .timeline = 1, .lsn = lsn};
    return info;
  }
  void falls_silent(std::uint8_t node) { core.hears(holder(node), gossip::State::kDead, seconds(0)); }
  // Two backends answer in turn.
  void flux_lists(const std::vector<std::uint8_t>& nodes, Duration time) {
    for (const TimePoint end = core.now.boot + time; core.now.boot < end;) {
      core.pass(seconds(10));
      core.lists(nodes, ++answers_ % 2 == 0 ? "server1" : "server2");
      each_step();
    }
  }

  CoreFixture core;
  record::PatroniCluster keys;
  std::function<void()> each_step = [] {};

 private:
  int answers_ = 0;
};

}  // namespace fluxpg::supervisor::test

// RejoinTest has a node without a majority and a node of the cluster that was recovered from it.
#pragma once

#include "supervisor/core/etcd/recovery/rejoin.hpp"
#include "supervisor/core/etcd/recovery/restore.hpp"
#include "supervisor/core/etcd/recovery/survivor_survey.hpp"
#include "tests/unit/supervisor/core/fixture.hpp"

namespace fluxpg::supervisor::test {

using fluxpg::testing::node_id;

inline Survivor survivor(std::uint8_t node, std::uint64_t index, std::uint32_t timeline = 1, std::uint64_t lsn = 100) {
  Survivor out;
  out.node = node_id(node);
  out.name = "node-" + std::to_string(node);
  out.address = address_of(node);
  out.self = node == 1;
  out.copy = EtcdCopy::kOfVoter;
  out.raft_index = index;
  out.postgres = PostgresPlace{PostgresRole::kReplica, "7", timeline, lsn};
  return out;
}

inline LostVoter lost_voter(std::uint8_t node, bool may_live) {
  return {MemberId{node},          node_id(node), "node-" + std::to_string(node), address_of(node), "silent", discovery::Presence::kUnknown,
          may_live ? "silent" : ""};
}

inline MajorityLoss two_of_three_gone() {
  MajorityLoss loss;
  loss.cluster = kCluster;
  loss.voters = 3;
  loss.needed = loss.majority_with = loss.majority_without = 2;
  loss.live = 1;
  loss.lost = {lost_voter(2, false), lost_voter(3, false)};
  loss.survivors = {survivor(1, 50)};
  return loss;
}

inline const RecoverOrder kOrder{"app", {}};

// Node 1 belongs to a cluster without a leader. Node 2 was recovered and has data of cluster 0xc2.
class RejoinTest : public ::testing::Test {
 protected:
  RejoinTest() {
    core.persistent.life = member_of();
    core.member().plan = verdict::FoundingPlan{1, node_id(1), "old", 3, {}, {}};
    for (std::uint8_t n = 1; n <= 3; ++n) {
      core.memory().voters.push_back({MemberId{n}, node_id(n), "node-" + std::to_string(n), address_of(n), 0});
    }
    gossip::NodeInfo recovered = core.member_info(2);
    recovered.cluster = ClusterId{0xc2};
    core.hears(recovered);
    core.dead(3);
    seen.etcd.state = Process::State::kRunning;
    seen.etcd_data = true;
    core.pass(minutes(1));  // the last answer of the own etcd about its leader is old
  }
  void become_learner_of_node_2() {
    core.member().id = MemberId{9};
    std::erase_if(core.etcd.members, [](const etcd::Member& member) { return member.id != MemberId{2}; });
    core.read();
    core.pass(minutes(1));
  }
  record::RecoveryNotice notice(std::uint8_t signer = 2) const {
    record::RecoveryNotice notice;
    notice.cluster = kCluster;
    notice.successor = ClusterId{0xc2};
    notice.member = MemberId{2};
    notice.node = node_id(2);
    notice.signature = FakeSigning(node_id(signer)).sign(record::signed_bytes(notice));
    return notice;
  }
  // The notice lists its signer as a voter.
  record::RecoveryNotice notice_of_node_7() const {
    record::RecoveryNotice later = notice();
    later.member = MemberId{7};
    later.node = node_id(7);
    later.voters = {{MemberId{7}, node_id(7), "node-7"}};
    later.signature = FakeSigning(node_id(7)).sign(record::signed_bytes(later));
    return later;
  }
  void read_notice(const record::RecoveryNotice& notice, ClusterId in = ClusterId{0xc2}) {
    etcd::RangeResult result;
    result.header = {in, MemberId{9}, 1, 1};
    result.kvs.push_back({"k", record::to_json(notice), 1, 1, {}});
    rejoin.handle(core.observed(), {}, etcd::Answer{result});
  }
  bool advance(Duration time) {
    core.pass(time);
    return rejoin.tick(core.now, core.observed(), patroni, core.out);
  }

  CoreFixture core;
  record::PatroniCluster patroni;
  Rejoin rejoin;
  HostStatus& seen = core.host;
};

}  // namespace fluxpg::supervisor::test

// CoreFixture runs one part of the agent with gossip members, a Flux instance list and a simulated etcd.
#pragma once

#include <gtest/gtest.h>

#include <map>
#include <string>
#include <vector>

#include "supervisor/core/etcd/ballot/responder.hpp"
#include "supervisor/core/etcd/bootstrap/bootstrap.hpp"
#include "supervisor/core/etcd/membership/remover_lease.hpp"
#include "supervisor/core/observation/observation.hpp"
#include "tests/support/fake_signing.hpp"
#include "tests/support/printed.hpp"

namespace fluxpg::supervisor::test {

using fluxpg::testing::FakeSigning;
using fluxpg::testing::node_id;

constexpr ClusterId kCluster{0xc1};
constexpr gossip::Route kRoute{77};

// A simulated etcd cluster. It answers each call at once and never fails.
struct Etcd {
  ClusterId cluster = kCluster;
  MemberId asked{1};  // the member that answers
  MemberId leader{1};
  bool asked_is_learner = false;
  std::int64_t revision = 100;
  std::vector<etcd::Member> members;
  std::map<std::string, etcd::KeyValue> keys;
  std::map<etcd::LeaseId, Duration> leases;

  etcd::Header header() const { return {cluster, asked, revision, 5}; }
  void put(const std::string& key, const std::string& value, etcd::LeaseId lease = {});
  etcd::Result answer(const etcd::Call& call);

 private:
  etcd::Result take(const etcd::Txn& txn);
  etcd::Result take(const etcd::Range& range) const;
};

inline etcd::Result failure(etcd::ErrorKind kind) { return unexpected(etcd::Error{kind, std::string(etcd::to_text(kind))}); }

// A request to etcd that has no answer yet.
struct Asked {
  Purpose purpose;
  EtcdTarget target;
  etcd::Call call;
  Duration deadline{};
};

// The saved state of a cluster member.
inline life::Member member_of(ClusterId cluster = kCluster, MemberId id = MemberId{1}, std::vector<KnownVoter> voters = {}) {
  return {{cluster, std::move(voters)}, id};
}

std::string address_of(std::uint8_t node);  // 198.18.0.N
gossip::NodeInfo info_of(std::uint8_t node);

// This node is node 1. Voter N runs on node N. All voters are alive and listed.
class CoreFixture {
 public:
  explicit CoreFixture(std::uint8_t voters = 3);

  // Sets the gossip state of another node, and how long ago it changed. Replaces its earlier state.
  void hears(gossip::NodeInfo info, gossip::State state = gossip::State::kAlive, Duration ago = minutes(20));
  void dead(std::uint8_t node, Duration ago = minutes(2)) { hears(member_info(node), gossip::State::kDead, ago); }
  void never_heard(std::uint8_t node);                    // gossip does not know the node
  void answers_a_probe(std::uint8_t node);                // the node answers a ping now
  void announces(gossip::NodeInfo info);                  // what this node announces about itself
  gossip::NodeInfo member_info(std::uint8_t node) const;  // of a node that announces its etcd member
  void lists(const std::vector<std::uint8_t>& nodes, const std::string& backend = "server1");
  void open_record(record::Record record);

  Observation observed() const;
  life::Member& member() { return std::get<life::Member>(persistent.life); }
  ClusterMemory& memory() { return member().memory; }
  void pass(Duration time);  // on all three clocks
  // `view` reads everything that it needs from `etcd`.
  void read();
  // New requests to etcd since the last call.
  std::vector<Asked> asked();
  // New actions of one type since the last call.
  template <class A>
  std::vector<A> done() {
    gather();
    std::vector<A> result;
    for (Action& action : others_) {
      if (auto* wanted = std::get_if<A>(&action)) result.push_back(std::move(*wanted));
    }
    std::erase_if(others_, [](const Action& action) { return std::holds_alternative<A>(action); });
    return result;
  }
  // True if a message was sent before the state was saved. State must be on disk before other nodes learn of it.
  bool sent_before_persist();
  // Makes this node the holder of the remover key.
  void hold(RemoverLease& lease);
  // A certificate that members `signers` signed with their own keys.
  verdict::Certificate certificate(MemberId victim, const std::vector<std::uint8_t>& signers,
                                   verdict::Choice choice = verdict::Choice::kAgree) const;
  verdict::Vote vote(const verdict::Ballot& ballot, std::uint8_t voter, verdict::Choice choice) const;

  Now now{TimePoint(std::chrono::hours(1)), SteadyPoint(std::chrono::hours(1)), WallPoint(std::chrono::hours(500000))};
  AgentConfig config;
  FakeSigning signing{node_id(1)};
  gossip::Node gossip;
  discovery::Listing listing{{}};
  Etcd etcd;
  EtcdView view{"app", 1000};
  NodeState persistent;
  Liveness liveness;
  std::map<MemberId, TimePoint> unclaimed;
  TimePoint started = now.boot - minutes(30);
  TimePoint majority_heard_since = now.boot - minutes(30);
  std::uint32_t instances = 3;
  std::string unwell;
  bool stopping = false;
  TimePoint leaderless_since = kNever;
  HostStatus host;
  PostgresSeen postgres;
  std::optional<PostgresSettingsChecked> settings;
  AppPast past{.app = {.has_history = true}};
  Omissions omissions;
  Random random{7};
  Effects out{persistent, 7};

 private:
  struct Heard {
    gossip::NodeInfo info;
    gossip::State state;
    TimePoint since;
  };
  void rebuild_gossip();
  void gather();

  gossip::NodeInfo self_ = info_of(1);
  std::map<NodeId, Heard> heard_;
  std::vector<Asked> asked_;
  std::vector<Action> others_;
};

// The calls of one type in these requests.
template <class C>
std::vector<C> calls(const std::vector<Asked>& asked) {
  std::vector<C> result;
  for (const Asked& one : asked) {
    if (const auto* call = std::get_if<C>(&one.call)) result.push_back(*call);
  }
  return result;
}

}  // namespace fluxpg::supervisor::test

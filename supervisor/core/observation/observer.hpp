// Collects what this node knows. Facts change only here. All other parts read them as a const
// Observation.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "discovery/agreement.hpp"
#include "gossip/core/asymmetric_links.hpp"
#include "supervisor/core/interface/status.hpp"
#include "supervisor/core/observation/duplicate_ids.hpp"
#include "supervisor/core/observation/local_health.hpp"
#include "supervisor/core/observation/observation.hpp"

namespace fluxpg::supervisor {

class Observer {
 public:
  // `config`, `signing` and `state` must outlive this object.
  Observer(const AgentConfig& config, const Signing& signing, const NodeState& state,
           gossip::NodeInfo self, std::uint64_t gossip_seed, const Now& now);
  Observer(const Observer&) = delete;
  Observer& operator=(const Observer&) = delete;

  Observation observed(const Now& now) const;

  // ---- 1. Inputs. True if an input brings news, so that a step is due. ----

  // `promised`: when this node said that it would be called at the latest.
  void woke_up(const Now& now, TimePoint promised) {
    health_.note(now, promised, config_.rules.unwell_dwell);
  }
  bool take(const Now& now, const gossip::Event& event, Effects& out) {
    return note(now, gossip_.handle(now, event), out);
  }
  bool take(const Now& now, const MessageReceived& input, Effects& out);
  void take(const Now& now, const gossip::NodeInfo& announcement, Effects& out) {
    note(now, gossip_.announce(now, announcement), out);
  }
  void take(const Now& now, const ListingAnswered& input);
  // An operator says that the node at this address is gone for good.
  void declare_gone(const Now& now, const std::string& address) {
    omissions_.declare(now.boot, address);
  }
  bool take(const Now& now, const InstancesKnown& input);
  bool take(const HostStatus& input, Effects& out);
  bool take(const PostgresSeen& input) { return std::exchange(postgres_, input) != input; }
  void take(const PostgresSettingsChecked& input, Effects& out);
  void take(const Now& now, const RepositorySeen& input);
  bool take(const AppSeen& input) { return std::exchange(past_.app, input) != input; }
  void take(const StopRequested&) { stopping_ = true; }
  // An answer to this node's own reading of etcd.
  bool take(const Now& now, ViewStep step, const etcd::Result& result, Effects& out) {
    return cluster_.view.handle(now, step, result, out);
  }
  // An etcd answered, whatever it was asked.
  void note_life(const Now& now, const etcd::Status& status);
  // The answers of other nodes since the last call. They are evidence for open ballots.
  std::vector<gossip::Answered> take_answers() { return std::exchange(answers_, {}); }

  // ---- 2. At the beginning of a step ----

  void look(const Now& now, Effects& out);
  // Asks the live daemons for a signed status of their etcd, and the etcds of silent voters for an
  // answer.
  void ask_others(const Now& now, Effects& out);

  // `is_needed`: a decision waits for what the backup repository holds.
  void look_at_repository(const Now& now, bool is_needed, Effects& out);

  // When look() is due, and when gossip is.
  TimePoint next_look() const { return cluster_.view.next_deadline(); }
  TimePoint next_tick() const { return gossip_.next_deadline(); }
  // For parts that have written to etcd.
  EtcdView& view() { return cluster_.view; }
  // The system identifier of the cluster's database, or else of this node's; empty: unknown.
  const std::string& database() const {
    return cluster_.view.database().empty() ? postgres_.system_id : cluster_.view.database();
  }
  // A voter's daemon does not answer gossip.
  bool has_silent_voter() const { return cluster_.has_silent_voter; }
  // Another live node answers with this node's id, and this node may be the copy.
  bool is_copy() const { return duplicate_ids_.keeps_etcd_down(); }
  // Nodes with one id, and links that work in one direction only.
  void tell_problems(const Now& now, NodeStatus& out) const;

  // True once, when this node starts etcd as a founder and what it read belongs to an earlier
  // cluster.
  bool starts_new_cluster();
  // This node has changed its cluster.
  void forget_cluster();

 private:
  // What is known of one etcd cluster.
  struct Cluster {
    EtcdView view;
    Liveness liveness = {};
    std::map<MemberId, TimePoint> unclaimed_since = {};
    bool has_silent_voter = false;
    TimePoint majority_heard_since = kNever;
    TimePoint leaderless_since = kNever;
  };
  static std::optional<gossip::Statement> statement(void* self, const Now& now, const Nonce& nonce);
  bool note(const Now& now, gossip::Effects effects, Effects& out);
  void note(const Now& now, const gossip::Answered& answered);
  std::vector<EtcdTarget> remotes(const Now& now) const;
  void count_running(const Now& now);
  void track_members(const Now& now);

  const AgentConfig& config_;
  const Signing& signing_;
  const NodeState& state_;
  TimePoint started_;
  LocalHealth health_;
  gossip::Node gossip_;
  discovery::Listing listing_;
  Cluster cluster_;
  std::uint32_t instances_ = 0;
  discovery::Agreement<std::uint32_t> instances_answers_;
  bool instances_are_sure_ = true;
  std::uint32_t running_ = 0;  // only with NODES
  HostStatus host_;
  bool host_known_ = false;
  PostgresSeen postgres_;
  std::optional<PostgresSettingsChecked> settings_;
  AppPast past_;
  Omissions omissions_;
  TimePoint repository_due_{};  // kNever: a look is under way
  bool next_look_is_first_ = state_.has_met_database;
  bool stopping_ = false;
  DuplicateIds duplicate_ids_;
  gossip::AsymmetricLinks links_;
  std::vector<gossip::Answered> answers_;
  std::string started_plan_;  // token of the bootstrap plan that etcd was started for
  TimePoint ask_all_at_{};
  TimePoint ask_refusing_at_{};
  TimePoint ask_silent_at_{};
};

}  // namespace fluxpg::supervisor

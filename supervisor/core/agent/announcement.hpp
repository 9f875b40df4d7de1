// What this node tells the others about itself through gossip.
#pragma once

#include <optional>

#include "supervisor/core/observation/observation.hpp"

namespace fluxpg::supervisor {

class Announcement {
 public:
  // What the node says before it has looked at anything.
  static gossip::NodeInfo first(const AgentConfig& config, const NodeId& self,
                                const NodeState& state);
  // `must_ask`: this founder must ask other nodes before its etcd starts. nullptr: there is nothing
  // new to say.
  const gossip::NodeInfo* update(const Now& now, const Observation& observed, bool must_ask);

  void set_roles(gossip::Roles roles) { roles_ = std::move(roles); }
  void set_order_for_new_database(bool has_order) { orders_new_database_ = has_order; }
  void set_remains(const std::optional<gossip::Remains>& remains) { remains_ = remains; }
  bool was_made() const { return said_.has_value(); }
  bool says_that_it_stops() const { return said_ && said_->stopping; }

 private:
  std::optional<gossip::NodeInfo> said_;
  gossip::Roles roles_;
  bool orders_new_database_ = false;
  std::optional<gossip::Remains> remains_;
  MemberId removed_;  // this etcd member ended because it had learned of its removal
  TimePoint removal_seen_at_{};
  bool ended_ = false;  // this was so at the last update, too
};

}  // namespace fluxpg::supervisor

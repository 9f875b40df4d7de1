// Runs Maintenance on the primary n1. The nodes are 60 ms apart, and only the clients of n2 work.
#pragma once

#include "tests/unit/supervisor/core/postgres/maintenance/fixture.hpp"

namespace fluxpg::supervisor::test {

class PlacementFixture : public MaintenanceFixture {
 protected:
  PlacementFixture() {
    leads("n1", "n1");
    report(1, [this](std::uint8_t node, supervisor::health::Report& said) { change_vitals(node, said); });
    each_step = [this, report_vitals = each_step] { report_vitals(), measure(); };
  }

  // Such as "n1 to n2"; empty: no switchover in this time.
  std::string moves(Duration time) {
    run(time);
    std::string all;
    for (const auto& each : core.done<SwitchOver>()) all += each.primary + " to " + each.successor;
    return all;
  }
  // Patroni refuses the switchover, so that n1 stays the primary.
  void refuse() { work.take(core.now, PatroniAnswered{PatroniAnswered::Outcome::kFailed, "no"}, core.out); }
  bool asks_for_obstacles() {
    core.done<FindMoveObstacle>();
    run(seconds(2));
    return !core.done<FindMoveObstacle>().empty();
  }
  bool rests() const { return core.etcd.keys.contains(record::moved_key("app")); }

  NodeStatus status() const {
    NodeStatus out;
    for (std::uint8_t node = 1; node <= 3; ++node) {
      MemberRow& row = out.members.emplace_back();
      row.node = node_id(node);
      row.name = info_of(node).name;
      row.gossip = gossip::State::kAlive;
    }
    work.describe(out);
    return out;
  }
  std::string waits_for() const { return status().doing.empty() ? "" : status().doing.front().waits_for; }

  Traffic traffic{{{"n2", {50, 5}}}, 1, true};
  std::function<std::uint32_t(int, int)> round_trip = [](int, int) { return 60U; };  // gets the lower number first
  std::function<void(std::uint8_t, supervisor::health::Report&)> change_vitals = [](std::uint8_t, auto&) {};
  std::function<bool(std::uint8_t, PlacementReport&)> reports = [](std::uint8_t, auto&) { return true; };
  std::optional<std::string> obstacle = "";             // nullopt: PostgreSQL does not answer
  std::map<std::uint8_t, Duration> local_transactions;  // the age of each node's oldest

 private:
  void measure() {
    for (std::uint8_t node = 1; node <= 3; ++node) {
      PlacementReport said{{}, node == 1 ? std::optional(traffic) : std::nullopt, core.config.placement.primary_on};
      for (std::uint8_t other = 1; other <= 3; ++other) {
        if (other != node) said.round_trips_ms[info_of(other).name] = round_trip(std::min(node, other), std::max(node, other));
      }
      if (reports(node, said)) view.take(core.now.boot, {node_id(node), std::optional(said)});
      view.take(core.now.boot, {node_id(node), std::optional(LocalReads{.oldest_local_transaction = local_transactions[node]})});
    }
    if (obstacle) work.placement().take(MoveObstacleSeen{core.now.boot, *obstacle});
    if (core.etcd.revision != read_revision_) {
      read_revision_ = core.etcd.revision;
      patroni_ = {};
      for (const auto& [key, kv] : core.etcd.keys) {
        if (key.starts_with("/service/app/")) patroni_.take(key.substr(record::patroni_prefix("app").size()), kv.value, kv.mod_revision);
      }
    }
    work.placement().tick(core.now, core.observed(), patroni_, core.out);
  }

  record::PatroniCluster patroni_;
  std::int64_t read_revision_ = 0;
};

}  // namespace fluxpg::supervisor::test

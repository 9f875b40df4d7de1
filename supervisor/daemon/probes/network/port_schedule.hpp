// Says when to try which port of the other nodes, and which ports count as closed. It does no I/O.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "base/tcp_probe.hpp"
#include "supervisor/core/view/cluster_view.hpp"

namespace fluxpg::daemon {

class PortSchedule {
 public:
  enum class Port : std::uint8_t {
    kGossip,
    kPostgres,
    kPatroni,
    kEtcdClient,
    kEtcdPeer
  };
  using Outcome = PortState;
  struct Target {
    NodeId node;
    std::string name;
    std::string address;
    Port port = Port::kGossip;
    Outcome last = Outcome::kOpen;
  };

  // Of an attempt. It allows for a lost packet, and ends before the third next look.
  static constexpr Duration kDeadline = milliseconds(2800);
  static bool is_etcd(Port port) { return port == Port::kEtcdClient || port == Port::kEtcdPeer; }

  explicit PortSchedule(bool has_databases) : has_databases_(has_databases) {}

  // Call this once a second. Returns the ports to try now; take() gets the outcomes.
  std::vector<Target> look(TimePoint now, const supervisor::ClusterView& view);
  void take(const Target& target, Outcome outcome);
  std::vector<Target> closed() const;

 private:
  struct Attempts {
    std::optional<TimePoint> began;  // the last one
    Outcome last = Outcome::kOpen;
    int failures = 0;  // in a row
  };
  struct Remote {
    std::string name;
    std::string address;
    Incarnation incarnation;
    TimePoint first_seen;
    TimePoint lived;  // the last sign of life
    bool runs_database = false;
    bool has_symptom = false;
    std::map<Port, Attempts> ports;
  };

  void note(TimePoint now, const supervisor::ClusterView& view, const supervisor::NodeView& member);
  static bool is_due(TimePoint now, const Remote& remote, Port port);

  bool has_databases_;
  std::map<NodeId, Remote> remotes_;
};

}  // namespace fluxpg::daemon

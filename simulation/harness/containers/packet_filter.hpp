// Cuts or degrades links between nodes, with packet filter rules in the containers' networks.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "simulation/harness/containers/machines.hpp"
#include "simulation/harness/containers/packet_delay.hpp"

namespace fluxpg::harness {

struct Cut {
  std::size_t from = 0;
  std::size_t to = 0;      // the packets are dropped where they arrive
  std::vector<int> ports;  // of one service; empty: all ports
  int percent = 100;       // percentage of packets
  bool delays = false;     // send the packets to a PacketDelay instead of dropping them
  bool incoming = false;   // only connections to the ports of `to`, which can still call out
  bool operator==(const Cut&) const = default;
};

class PacketFilter {
 public:
  // With `pretend` nothing is cut. The self-test uses this to check that the harness notices it.
  PacketFilter(const Machines& machines, bool pretend, Duration round_trip)
      : machines_(machines), pretend_(pretend), round_trip_(round_trip) {}

  // A link can be cut several times. It opens when all its cuts have ended.
  void add(const std::vector<Cut>& cuts);
  void remove(const std::vector<Cut>& cuts);
  void remove_all();
  // Call this after a container has started, because its old rules are gone.
  void restore(std::size_t node);
  // Calls `change_address`, and moves the cuts of this node's packets to its new address.
  void follow(std::size_t node, const std::function<void()>& change_address);
  // Why a cut does not work; nullopt if all of them work.
  std::optional<std::string> problem(const std::vector<Cut>& cuts) const;

  // Refuses all connections of this node to the Flux API, or allows them again.
  void refuse_flux_api(std::size_t node, bool refused);
  // The same for connections of the harness to all running nodes.
  void refuse_clients(bool refused);

 private:
  void change(const char* action, const Cut& cut) const;

  const Machines& machines_;
  std::vector<Cut> cuts_;
  bool pretend_;
  Duration round_trip_;  // between any two nodes, besides all faults
  std::mutex starts_;    // several containers may start at once
  std::map<std::size_t, std::unique_ptr<PacketDelay>> distances_;
};

}  // namespace fluxpg::harness

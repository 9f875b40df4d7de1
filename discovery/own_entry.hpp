// Decides which entry of NODES is this node.
//
// No interface has that address behind a bridge or NAT. So nodes call the listed addresses, and
// each call says which one was dialled.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "discovery/node_lookup.hpp"
#include "discovery/own_address.hpp"

namespace fluxpg::discovery {

struct Call {
  std::string dialled;
  Addresses listed;  // by the caller
  // The caller's NODES, if it asks to be called back at each of them.
  std::vector<std::string> entries = {};
  bool operator==(const Call&) const = default;
};
std::string call_text(const Call& call);
std::optional<Call> call_from_text(const std::string& text);

// What points to this node's address.
struct Clues {
  std::string advertised;  // ADVERTISE_ADDRESS
  std::vector<std::string> entries;
  Addresses listed;
  bool names_this_machine = false;
  Addresses interfaces;
  Addresses reached_at;  // by any call, also this node's own
  Addresses known_as;    // of these, the ones that another caller lists
  bool ran_before = false;
  std::string last_address;
  bool others_answer = false;
  Duration waited{};
};

constexpr Duration kCallsArriveWithin = seconds(5);

// nullopt: not known yet. A new node needs an entry. One that ran before does not, because a list
// alone removes no node.
std::optional<OwnAddress> own_entry(const Clues& clues);
// Why own_entry() finds none.
std::string missing_entry(const Clues& clues, std::uint16_t gossip_port);

// The address that a node runs with.
struct Standing {
  std::string address;
  bool was_listed = false;  // by this node, at some time
  bool confirmed = false;   // at the start, by another node or an entry that is this address
  Duration held_for{};
};
// True if the node must restart, because the call shows that the dialled address has replaced its
// own.
bool has_moved(const Standing& own, const Addresses& listed, const Call& call, bool from_itself);

}  // namespace fluxpg::discovery

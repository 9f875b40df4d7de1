// Looks up the names in NODES, and exchanges the calls by which nodes learn their addresses
// (discovery/own_entry.hpp).
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "discovery/own_entry.hpp"
#include "gossip/net/transport.hpp"
#include "supervisor/daemon/os/background_task.hpp"
#include "supervisor/daemon/os/context.hpp"

namespace fluxpg::daemon {

class OwnList {
 public:
  // The gossip transport of the moment.
  struct Line {
    std::function<void(const Endpoint&, const gossip::Bulletin&)> send;
    std::function<net::Contact(const Endpoint&)> contact;
  };
  OwnList(const Context& context, const NodeId& self);

  void use(Line line) { line_ = std::move(line); }
  discovery::NodeLookup& lookup() { return lookup_; }
  void call(const discovery::Addresses& addresses, bool asks_back);
  // Notes a call, and answers it. nullopt: the bulletin is something else.
  std::optional<discovery::Call> take(const gossip::Bulletin& bulletin);
  // Without those that come from the node's disk.
  discovery::Clues clues() const;
  net::Contact contact(const std::string& address) const;
  // One sentence on why no node is heard at this address.
  std::string silence_of(const std::string& address) const;

 private:
  void resolve(const std::string& name,
               const std::function<void(const discovery::Resolved&)>& done);
  void send(const discovery::Call& call) const;
  void call_back(const std::string& entry);

  const Context& context_;
  NodeId self_;
  std::vector<std::string> entries_;
  discovery::NodeLookup lookup_;
  Line line_;
  std::map<std::string, BackgroundTask> tasks_;  // by name
  std::map<std::string, TimePoint> reached_at_, known_as_;
};

// The default of TRUSTED_NETWORKS with NODES. The private ranges of a hosting company are full of
// untrusted clients.
std::vector<std::string> own_networks();

}  // namespace fluxpg::daemon

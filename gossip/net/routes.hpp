// Numbers the connections on which messages came, so that an answer can use the same connection.
//
// At most `limit` connections are stored. At the limit, a new one replaces the one that was unused
// longest.
#pragma once

#include <cstddef>
#include <list>
#include <map>
#include <string>
#include <utility>
#include <variant>

#include "base/endpoint.hpp"
#include "gossip/core/message.hpp"

namespace fluxpg::net {

// A connection that another node opened, with the id that the ROUTER socket gave it.
struct Incoming {
  std::string routing_id;
  bool only_reads = false;  // opened with the reader key
  auto operator<=>(const Incoming&) const = default;
};
// The connection on which a message came: opened by another node, or by this node to the peer at
// this Endpoint.
using Way = std::variant<Incoming, Endpoint>;

class Routes {
 public:
  explicit Routes(std::size_t limit) : limit_(limit) {}

  // Returns the connection's number. It stays the same until the connection is forgotten. No number
  // is used twice.
  gossip::Route number(const Way& way);
  // nullptr: the connection was forgotten. The result is valid until the next call.
  const Way* find(gossip::Route route) const;
  void forget(gossip::Route route);

 private:
  using Entry = std::pair<gossip::Route, Way>;
  std::size_t limit_;
  std::uint64_t last_ = 0;
  std::list<Entry> by_use_;  // most recently used first
  std::map<Way, std::list<Entry>::iterator> by_way_;
  std::map<gossip::Route, std::list<Entry>::iterator> by_number_;
};

}  // namespace fluxpg::net

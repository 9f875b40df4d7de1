// Which node reaches which: this node's own measurements, and those that others announced.
#pragma once

#include <cstddef>
#include <map>
#include <vector>

#include "gossip/core/member.hpp"

namespace fluxpg::gossip {

class Links {
 public:
  // `version` is the first version of this node's row. It must be higher than all that it ever
  // announced.
  Links(NodeId self, std::uint64_t version);

  // Sets this node's link to a member. A new state raises the version, a new round-trip time does
  // not.
  void set(const NodeId& to, LinkState state);
  void set_rtt(const NodeId& to, Duration rtt);
  LinkState state(const NodeId& to) const;

  // Stores a row that another node announced. True if it was newer than the stored one.
  bool accept(const LinkRow& row);
  void forget(const NodeId& id);

  // Rows to send next, those sent least first. At most `max_rows`, and `max_links` links after the
  // first row.
  std::vector<LinkRow> take(std::size_t max_rows, std::size_t max_links, std::size_t limit,
                            std::size_t full_up_to);
  // All rows without their links, for a question about newer ones.
  std::vector<LinkRow> versions() const;
  // Rows that are newer than those in `named`, within the same limits.
  std::vector<LinkRow> newer_than(const std::vector<LinkRow>& named, std::size_t max_links,
                                  std::size_t full_up_to) const;

  const std::map<NodeId, LinkRow>& rows() const { return rows_; }

 private:
  LinkRow& own() { return rows_.at(self_); }
  // The row as it is sent. In large clusters it has only the bad links.
  LinkRow announced(const LinkRow& row, std::size_t full_up_to) const;

  NodeId self_;
  std::map<NodeId, LinkRow> rows_;
  // How often each row was sent; rows that were sent often enough are absent.
  std::map<NodeId, std::size_t> told_;
};

}  // namespace fluxpg::gossip

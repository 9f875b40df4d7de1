// Turns the entries of NODES into addresses. Each name is looked up by itself, so that a dead one
// holds up no other.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "discovery/source.hpp"

namespace fluxpg::discovery {

using Addresses = std::set<std::string>;
// The error continues a sentence about the name: "does not resolve".
using Resolved = Expected<Addresses, std::string>;

class NodeLookup final : public Source {
 public:
  // May answer at once, later or never, but not after the end of this object.
  using Resolve =
      std::function<void(const std::string& name, const std::function<void(const Resolved&)>&)>;

  // `expected` is EXPECTED_NODES, or 0.
  NodeLookup(const std::vector<std::string>& entries, std::uint32_t expected, Resolve resolve);
  NodeLookup(const NodeLookup&) = delete;
  NodeLookup& operator=(const NodeLookup&) = delete;

  void report_to(OnAnswer on_answer, OnInstances on_instances);
  void tick(TimePoint now) override;
  TimePoint next_deadline() const override;
  void set_urgent(bool urgent) override { urgent_ = urgent; }
  // Answers have `address` in place of this node's other addresses, and of a name that leads to
  // loopback.
  void set_self(std::string address, Addresses aliases);

  // A name whose lookup fails keeps its last addresses.
  Good answer() const;
  // How many nodes there should be; 0: unknown.
  std::uint32_t size() const;
  // As they were resolved, without those of names that lead to loopback.
  Addresses addresses() const;
  // True if a name leads to loopback. Many systems map their own name to 127.0.1.1.
  bool names_this_machine() const;
  // Such as "db2.example.com (198.18.0.12)".
  std::string describe(const std::string& address) const;
  // One sentence each.
  std::vector<std::string> problems() const;

 private:
  struct Entry {
    std::string text;
    bool is_name = false;
    Addresses addresses;
    std::string error;  // of the last lookup
  };
  void take(Entry& entry, const Resolved& resolved);
  void report();
  bool is_loopback_of(const Entry& entry, const std::string& address) const;
  Addresses nodes_of(const Entry& entry) const;

  std::vector<Entry> entries_;
  std::uint32_t expected_;
  Resolve resolve_;
  OnAnswer on_answer_;
  OnInstances on_instances_;
  std::string self_;
  Addresses aliases_;
  std::optional<TimePoint> asked_at_;
  bool urgent_ = false;
  bool complete_ = false;
};

}  // namespace fluxpg::discovery

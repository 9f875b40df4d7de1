// Holds a node's events within a fixed size.
#pragma once

#include <string>
#include <vector>

#include "supervisor/daemon/output/status/event.hpp"

namespace fluxpg::daemon::events {

class Journal {
 public:
  static constexpr std::size_t kMaxBytes = 200'000;  // five gossip messages

  // A unique event is kept once. Only its draft can be replaced. True if the journal has changed.
  bool add(const timeline::Event& event);
  // The clock was set. Events of earlier runs stay, because they may have had another clock.
  void shift(std::int64_t ms);
  std::string lines_since(std::int64_t at_ms) const;

  std::string stored() const;
  struct Loaded {
    bool newer_format = false;  // nothing was read
    std::size_t damaged_lines = 0;
  };
  // Adds the events of earlier runs.
  Loaded load(const std::string& stored);

 private:
  struct Entry {
    std::int64_t at_ms = 0;
    std::string kind;
    std::string unique_key;
    std::string line;
    bool draft = false;
    bool of_this_run = false;
  };
  static Entry entry(const timeline::Event& event);
  bool insert(Entry added);

  std::vector<Entry> entries_;  // in the order of their arrival
  std::size_t bytes_ = 0;
};

}  // namespace fluxpg::daemon::events

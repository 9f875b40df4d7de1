// Remembers for a while which units the standby has not answered, and why.
#pragma once

#include <vector>

#include "base/time.hpp"
#include "database/router/core/wire.hpp"

namespace fluxpg::router {

// A new hash pushes out the one that had its slot.
class Refusals {
 public:
  explicit Refusals(std::size_t slots) : slots_(slots) {}

  void add(std::uint64_t hash, TimePoint until, Bytes reason) {
    slots_[hash % slots_.size()] = {hash, until, std::string(reason)};
  }
  void forget(std::uint64_t hash) {
    if (Slot& slot = slots_[hash % slots_.size()]; slot.hash == hash)
      slot.until = {};
  }
  // Empty if there is none.
  Bytes reason_for(std::uint64_t hash, TimePoint now) const {
    const Slot& slot = slots_[hash % slots_.size()];
    return slot.hash == hash && now < slot.until ? Bytes(slot.reason) : Bytes();
  }

 private:
  struct Slot {
    std::uint64_t hash = 0;
    TimePoint until{};
    std::string reason;
  };
  std::vector<Slot> slots_;
};

}  // namespace fluxpg::router

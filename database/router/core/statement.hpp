// Guesses from a statement's text whether it is worth a try on the standby.
#pragma once

#include <array>

#include "base/time.hpp"
#include "database/router/core/wire.hpp"

namespace fluxpg::router {

bool looks_like_read(Bytes text);
// An empty statement, with which a driver checks its connection. Rails sends dozens for a page.
bool is_ping(Bytes text);
// Equal for statements that differ only in their numbers and strings.
std::uint64_t shape_of(Bytes text, std::uint64_t seed);

// The shapes that the standby has lately refused.
class Refusals {
 public:
  void add(TimePoint now, std::uint64_t shape) {
    slots_[shape % slots_.size()] = {shape, now + kRememberedFor};
  }
  bool has(TimePoint now, std::uint64_t shape) const {
    const Slot& slot = slots_[shape % slots_.size()];
    return slot.shape == shape && now < slot.until;
  }

 private:
  static constexpr Duration kRememberedFor = minutes(1);

  // A new shape pushes out the one that had its slot.
  struct Slot {
    std::uint64_t shape = 0;
    TimePoint until{};
  };
  std::array<Slot, 4093> slots_;
};

}  // namespace fluxpg::router

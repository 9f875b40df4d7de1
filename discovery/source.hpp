// Tells a node again and again which nodes there should be: from the Flux API (Poll), or from NODES
// (NodeLookup).
#pragma once

#include <cstdint>
#include <functional>

#include "base/expected.hpp"
#include "base/time.hpp"
#include "discovery/types.hpp"

namespace fluxpg::discovery {

class Source {
 public:
  using OnAnswer = std::function<void(const Answer&)>;
  using OnInstances = std::function<void(const Expected<std::uint32_t, Bad>&)>;

  virtual ~Source() = default;
  // Asks if that is due, and does not wait for the answer.
  virtual void tick(TimePoint now) = 0;
  virtual TimePoint next_deadline() const = 0;
  // Asks more often, because a decision may depend on the answer.
  virtual void set_urgent(bool urgent) = 0;
};

}  // namespace fluxpg::discovery

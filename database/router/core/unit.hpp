// Finds the client's next unit: one query, or all messages up to a Sync.
#pragma once

#include <set>

#include "database/router/core/client_state.hpp"

namespace fluxpg::router {

struct Unit {
  enum class Kind : std::uint8_t {
    kOther,       // it must go to the primary
    kIncomplete,  // it may yet become a read
    kRead,
    kPing,  // it has only empty statements
  };
  Kind kind = Kind::kOther;

  // Of a read or a ping:
  std::size_t size = 0;
  std::uint64_t shape = 0;
  std::uint64_t reads = 0;                  // the statements that it runs
  std::set<std::string> keys = {};          // of the prepared statements that it needs
  bool needs_unnamed = false;               // as an earlier unit has left it
  std::optional<std::string> unnamed = {};  // what it leaves of that one; nullopt: no change
};

// `seed` goes into the unit's shape.
Unit first_unit(Bytes input, const ClientState& state, std::uint64_t seed);

}  // namespace fluxpg::router

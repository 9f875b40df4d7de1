// Finds the client's next unit: a login, one query, or all messages up to a Sync.
#pragma once

#include "database/router/core/client_state.hpp"

namespace fluxpg::router {

struct Unit {
  enum class Kind : std::uint8_t {
    kOther,       // it must go to the primary
    kIncomplete,  // it may yet become one of the next
    kLogin,
    kStatements,
    kPreparation,  // it ends with a Flush, and runs no statement
  };
  Kind kind = Kind::kOther;
  Bytes reason = {};  // of the first two kinds

  // Of the others:
  std::size_t size = 0;
  std::uint64_t shape = 0;
  std::uint64_t reads = 0;                  // the queries that it runs
  bool changes_state = false;               // as far as its text tells
  bool needs_unnamed = false;               // as an earlier unit has left it
  std::optional<std::string> unnamed = {};  // what it leaves of that one; nullopt: no change
  bool describes_unnamed = false;           // its last ParameterDescription is for what it leaves
};

// `seed` goes into the unit's shape.
Unit first_unit(Bytes input, const ClientState& state, std::uint64_t seed);

// The handover of a unit of the kind kLogin.
Message handover_of_login(Bytes unit);

// The statement of the first unit that needs most, as far as that unit has arrived.
Bytes main_statement(Bytes input, const ClientState& state);

}  // namespace fluxpg::router

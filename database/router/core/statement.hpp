// Guesses from a statement's text whether it is worth a try on the standby.
#pragma once

#include "database/router/core/wire.hpp"

namespace fluxpg::router {

// Each needs more of a server than those before it.
enum class Verb : std::uint8_t {
  kNone,     // an empty statement, with which a driver checks its connection
  kState,    // it concerns only the session or its transaction
  kDeclare,  // it reads, and leaves a cursor
  kRead,
  kWrite,
  kOther,
  kLock,  // it may have to wait for transactions that have only read
};

inline bool is_query(Verb verb) {
  return verb == Verb::kDeclare || verb == Verb::kRead;
}

// For several statements, the one that needs most.
Verb verb_of(Bytes text);
bool has_verb(Bytes text, Verb verb);

// Equal for statements that differ only in their numbers, strings and comments.
std::uint64_t shape_of(Bytes text, std::uint64_t seed);
std::uint64_t hash_of(Bytes bytes, std::uint64_t seed);

// The beginning of the text for an operator, with a question mark for each value.
std::string without_values(Bytes text);

}  // namespace fluxpg::router

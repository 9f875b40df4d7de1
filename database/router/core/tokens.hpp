// Cuts the text of a statement into words, values and signs.
#pragma once

#include "database/router/core/wire.hpp"

namespace fluxpg::router {

struct Token {
  enum class Kind : std::uint8_t {
    kEnd,
    kSpace,  // or a comment
    kWord,   // also a name in quotes, and a parameter such as $1
    kValue,  // a number or a string
    kSign,
  };
  Kind kind = Kind::kEnd;
  Bytes text = {};

  // `word` has only small letters.
  bool is(Bytes word) const;
};

// Removes the token from the text. A string whose end is in doubt takes all the rest.
Token take_token(Bytes& text);

}  // namespace fluxpg::router

// Helps parsers with text and numbers that come from outside.
#pragma once

#include <cstdint>
#include <stdexcept>
#include <string>
#include <utility>

namespace fluxpg {

// Puts '?' for each control character, so that an error that quotes its input stays one line in a
// log or a terminal.
inline std::string as_one_line(std::string text) {
  for (char& c : text) {
    if (static_cast<unsigned char>(c) < 0x20 || c == 0x7f)
      c = '?';
  }
  return text;
}

// Returns a field of a JSON object, and throws if it does not fit. The library's own conversion
// wraps -1 around, and is undefined for 1e99.
template <class Number, class Json>
Number whole_number(const Json& object, const char* field) {
  const Json& value = object.at(field);
  const bool fits =
      value.is_number_unsigned()
          ? std::in_range<Number>(value.template get<std::uint64_t>())
          : value.is_number_integer() && std::in_range<Number>(value.template get<std::int64_t>());
  if (!fits)
    throw std::invalid_argument(std::string(field) + " is not a whole number in its range");
  return value.template get<Number>();
}

}  // namespace fluxpg

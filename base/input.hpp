// Helps parsers with numbers that come from outside.
#pragma once

#include <cstdint>
#include <stdexcept>
#include <string>
#include <utility>

namespace fluxpg {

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

// Reads the numbers and the ports of an app's specification. Templates, so that this header does
// not include a JSON library.
#pragma once

#include <cmath>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>

namespace fluxpg::discovery {

std::optional<double> number_from_text(const std::string& text);

// Flux converts what its user has typed, so "2.5" is a number as well.
template <class Json>
std::optional<double> specified_number(const Json& value) {
  if (value.is_number())
    return value.template get<double>();
  return value.is_string() ? number_from_text(value.template get<std::string>()) : std::nullopt;
}

template <class Json>
std::optional<std::uint16_t> specified_port(const Json& value) {
  const auto number = specified_number(value);
  if (!number || *number < 1 || *number > 65535 || std::floor(*number) != *number)
    return std::nullopt;
  return static_cast<std::uint16_t>(*number);
}

// The hosts' ports by those of our container, which has the `wanted` ones. `answer` is that of
// /apps/appspecifications. Another component may have one of these ports too, so ours is the one
// with the most of them. Empty if the specification is encrypted.
std::map<std::uint16_t, std::uint16_t> host_ports(const std::string& answer,
                                                  const std::set<std::uint16_t>& wanted);

}  // namespace fluxpg::discovery

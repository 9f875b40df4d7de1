// Reads the numbers and the ports of an app's specification. Templates, so that this header does not include a JSON library.
#pragma once

#include <cmath>
#include <cstdint>
#include <optional>
#include <string>

namespace fluxpg::discovery {

std::optional<double> number_from_text(const std::string& text);

// Flux converts what its user has typed, so "2.5" is a number as well.
template <class Json>
std::optional<double> specified_number(const Json& value) {
  if (value.is_number()) return value.template get<double>();
  return value.is_string() ? number_from_text(value.template get<std::string>()) : std::nullopt;
}

template <class Json>
std::optional<std::uint16_t> specified_port(const Json& value) {
  const auto number = specified_number(value);
  if (!number || *number < 1 || *number > 65535 || std::floor(*number) != *number) return std::nullopt;
  return static_cast<std::uint16_t>(*number);
}

// The host's port that leads to this one of a container. `answer` is that of /apps/appspecifications. nullopt: it is encrypted, or no
// component publishes that port.
std::optional<std::uint16_t> host_port(const std::string& answer, std::uint16_t container_port);

}  // namespace fluxpg::discovery

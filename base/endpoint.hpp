// An address and a TCP port. The address is an IPv4 address or a host name.
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace fluxpg {

struct Endpoint {
  std::string address;
  std::uint16_t port = 0;
  auto operator<=>(const Endpoint&) const = default;
};

inline std::string to_text(const Endpoint& e) {
  return e.address + ":" + std::to_string(e.port);
}

// True for dotted decimal without leading zeros, such as "1.2.3.4", but not "01.2.3.4" or "1.2.3".
bool is_ipv4(std::string_view text);
// Reads "ADDRESS:PORT" with an IPv4 address and a port of 1 to 65535.
std::optional<Endpoint> endpoint_from_text(std::string_view text);
// Host and port of a URL such as "https://host:2379"; nullopt if the URL has no port.
std::optional<Endpoint> endpoint_of_url(std::string_view url);

}  // namespace fluxpg

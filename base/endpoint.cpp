#include "base/endpoint.hpp"

#include <arpa/inet.h>

#include "base/ids.hpp"

namespace fluxpg {

namespace {

std::optional<Endpoint> with_port(std::string_view address, std::string_view digits) {
  const auto port = number_from_decimal(digits);
  if (!port || *port == 0 || *port > 65535)
    return std::nullopt;
  return Endpoint{std::string(address), static_cast<std::uint16_t>(*port)};
}

}  // namespace

bool is_ipv4(std::string_view text) {
  in_addr address{};
  return !text.contains('\0') && ::inet_pton(AF_INET, std::string(text).c_str(), &address) == 1;
}

std::optional<Endpoint> endpoint_from_text(std::string_view text) {
  const std::size_t colon = text.find(':');
  if (colon == std::string_view::npos || !is_ipv4(text.substr(0, colon)))
    return std::nullopt;
  return with_port(text.substr(0, colon), text.substr(colon + 1));
}

std::optional<Endpoint> endpoint_of_url(std::string_view url) {
  const std::size_t scheme = url.find("://");
  const std::size_t colon = url.rfind(':');
  if (scheme == std::string_view::npos || colon <= scheme + 3)
    return std::nullopt;
  return with_port(url.substr(scheme + 3, colon - scheme - 3), url.substr(colon + 1));
}

}  // namespace fluxpg

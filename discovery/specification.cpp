#include "discovery/specification.hpp"

#include <algorithm>
#include <cstdlib>
#include <nlohmann/json.hpp>

namespace fluxpg::discovery {

std::optional<double> number_from_text(const std::string& text) {
  char* end = nullptr;
  const double number = std::strtod(text.c_str(), &end);
  const auto length = static_cast<std::size_t>(end - text.c_str());
  const bool is_whole_text = length != 0 && text.find_first_not_of(" \t\r\n", length) == std::string::npos;
  return is_whole_text && std::isfinite(number) ? std::optional(number) : std::nullopt;
}

std::optional<std::uint16_t> host_port(const std::string& answer, std::uint16_t container_port) {
  using nlohmann::json;
  const json parsed = json::parse(answer, nullptr, false);
  try {
    for (const json& component : parsed.at("data").at("compose")) {
      const json& inside = component.at("containerPorts");
      const json& outside = component.at("ports");
      for (std::size_t i = 0; i < std::min(inside.size(), outside.size()); ++i) {
        if (specified_port(inside.at(i)) == container_port) return specified_port(outside.at(i));
      }
    }
  } catch (const json::exception&) {  // a specification without components, or an encrypted one
  }
  return std::nullopt;
}

}  // namespace fluxpg::discovery

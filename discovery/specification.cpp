#include "discovery/specification.hpp"

#include <algorithm>
#include <cstdlib>
#include <nlohmann/json.hpp>

namespace fluxpg::discovery {

std::optional<double> number_from_text(const std::string& text) {
  char* end = nullptr;
  const double number = std::strtod(text.c_str(), &end);
  const auto length = static_cast<std::size_t>(end - text.c_str());
  const bool is_whole_text =
      length != 0 && text.find_first_not_of(" \t\r\n", length) == std::string::npos;
  return is_whole_text && std::isfinite(number) ? std::optional(number) : std::nullopt;
}

std::map<std::uint16_t, std::uint16_t> host_ports(const std::string& answer,
                                                  const std::set<std::uint16_t>& wanted) {
  using nlohmann::json;
  const json parsed = json::parse(answer, nullptr, false);
  std::map<std::uint16_t, std::uint16_t> best;
  try {
    for (const json& component : parsed.at("data").at("compose")) {
      const json& inside = component.at("containerPorts");
      const json& outside = component.at("ports");
      std::map<std::uint16_t, std::uint16_t> found;
      for (std::size_t i = 0; i < std::min(inside.size(), outside.size()); ++i) {
        const auto own = specified_port(inside.at(i));
        const auto of_host = specified_port(outside.at(i));
        if (own && of_host && wanted.contains(*own))
          found.emplace(*own, *of_host);
      }
      if (found.size() > best.size())
        best = std::move(found);
    }
  } catch (const json::exception&) {  // a specification without components, or an encrypted one
  }
  return best;
}

}  // namespace fluxpg::discovery

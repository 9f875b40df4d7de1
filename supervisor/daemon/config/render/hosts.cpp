#include "supervisor/daemon/config/render/hosts.hpp"

#include <algorithm>

#include "base/endpoint.hpp"

namespace fluxpg::render {
namespace {

constexpr std::string_view kBegin =
    "# fluxpg begin: written by fluxpgd, changes between these lines are lost";
constexpr std::string_view kEnd = "# fluxpg end";

bool is_host_name(std::string_view name) {
  const auto allowed = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '-';
  };
  return !name.empty() && name.size() <= 63 && name.front() != '-' &&
         std::all_of(name.begin(), name.end(), allowed);
}

// True for a line such as "1.2.3.4 NAME" whose name begins with `prefix`.
bool has_name(std::string_view line, std::string_view prefix) {
  const std::size_t space = line.find(' ');
  return space != std::string_view::npos && is_ipv4(line.substr(0, space)) &&
         line.substr(space + 1, prefix.size()) == prefix;
}

}  // namespace

std::string with_our_hosts(std::string_view old, const std::vector<supervisor::Host>& entries,
                           bool keep_nodes) {
  std::string result;
  std::string kept;
  bool inside = false;
  while (!old.empty()) {
    const std::size_t end = old.find('\n');
    const std::string_view line = old.substr(0, end);
    old.remove_prefix(end == std::string_view::npos ? old.size() : end + 1);
    if (line == kBegin) {
      inside = true;
    } else if (line == kEnd) {
      inside = false;
    } else if (inside && has_name(line, "node-")) {
      if (keep_nodes)
        kept.append(line).push_back('\n');
    } else if (!inside || !has_name(line, "n-")) {
      // A line of another program also ends the block. After a crash, the block's last line may be
      // missing, because /etc/hosts is a mount point and is rewritten in place.
      inside = false;
      result.append(line).push_back('\n');
    }
  }
  result.append(kBegin).push_back('\n');
  for (const supervisor::Host& entry : entries) {
    if (is_ipv4(entry.address) && is_host_name(entry.name))
      result += entry.address + " " + entry.name + "\n";
  }
  return result.append(kept).append(kEnd) + "\n";
}

}  // namespace fluxpg::render

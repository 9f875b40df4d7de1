// A node is named after its first address, and keeps that name.
#pragma once

#include <algorithm>
#include <string>

namespace fluxpg::supervisor {

// Such as "node-198-18-0-11".
inline std::string name_for(std::string address) {
  std::ranges::replace(address, '.', '-');
  return "node-" + address;
}

// True if this name was given for another address. A name such as "node-1" was given for none.
inline bool has_moved(const std::string& name, const std::string& address) {
  const bool has_address = name.starts_with(name_for("")) && std::ranges::count(name, '-') >= 4;
  return has_address && !(name + "-").starts_with(name_for(address) + "-");
}

}  // namespace fluxpg::supervisor

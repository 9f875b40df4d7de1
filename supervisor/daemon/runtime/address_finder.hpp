// Finds the address at which peers reach this node, and notices when it changes.
#pragma once

#include <functional>
#include <string>

#include "discovery/own_address.hpp"
#include "supervisor/daemon/os/context.hpp"

namespace fluxpg::daemon {

class AddressFinder {
 public:
  struct Found {
    std::string address;
    std::string listen;
  };
  // `found` runs once. `changed` runs with a sentence after a new address was seen twice in a row,
  // from the host or on the interface in use.
  AddressFinder(const Context& context, std::function<void(const Found&)> found,
                std::function<void(const std::string&)> changed);

  void look();
  // With NODES, EntryFinder calls this, and Flux is not asked.
  void take(const Expected<discovery::OwnAddress, std::string>& own);
  // Why the address is not known yet; empty if it is known.
  const std::string& trouble() const { return trouble_.sentence(); }

 private:
  void decide(const discovery::AddressSources& sources);
  bool adopt(const Expected<discovery::OwnAddress, std::string>& own);
  void again(Duration wait);
  void watch_interfaces();

  const Context& context_;
  std::function<void(const Found&)> found_;
  std::function<void(const std::string&)> changed_;
  Trouble trouble_;
  std::string address_;
  std::string other_;  // seen once instead of address_
  std::string listen_;
  std::string other_listen_;  // seen once instead of listen_
};

}  // namespace fluxpg::daemon

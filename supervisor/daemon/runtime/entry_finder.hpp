// Holds the gossip port until this node knows which entry of NODES it is.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "supervisor/daemon/runtime/own_list.hpp"

namespace fluxpg::daemon {

class EntryFinder {
 public:
  // Gets the sentence on what is missing again and again, and at last the address. The port is free
  // by then.
  using Tell = std::function<void(const Expected<discovery::OwnAddress, std::string>&)>;
  struct Past {
    std::string address;
    discovery::Addresses peers;
  };
  EntryFinder(const Context& context, OwnList& list, net::TransportConfig config, Past past,
              Tell tell);
  void look();

 private:
  std::string listen();
  discovery::Addresses candidates() const;
  discovery::Clues clues() const;
  std::string trouble(const discovery::Clues& seen) const;

  const Context& context_;
  OwnList& list_;
  net::TransportConfig config_;
  Past past_;
  Tell tell_;
  std::unique_ptr<net::Transport> transport_;
  TimePoint started_;
  TimePoint call_at_{};
};

}  // namespace fluxpg::daemon

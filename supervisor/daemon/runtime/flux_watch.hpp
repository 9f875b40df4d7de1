// Remembers what the Flux API has last answered, to explain why a node does not find the others.
#pragma once

#include <functional>
#include <optional>

#include "gossip/net/transport.hpp"
#include "supervisor/core/interface/status.hpp"
#include "supervisor/daemon/config/advice.hpp"

namespace fluxpg::daemon {

class FluxWatch {
 public:
  using ContactOf = std::function<net::Contact(const Endpoint&)>;

  // `settings` must outlive this object.
  FluxWatch(const Settings& settings, std::string address)
      : settings_(settings), address_(std::move(address)) {}

  void take(const discovery::Answer& answer);
  void take_specification(const std::string& answer) {
    of_specification_ = advice_on_specification(settings_, answer);
  }
  std::vector<Advice> advice(const supervisor::NodeStatus& status,
                             const ContactOf& contact_of) const;

 private:
  const Settings& settings_;
  std::string address_;
  std::optional<Advice> of_list_;
  std::vector<Advice> of_specification_;
  std::vector<discovery::Row> rows_;  // of the last good answer
};

}  // namespace fluxpg::daemon

#include "supervisor/daemon/runtime/flux_watch.hpp"

#include <set>

namespace fluxpg::daemon {

void FluxWatch::take(const discovery::Answer& answer) {
  of_list_ = advice_on_list(settings_, answer, address_);
  if (const auto* good = std::get_if<discovery::Good>(&answer))
    rows_ = good->rows;
}

std::vector<Advice> FluxWatch::advice(const supervisor::NodeStatus& status,
                                      const ContactOf& contact_of) const {
  std::vector<Advice> found = of_specification_;
  if (of_list_)
    found.push_back(*of_list_);

  const std::uint16_t port = settings_.host_ports.gossip;
  std::set<std::string> heard = {address_};
  for (const supervisor::MemberRow& member : status.members) {
    const auto endpoint = endpoint_from_text(member.endpoint);
    const bool is_heard =
        member.gossip == gossip::State::kAlive || member.gossip == gossip::State::kSuspect;
    if (!endpoint || !is_heard)
      continue;
    heard.insert(endpoint->address);
    if (endpoint->port == port)
      continue;
    found.push_back({member.name + " has the gossip port " + std::to_string(endpoint->port) +
                         ", but this node has " + std::to_string(port),
                     "Give all nodes the same HOST_GOSSIP_PORT"});
  }

  for (const discovery::Row& row : rows_) {
    const net::Contact contact = contact_of({row.address, port});
    if (heard.contains(row.address) || contact == net::Contact::kOpen)
      continue;
    found.push_back(contact == net::Contact::kOtherKey
                        ? advice_on_other_secret(settings_, row.address)
                        : advice_on_closed_port(settings_, row.address, kGossipPort,
                                                contact == net::Contact::kRefused));
  }
  return found;
}

}  // namespace fluxpg::daemon

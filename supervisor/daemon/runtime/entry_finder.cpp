#include "supervisor/daemon/runtime/entry_finder.hpp"

#include <algorithm>
#include <utility>

#include "supervisor/daemon/os/interfaces.hpp"

namespace fluxpg::daemon {

EntryFinder::EntryFinder(const Context& context, OwnList& list, net::TransportConfig config,
                         Past past, Tell tell)
    : context_(context),
      list_(list),
      config_(std::move(config)),
      past_(std::move(past)),
      tell_(std::move(tell)),
      started_(context.now().boot) {
  const Settings& s = context.settings;
  const bool told = !s.listen_address.empty() || !s.advertise_address.empty();
  config_.listen = {
      told ? listen_address(s.listen_address, s.advertise_address, interface_addresses())
                 .value_or("0.0.0.0")
           : "0.0.0.0",
      s.ports.gossip};
  list_.lookup().set_self(s.advertise_address, {});
  list_.lookup().set_urgent(true);
}

void EntryFinder::look() {
  const TimePoint now = context_.now().boot;
  list_.lookup().tick(now);
  if (transport_)
    transport_->drive(now);
  const discovery::Clues seen = clues();
  if (const auto own = discovery::own_entry(seen)) {
    list_.use({});
    transport_.reset();
    return tell_(*own);
  }
  context_.later(milliseconds(50), [this] { look(); });
  if (now < call_at_)
    return;
  call_at_ = now + milliseconds(500);
  if (const std::string error = listen(); !error.empty())
    return tell_(unexpected(error));
  list_.call(candidates(), true);
  if (seen.waited >= discovery::kCallsArriveWithin)
    tell_(unexpected(trouble(seen)));
}

std::string EntryFinder::listen() {
  if (transport_)
    return "";
  auto opened = net::Transport::open(
      config_,
      [this](gossip::Route, const gossip::Message& message) {
        if (const auto* bulletin = std::get_if<gossip::Bulletin>(&message))
          list_.take(*bulletin);
      },
      [](const Endpoint&, bool) {});
  if (!opened)
    return opened.error();
  transport_ = std::move(*opened);
  list_.use({[this](const Endpoint& to, const gossip::Bulletin& bulletin) {
               transport_->send(to, bulletin);
             },
             [this](const Endpoint& peer) { return transport_->contact(peer); }});
  return "";
}

// The saved addresses let a cluster restart while DNS is down.
discovery::Addresses EntryFinder::candidates() const {
  discovery::Addresses all = past_.peers;
  all.merge(list_.lookup().addresses());
  if (!past_.address.empty())
    all.insert(past_.address);
  return all;
}

discovery::Clues EntryFinder::clues() const {
  discovery::Clues seen = list_.clues();
  for (const std::string& address : interface_addresses()) {
    const bool listens = config_.listen.address == "0.0.0.0" || config_.listen.address == address;
    if (listens && !address.starts_with("127."))
      seen.interfaces.insert(address);
  }
  seen.ran_before = !past_.address.empty() || !past_.peers.empty();
  seen.last_address = past_.address;
  seen.others_answer = std::ranges::any_of(candidates(), [this](const auto& address) {
    return list_.contact(address) == net::Contact::kOpen;
  });
  seen.waited = context_.now().boot - started_;
  return seen;
}

std::string EntryFinder::trouble(const discovery::Clues& seen) const {
  std::string text;
  for (const std::string& address : seen.listed) {
    if (list_.contact(address) == net::Contact::kOtherKey && !seen.others_answer)
      return list_.silence_of(address) + ".";
  }
  for (const std::string& problem : list_.lookup().problems())
    text += problem + ". ";
  return text + discovery::missing_entry(seen, context_.settings.host_ports.gossip);
}

}  // namespace fluxpg::daemon

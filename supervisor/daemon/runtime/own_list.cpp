#include "supervisor/daemon/runtime/own_list.hpp"

#include <arpa/inet.h>
#include <netdb.h>

#include "base/search.hpp"
#include "discovery/node_list.hpp"
#include "supervisor/daemon/config/weak_secret.hpp"
#include "supervisor/daemon/os/files.hpp"
#include "supervisor/daemon/os/interfaces.hpp"

namespace fluxpg::daemon {

namespace {

constexpr const char* kCallTopic = "dialled";
constexpr Duration kCallCountsFor = seconds(15);
constexpr std::size_t kMostNamesLookedUp = 4 * discovery::kMostNodes;

// Returns the error of getaddrinfo, or 0.
int ask_resolver(const std::string& name, int family, discovery::Addresses& found) {
  addrinfo wanted{};
  wanted.ai_family = family;
  wanted.ai_socktype = SOCK_STREAM;
  addrinfo* list = nullptr;
  if (const int error = ::getaddrinfo(name.c_str(), nullptr, &wanted, &list); error != 0)
    return error;
  for (const addrinfo* each = list; each != nullptr && family == AF_INET; each = each->ai_next)
    found.emplace(::inet_ntoa(reinterpret_cast<const sockaddr_in*>(each->ai_addr)->sin_addr));
  ::freeaddrinfo(list);
  return 0;
}

discovery::Resolved addresses_of_name(const std::string& name) {
  discovery::Addresses found;
  const int error = ask_resolver(name, AF_INET, found);
  if (error == 0)
    return found;
  if (ask_resolver(name, AF_INET6, found) == 0)
    return unexpected(std::string("has only an IPv6 address, and fluxpg supports only IPv4"));
  return unexpected(std::string("does not resolve: ") + ::gai_strerror(error));
}

}  // namespace

OwnList::OwnList(const Context& context, const NodeId& self)
    : context_(context),
      self_(self),
      entries_(discovery::parse_nodes(context.settings.nodes).value()),
      lookup_(entries_, context.settings.rules.expected_nodes,
              [this](const std::string& name, const auto& done) { resolve(name, done); }) {}

void OwnList::resolve(const std::string& name,
                      const std::function<void(const discovery::Resolved&)>& done) {
  if (tasks_.size() >= kMostNamesLookedUp && !tasks_.contains(name))
    return;
  tasks_.try_emplace(name, context_.timers)
      .first->second.run([copy = name] { return addresses_of_name(copy); }, done);
}

void OwnList::send(const discovery::Call& call) const {
  if (line_.send)
    line_.send({call.dialled, context_.settings.host_ports.gossip},
               {self_, kCallTopic, discovery::call_text(call)});
}

void OwnList::call(const discovery::Addresses& addresses, bool asks_back) {
  for (const std::string& address : addresses)
    send({address, lookup_.addresses(), asks_back ? entries_ : std::vector<std::string>{}});
}

// A new machine is not in this node's list yet.
void OwnList::call_back(const std::string& entry) {
  const auto dial = [this](const discovery::Resolved& resolved) {
    if (!resolved || resolved->size() > discovery::kMostNodes)
      return;
    discovery::Addresses listed = lookup_.addresses();
    listed.insert(resolved->begin(), resolved->end());
    for (const std::string& address : *resolved) {
      if (!address.starts_with("127."))
        send({address, listed});
    }
  };
  if (is_ipv4(entry))
    return dial(discovery::Addresses{entry});
  resolve(entry, dial);
}

std::optional<discovery::Call> OwnList::take(const gossip::Bulletin& bulletin) {
  auto taken =
      bulletin.topic == kCallTopic ? discovery::call_from_text(bulletin.text) : std::nullopt;
  if (!taken)
    return taken;
  const TimePoint now = context_.now().boot;
  for (auto* calls : {&reached_at_, &known_as_})
    std::erase_if(*calls, [now](const auto& each) { return now - each.second > kCallCountsFor; });
  reached_at_[taken->dialled] = now;
  if (bulletin.from == self_)
    return taken;
  if (taken->listed.contains(taken->dialled))
    known_as_[taken->dialled] = now;
  if (!taken->entries.empty())
    call(lookup_.addresses(), false);
  for (const std::string& entry : taken->entries) {
    if (!contains(entries_, entry))
      call_back(entry);
  }
  return taken;
}

discovery::Clues OwnList::clues() const {
  const auto recent = [now = context_.now().boot](const std::map<std::string, TimePoint>& calls) {
    discovery::Addresses addresses;
    for (const auto& [address, at] : calls) {
      if (now - at <= kCallCountsFor)
        addresses.insert(address);
    }
    return addresses;
  };
  discovery::Clues result;
  result.advertised = context_.settings.advertise_address;
  result.entries = entries_;
  result.listed = lookup_.addresses();
  result.names_this_machine = lookup_.names_this_machine();
  result.reached_at = recent(reached_at_);
  result.known_as = recent(known_as_);
  return result;
}

net::Contact OwnList::contact(const std::string& address) const {
  return line_.contact ? line_.contact({address, context_.settings.host_ports.gossip})
                       : net::Contact::kNoAnswer;
}

std::string OwnList::silence_of(const std::string& address) const {
  const std::string node = lookup_.describe(address);
  const std::string port = "port " + std::to_string(context_.settings.host_ports.gossip);
  switch (contact(address)) {
    case net::Contact::kOpen:
      return node +
             " has the right secret, but does not run with that address: see `fluxpgctl status` "
             "there";
    case net::Contact::kRefused:
      return node + " refuses connections to " + port + ": start fluxpg there, or open the port";
    case net::Contact::kOtherKey:
      return node + " has another " +
             (context_.settings.secret_is_password ? "POSTGRES_REPLICATION_PASSWORD, " : "") +
             "CLUSTER_SECRET or APP_NAME than this node, or another program has its " + port;
    case net::Contact::kNoAnswer:
      break;
  }
  return node + " does not answer on " + port +
         ": the machine is down, or a firewall closes the port";
}

std::vector<std::string> own_networks() {
  return private_networks(interface_addresses(),
                          attached_networks(read_file("/proc/net/route").value_or("")));
}

}  // namespace fluxpg::daemon

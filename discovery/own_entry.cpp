#include "discovery/own_entry.hpp"

#include <sstream>

#include "base/endpoint.hpp"
#include "base/search.hpp"
#include "discovery/node_list.hpp"

namespace fluxpg::discovery {
namespace {

// Resolvers disagree for a while after a change. A node that they pull both ways must not restart
// all the time.
constexpr Duration kKeepsAddressFor = minutes(1);

template <class Range>
const std::string* first_among(const Range& candidates, const Addresses& among) {
  return find_where(candidates,
                    [&among](const std::string& address) { return among.contains(address); });
}

}  // namespace

std::string call_text(const Call& call) {
  return call.dialled + ";" + nodes_text({call.listed.begin(), call.listed.end()}) + ";" +
         nodes_text(call.entries);
}

std::optional<Call> call_from_text(const std::string& text) {
  std::istringstream fields(text);
  std::string dialled, listed, entries;
  for (std::string* field : {&dialled, &listed, &entries})
    std::getline(fields, *field, ';');
  if (!is_ipv4(dialled))
    return std::nullopt;
  Call call{dialled, {}, parse_nodes(entries).value_or(std::vector<std::string>{})};
  std::istringstream addresses(listed);
  for (std::string address; std::getline(addresses, address, ',');)
    call.listed.insert(address);
  return call;
}

std::optional<OwnAddress> own_entry(const Clues& clues) {
  Addresses own = clues.interfaces;
  own.insert(clues.reached_at.begin(), clues.reached_at.end());
  const std::string* const listed = first_among(clues.listed, own);
  const bool belongs = listed != nullptr || clues.names_this_machine || clues.ran_before;
  if (!clues.advertised.empty()) {
    if (!belongs && !clues.listed.contains(clues.advertised))
      return std::nullopt;
    return OwnAddress{clues.advertised, "Set by ADVERTISE_ADDRESS."};
  }
  const char* const in_list = "That entry of NODES leads to this machine.";
  const char* const by_others = "Another node reaches it there.";
  if (const std::string* typed = first_among(clues.entries, own))
    return OwnAddress{*typed, in_list};
  if (const std::string* agreed = first_among(clues.listed, clues.known_as))
    return OwnAddress{*agreed, by_others};
  // A machine's own name often resolves to a private address on that machine, so the other nodes
  // come first.
  const bool patient = clues.waited < kCallsArriveWithin;
  if (!clues.known_as.empty() && (patient ? clues.names_this_machine : belongs))
    return OwnAddress{*clues.known_as.begin(), by_others};
  if (patient || !belongs)
    return std::nullopt;
  if (listed != nullptr)
    return OwnAddress{*listed, in_list};
  if (!clues.reached_at.empty())
    return OwnAddress{*clues.reached_at.begin(),
                      "It is reached there, although NODES does not say so."};
  // The last survivor must start, so that it can be recovered. Beside other nodes, this volume may
  // be a copy of one of them.
  if (clues.last_address.empty() || clues.others_answer || clues.waited < 2 * kCallsArriveWithin)
    return std::nullopt;
  return OwnAddress{clues.last_address, "That was its last address, and no other node answers."};
}

std::string missing_entry(const Clues& clues, std::uint16_t gossip_port) {
  const std::string list = "NODES (" + nodes_text(clues.entries) + ")";
  const std::string address = clues.advertised.empty() && !clues.reached_at.empty()
                                  ? *clues.reached_at.begin()
                                  : clues.advertised;
  if (!address.empty())
    return list + " lacks this node, which is " + address + ": add it.";
  return "This node (" + nodes_text({clues.interfaces.begin(), clues.interfaces.end()}) +
         ") does not find itself in " + list + ", because no entry leads to its port " +
         std::to_string(gossip_port) + ": " +
         (clues.names_this_machine ? "" : "add this machine, ") + "open that port, " +
         (clues.others_answer ? "" : "start another node, ") + "or set ADVERTISE_ADDRESS.";
}

bool has_moved(const Standing& own, const Addresses& listed, const Call& call, bool from_itself) {
  if (!call.listed.contains(call.dialled) || call.listed.contains(own.address))
    return false;
  const bool dropped = !listed.contains(own.address);
  if (dropped && own.was_listed && listed.contains(call.dialled))
    return true;
  return !from_itself && (!own.confirmed || (dropped && own.held_for >= kKeepsAddressFor));
}

}  // namespace fluxpg::discovery

#include "discovery/node_lookup.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "base/endpoint.hpp"
#include "discovery/node_list.hpp"

namespace fluxpg::discovery {
namespace {

constexpr Duration kLookUpEvery = seconds(15);
constexpr Duration kLookUpUrgently = seconds(3);
// One entry does not tell how many nodes there are: DNS may show a new node only itself.
constexpr std::size_t kBehindOneEntry = 3;

}  // namespace

NodeLookup::NodeLookup(const std::vector<std::string>& entries, std::uint32_t expected,
                       Resolve resolve)
    : expected_(expected), resolve_(std::move(resolve)) {
  for (const std::string& text : entries)
    entries_.push_back({text, !is_ipv4(text), is_ipv4(text) ? Addresses{text} : Addresses{}, ""});
}

void NodeLookup::report_to(OnAnswer on_answer, OnInstances on_instances) {
  on_answer_ = std::move(on_answer);
  on_instances_ = std::move(on_instances);
  report();
}

TimePoint NodeLookup::next_deadline() const {
  return asked_at_ ? *asked_at_ + (urgent_ || !complete_ ? kLookUpUrgently : kLookUpEvery)
                   : TimePoint{};
}

void NodeLookup::tick(TimePoint now) {
  if (now < next_deadline())
    return;
  asked_at_ = now;
  for (Entry& entry : entries_) {
    if (entry.is_name)
      resolve_(entry.text, [this, &entry](const Resolved& resolved) { take(entry, resolved); });
  }
  report();
}

void NodeLookup::take(Entry& entry, const Resolved& resolved) {
  Addresses found = resolved.value_or(Addresses{});
  std::erase_if(found, [](const std::string& address) { return !row_from_ip(address); });
  std::string error = resolved ? "" : resolved.error();
  if (resolved && found.empty())
    error = "does not resolve to the address of a host";
  if (found.size() > kMostNodes)
    error = "has more than " + std::to_string(kMostNodes) + " addresses";
  if (error == entry.error && (!error.empty() || found == entry.addresses))
    return;
  if (error.empty())
    entry.addresses = std::move(found);
  entry.error = std::move(error);
  report();
}

void NodeLookup::set_self(std::string address, Addresses aliases) {
  if (address == self_ && aliases == aliases_)
    return;
  self_ = std::move(address);
  aliases_ = std::move(aliases);
  report();
}

void NodeLookup::report() {
  const Good good = answer();
  const std::uint32_t nodes = size();
  complete_ = good.unresolved.empty() && good.rows.size() >= nodes;
  if (on_instances_ && nodes != 0)
    on_instances_(nodes);
  if (on_answer_)
    on_answer_(good);
}

// A cluster on one machine may have all its nodes on loopback.
bool NodeLookup::is_loopback_of(const Entry& entry, const std::string& address) const {
  return entry.is_name && address.starts_with("127.") && !self_.starts_with("127.");
}

Addresses NodeLookup::nodes_of(const Entry& entry) const {
  Addresses nodes;
  for (const std::string& address : entry.addresses)
    nodes.insert(is_loopback_of(entry, address) || aliases_.contains(address) ? self_ : address);
  nodes.erase("");
  return nodes;
}

Good NodeLookup::answer() const {
  Good good{"NODES", {}};
  Addresses all;
  for (const Entry& entry : entries_) {
    all.merge(nodes_of(entry));
    if (entry.addresses.empty() || !entry.error.empty())
      good.unresolved.push_back(entry.text);
  }
  for (const std::string& address : all)
    good.rows.push_back({address});
  return good;
}

std::uint32_t NodeLookup::size() const {
  const std::size_t found = answer().rows.size();
  const bool untold = entries_.size() == 1 && expected_ == 0;
  if (untold && found == 0)
    return 0;
  const std::size_t least = untold ? kBehindOneEntry : expected_;
  return static_cast<std::uint32_t>(std::max({least, entries_.size(), found}));
}

Addresses NodeLookup::addresses() const {
  Addresses all;
  for (const Entry& entry : entries_) {
    for (const std::string& address : entry.addresses) {
      if (!is_loopback_of(entry, address))
        all.insert(address);
    }
  }
  return all;
}

bool NodeLookup::names_this_machine() const {
  return std::ranges::any_of(entries_, [this](const Entry& entry) {
    return std::ranges::any_of(entry.addresses, [&](const std::string& address) {
      return is_loopback_of(entry, address);
    });
  });
}

std::string NodeLookup::describe(const std::string& address) const {
  for (const Entry& entry : entries_) {
    if (entry.is_name && entry.addresses.contains(address))
      return entry.text + " (" + address + ")";
  }
  return address;
}

std::vector<std::string> NodeLookup::problems() const {
  std::vector<std::string> result;
  std::map<std::string, std::string> named_by;
  for (const Entry& entry : entries_) {
    if (!entry.error.empty()) {
      result.push_back(entry.text + " in NODES " + entry.error);
      continue;
    }
    for (const std::string& address : nodes_of(entry)) {
      const auto [first, added] = named_by.emplace(address, entry.text);
      if (!added)
        result.push_back("NODES names the node " + address + " twice, as " + first->second +
                         " and as " + entry.text);
    }
  }
  if (named_by.size() > std::max({entries_.size(), std::size_t{expected_},
                                  expected_ == 0 && entries_.size() == 1 ? kBehindOneEntry : 0})) {
    result.push_back("only DNS tells how many nodes there are: set EXPECTED_NODES=" +
                     std::to_string(named_by.size()) +
                     ", so that a part of them cannot found a cluster while DNS hides the others");
  }
  return result;
}

}  // namespace fluxpg::discovery

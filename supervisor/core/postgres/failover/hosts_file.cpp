#include "supervisor/core/postgres/failover/hosts_file.hpp"

#include <algorithm>
#include <string_view>
#include <utility>

#include "base/search.hpp"

namespace fluxpg::supervisor {

namespace {

constexpr std::string_view kNowhere = "255.255.255.255";  // a connection fails at once

// Calls `add(name, address)` for each line of the file. This runs in every step, so it copies
// little.
template <class Add>
void list_hosts(const Observation& observed, bool ready, const std::set<std::string>& fenced,
                const std::set<NodeId>& departed, Add add) {
  const AgentConfig& config = observed.config;
  const auto& members = observed.gossip.members();
  const auto& bindings = observed.view.bindings();
  const auto& peers = observed.state.peers;
  add(host_name(observed.self()), config.local_address);
  const auto has_departed = [&departed](const gossip::MemberView& node) {
    return gossip::is_gone(node.state) && departed.contains(node.info.id);
  };
  for (const auto& [id, member] : members) {
    if (!has_departed(member))
      add(host_name(id), member.info.address);
  }
  for (const Peer& peer : peers) {
    if (members.count(peer.id) == 0)
      add(host_name(peer.id), peer.address);
  }
  // Gossip may not know a new member yet, but this node's etcd must reach it.
  std::set<NodeId> added;
  for (const auto& [member, binding] : bindings) {
    const NodeId& node = binding.node;
    const bool known = node == observed.self() || members.count(node) > 0 ||
                       find_where(peers, [&node](const Peer& p) { return p.id == node; });
    if (!binding.address.empty() && !known && added.insert(node).second)
      add(host_name(node), binding.address);
  }
  if (!ready)
    return;
  std::vector<std::pair<std::string_view, std::string_view>> nodes{
      {config.name, config.local_address}};
  nodes.reserve(1 + members.size() + bindings.size());
  const auto add_node = [&](const std::string& name, std::string_view address) {
    if (find_where(nodes, [&name](const auto& node) { return node.first == name; }))
      return;
    nodes.emplace_back(name, fenced.count(name) > 0 ? kNowhere : address);
  };
  // A node that lost its disk shares its name with its former self.
  for (const bool lives : {true, false}) {
    for (const auto& [id, member] : members) {
      if (gossip::is_gone(member.state) != lives && !has_departed(member))
        add_node(member.info.name, member.info.address);
    }
  }
  // Gossip has one address per node. If a node's volume was copied, that may be the copy's.
  for (const auto& [member, binding] : bindings) {
    if (!binding.address.empty())
      add_node(binding.name, binding.address);
  }
  // Without a line, the name would be looked up in DNS.
  for (const std::string& name : fenced)
    add_node(name, kNowhere);
  std::ranges::sort(nodes);
  for (const auto& [name, address] : nodes)
    add(name, address);
}

}  // namespace

void HostsFile::tick(const Observation& observed, bool ready, const std::set<std::string>& fenced,
                     const std::set<NodeId>& departed, Effects& out) {
  std::size_t lines = 0;
  bool same = true;
  list_hosts(observed, ready, fenced, departed,
             [&](std::string_view name, std::string_view address) {
               same = same && lines < written_.size() && written_[lines].name == name &&
                      written_[lines].address == address;
               ++lines;
             });
  if (same && lines == written_.size())
    return;
  written_.clear();
  list_hosts(observed, ready, fenced, departed,
             [this](std::string_view name, std::string_view address) {
               written_.push_back({std::string(name), std::string(address)});
             });
  out.push(WriteHosts{written_, !ready});
}

}  // namespace fluxpg::supervisor

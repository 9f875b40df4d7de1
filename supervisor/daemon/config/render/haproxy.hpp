// Writes HAProxy's variables and servers: as a file for its start, and as commands for a running
// HAProxy.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/endpoint.hpp"
#include "supervisor/daemon/config/own_node.hpp"
#include "supervisor/daemon/config/render/postgresql.hpp"

namespace fluxpg::render {

// Another node's HAProxy. Its port for Patroni's REST API also accepts SQL connections of other
// nodes.
using ProxyServer = Endpoint;

// HAProxy starts with this number of servers. Later, only their addresses change. ProxySlots always
// has this length.
constexpr std::size_t kProxySlots = 31;
using ProxySlots = std::vector<std::optional<ProxyServer>>;

// Gives each wanted server a slot. A server keeps the slot that it has, because moving it would end
// its sessions.
ProxySlots place(const ProxySlots& present, const std::vector<ProxyServer>& wanted);

struct HaproxyInputs {
  // Of this node's network; the machine's own connections come from there.
  std::string gateway = "127.0.0.1";
  std::string anybody;  // this and the next two: see daemon::Trust
  bool exposed = false;
  std::string trusted_networks;                     // with spaces between them
  std::uint64_t max_connections = kMaxConnections;  // of PostgreSQL
  ProxySlots slots;
};
std::string haproxy_cfg(const daemon::Settings& settings, const daemon::Self& self,
                        const HaproxyInputs& inputs);
// True if the variables differ, because only the servers of a running HAProxy can change.
bool needs_restart(std::string_view before, std::string_view after);

// The slots of a running HAProxy, from its answer to kShowSlots. haproxy_commands() changes
// `replica` last, so the others are then right, too.
constexpr const char* kShowSlots = "show servers state replica";
ProxySlots slots_from_haproxy(std::string_view answer);
// Commands that change a running HAProxy from `present` to `wanted`. Each is one line.
std::vector<std::string> haproxy_commands(const ProxySlots& present, const ProxySlots& wanted);

}  // namespace fluxpg::render

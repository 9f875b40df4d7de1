#include "supervisor/daemon/config/render/haproxy.hpp"

#include <fluxpg/contract.h>

#include <algorithm>

#include "base/ids.hpp"
#include "base/text.hpp"

namespace fluxpg::render {

namespace {

constexpr const char* kPrivateNetworks = "10.0.0.0/8 100.64.0.0/10 172.16.0.0/12 192.168.0.0/16";

struct Backend {
  const char* name;
  const char* settings;
  const char* own;  // how this node's server is reached
  // Tells the other node's HAProxy what the connection is for; an older one knows only the first.
  const char* alpn;
  const char* choice = nullptr;   // the action of route.lua that waits for a server
  const char* waiting = nullptr;  // where a client waits whose server did not answer
};

constexpr const char* kOfPrimary = "  default-server weight 0\n";
constexpr const char* kOfReaders =
    "  use-server %[dst_port,lua.server_name] if { fc_rcvd_proxy }\n  default-server weight 0\n";
constexpr const char* kAsUntrusted =
    "\"127.0.0.1:${POSTGRES_PORT}\" source " FLUXPG_FROM_UNTRUSTED_OF_NODES;
constexpr const char* kOfUntrusted = "alpn " FLUXPG_AS_NODE "," FLUXPG_AS_UNTRUSTED;
constexpr const char* kOwnPatroni =
    "\"" FLUXPG_PATRONI_ADDRESS ":${PATRONI_API_PORT}\" ssl verify none";
constexpr const char* kForPool = "await_open \"${POSTGRES_PORT}\"";

// database/proxy/route.lua chooses the servers. The checks of `is_replica` always run, because they
// also show this node's certificate.
constexpr Backend kBackends[] = {
    {"is_primary",
     "  option httpchk OPTIONS /primary\n  default-server check inter 1s downinter 500ms fastinter "
     "200ms fall 1 rise 2\n",
     kOwnPatroni, "check-alpn http/1.1"},
    {"is_replica",
     "  option httpchk OPTIONS /replica\n  default-server check inter 10s fall 1 rise 1\n",
     kOwnPatroni, "check-alpn http/1.1"},
    {"primary", kOfPrimary, "\"127.0.0.1:${POSTGRES_PORT}\"", "alpn " FLUXPG_AS_NODE,
     "await primary", "abns@fluxpg-wait-primary"},
    {"primary_for_untrusted", kOfPrimary, kAsUntrusted, kOfUntrusted, "await primary",
     "abns@fluxpg-wait-primary-untrusted"},
    {"pooled", kOfPrimary, "\"127.0.0.1:${POSTGRES_PORT}\" source " FLUXPG_FROM_POOLS,
     "alpn " FLUXPG_AS_NODE "," FLUXPG_AS_POOL, kForPool, FLUXPG_POOL_RUN "/wait"},
    {"logins", kOfPrimary, "\"" FLUXPG_POSTGRES_RUN "/.s.PGSQL.${POSTGRES_PORT}\"",
     "alpn " FLUXPG_AS_NODE "," FLUXPG_AS_POOL_LOGIN, kForPool, FLUXPG_POOL_RUN "/wait-logins"},
    {"replica_for_untrusted", kOfReaders, kAsUntrusted, kOfUntrusted, "await reader",
     "abns@fluxpg-wait-replica-untrusted"},
    {"replica", kOfReaders, "\"127.0.0.1:${POSTGRES_PORT}\" source " FLUXPG_FROM_NODES,
     "alpn " FLUXPG_AS_NODE, "await reader", "abns@fluxpg-wait-replica"}};

std::string server(std::size_t slot) {
  return "node" + std::to_string(slot + 1);
}

std::string backend_text(const Backend& backend, const ProxySlots& slots) {
  std::string text = std::string("\nbackend ") + backend.name + " from common\n";
  if (backend.choice != nullptr) {
    text += std::string("  tcp-request inspect-delay 2h\n  tcp-request content lua.") +
            backend.choice + "\n  server wait " + backend.waiting + " backup\n";
  }
  text += std::string(backend.settings) + "  server own " + backend.own +
          "\n  default-server ssl crt \"${CERTIFICATE}\" ca-file \"${CA}\" verify required " +
          backend.alpn + "\n";
  for (std::size_t i = 0; i < slots.size(); ++i) {
    const auto& slot = slots[i];
    text += "  server " + server(i) + " " + (slot ? to_text(*slot) + "\n" : "0.0.0.0:1 disabled\n");
  }
  return text;
}

// The networks without a limit of sessions. Trusting the whole Internet with the superuser's login
// does not lift its limits.
std::string applications(const std::string& trusted_networks) {
  std::string result = "127.0.0.1";
  for (const std::string& network : words_of(trusted_networks, " "))
    result += " " + (network.ends_with("/0") ? std::string(kPrivateNetworks) + " 198.18.0.0/15"
                                             : network);
  return result;
}

}  // namespace

ProxySlots place(const ProxySlots& present, const std::vector<ProxyServer>& wanted) {
  ProxySlots slots(kProxySlots);
  std::vector<ProxyServer> others;
  for (const ProxyServer& server : wanted) {
    const auto found = std::find(present.begin(), present.end(), server);
    if (found == present.end()) {
      others.push_back(server);
    } else {
      slots[static_cast<std::size_t>(found - present.begin())] = server;
    }
  }
  auto slot = slots.begin();
  for (const ProxyServer& server : others) {
    slot = std::find(slot, slots.end(), std::nullopt);
    if (slot == slots.end())
      break;
    *slot = server;
  }
  return slots;
}

std::string haproxy_cfg(const daemon::Settings& s, const daemon::Self& self,
                        const HaproxyInputs& in) {
  std::string text = "# Written by fluxpgd for " + self.address +
                     ", for the next start of HAProxy. node.cfg uses the variables.\nglobal\n";
  const auto set = [&text](const char* name, const std::string& value) {
    text += std::string("  setenv ") + name + " \"" + value + "\"\n";
  };
  set("LISTEN", self.listen);
  set("GATEWAY", in.gateway);
  set("ANYBODY", in.anybody.empty() ? "0.0.0.0" : in.anybody);
  set("TRUSTED_NETWORKS", in.trusted_networks);
  set("APPLICATIONS", applications(in.trusted_networks));
  set("PRIVATE_NETWORKS", kPrivateNetworks);
  set("ROUTERS", in.exposed ? kPrivateNetworks : "0.0.0.0");
  set("POSTGRES_PORT", std::to_string(s.ports.postgres));
  set("PATRONI_API_PORT", std::to_string(s.ports.patroni));
  set("PRIMARY_PORT", std::to_string(s.primary_port));
  set("REPLICA_PORT", std::to_string(s.replica_port));
  set("SESSIONS_OF_ONE", std::to_string(in.max_connections / 4));
  set("SESSIONS_OF_UNTRUSTED", std::to_string(in.max_connections / 10));
  set("CA", postgres_tls(s).ca);
  set("CERTIFICATE", postgres_tls(s).certificate);
  for (const Backend& backend : kBackends)
    text += backend_text(backend, in.slots);
  return text;
}

bool needs_restart(std::string_view before, std::string_view after) {
  constexpr std::string_view kServers = "\nbackend ";
  return before.substr(0, before.find(kServers)) != after.substr(0, after.find(kServers));
}

// A line begins with "4 primary 2 node1 198.18.0.12". Field 4 is the name, 5 the address, 7 the
// state that an operator or fluxpgd has set, and 19 the port.
ProxySlots slots_from_haproxy(std::string_view answer) {
  constexpr std::size_t kName = 3, kAddress = 4, kSet = 6, kPort = 18;
  constexpr std::uint64_t kInMaintenance = 1;
  ProxySlots slots(kProxySlots);
  for (const std::string& line : words_of(answer, "\n")) {
    const std::vector<std::string> fields = words_of(line, " \t\r");
    if (fields.size() <= kPort || !fields[kName].starts_with("node"))
      continue;
    const auto slot = number_from_decimal(fields[kName].substr(4));
    const auto set = number_from_decimal(fields[kSet]);
    const auto port = number_from_decimal(fields[kPort]);
    if (!slot || *slot == 0 || *slot > kProxySlots || !set || !port || (*set & kInMaintenance) != 0)
      continue;
    slots[*slot - 1] = {fields[kAddress], static_cast<std::uint16_t>(*port)};
  }
  return slots;
}

std::vector<std::string> haproxy_commands(const ProxySlots& present, const ProxySlots& wanted) {
  std::vector<std::string> commands;
  for (std::size_t i = 0; i < wanted.size(); ++i) {
    if (present[i] == wanted[i])
      continue;
    for (const Backend& backend : kBackends) {
      const std::string name = std::string(backend.name) + "/" + server(i);
      const std::string set = "set server " + name + " ";
      std::string line = set + "state maint;shutdown sessions server ";
      line += name;
      if (name.starts_with("pooled/"))
        line += ";shutdown sessions server direct/" + server(i);  // see database/proxy/pool.cfg
      if (const auto& to = wanted[i]) {
        line += ";" + set + "addr " + to->address + " port " + std::to_string(to->port);
        line += ";" + set + "state ready";
        if (name.starts_with("is_"))
          line += ";" + set + "health down";  // until a check succeeds
      }
      commands.push_back(std::move(line));
    }
  }
  return commands;
}

}  // namespace fluxpg::render

#include "supervisor/daemon/render/haproxy.hpp"

#include <algorithm>
#include <sstream>

#include "base/ids.hpp"

namespace fluxpg::render {

namespace {

// `is_primary` only finds the current primary. The sessions of applications use `primary` and `replica`.
// Each health check costs both sides a TLS handshake, so the checks are as rare as a fast failover allows.
constexpr const char* kBackends[] = {"is_primary", "primary", "replica"};

std::string server(std::size_t slot) { return "node" + std::to_string(slot + 1); }

std::string backend(const HaproxyInputs& in, const std::string& name, const std::string& settings) {
  std::string text = "\nbackend " + name + " from common\n" + settings;
  text += "  server own 127.0.0.1:" + std::to_string(in.postgres_port) + " addr 127.0.0.2 port " + std::to_string(in.patroni_port) +
          " check-ssl verify none\n"
          "  default-server ssl crt \"${CERTIFICATE}\" ca-file \"${CA}\" verify required alpn fluxpg check-alpn http/1.1\n";
  for (std::size_t i = 0; i < in.slots.size(); ++i) {
    const auto& slot = in.slots[i];
    text += "  server " + server(i) + " " + (slot ? to_text(*slot) + "\n" : "0.0.0.0:1 disabled\n");
  }
  return text;
}

std::string use_if_primary(const std::string& server) {
  return "  use-server " + server + " if { srv_is_up(is_primary/" + server + ") }\n";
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
    if (slot == slots.end()) break;
    *slot = server;
  }
  return slots;
}

std::string haproxy_cfg(const HaproxyInputs& in) {
  std::string text = "# Written by fluxpgd for " + in.address + ", for the next start of HAProxy. node.cfg uses the variables.\nglobal\n";
  const auto set = [&text](const char* name, const std::string& value) {
    text += std::string("  setenv ") + name + " \"" + value + "\"\n";
  };
  set("LISTEN", in.listen);
  // Docker forwards IPv6 from the gateway's address, so that address may be anybody on a public host.
  set("GATEWAY", in.is_public ? "127.0.0.1" : in.gateway);
  set("ANYBODY", in.is_public ? in.gateway : "0.0.0.0");
  set("TRUSTED_NETWORKS", in.trusted_networks);
  set("POSTGRES_PORT", std::to_string(in.postgres_port));
  set("PATRONI_API_PORT", std::to_string(in.patroni_port));
  set("PRIMARY_PORT", std::to_string(in.primary_port));
  set("REPLICA_PORT", std::to_string(in.replica_port));
  set("SESSIONS_OF_ONE", std::to_string(in.max_connections / 4));
  set("SESSIONS_OF_STRANGERS", std::to_string(in.max_connections / 10));
  set("CA", in.ca);
  set("CERTIFICATE", in.certificate);
  text += backend(in, "is_primary", "  option httpchk OPTIONS /primary\n  default-server inter 1s downinter 500ms fall 1\n");
  std::string rules = use_if_primary("own");
  for (std::size_t i = 0; i < in.slots.size(); ++i) rules += use_if_primary(server(i));
  text +=
      backend(in, "primary",
              "  option httpchk OPTIONS /primary\n  default-server inter 2s downinter 1s fall 2 on-marked-down shutdown-sessions\n"
              "  timeout connect 1400ms\n  retries 0\n  tcp-request content reject unless { nbsrv(is_primary) eq 1 }\n  option persist\n"
              "  filter trace quiet\n" +
                  rules);
  return text + backend(in, "replica", "  option httpchk OPTIONS /replica\n  default-server inter 2s tcp-ut 10s\n");
}

bool needs_restart(std::string_view before, std::string_view after) {
  constexpr std::string_view kServers = "\nbackend ";
  return before.substr(0, before.find(kServers)) != after.substr(0, after.find(kServers));
}

// A line begins with "4 primary 2 node1 198.18.0.12". Field 4 is the name, 5 the address, 7 the state that an
// operator or fluxpgd has set, and 19 the port.
ProxySlots slots_from_haproxy(std::string_view answer) {
  constexpr std::size_t kName = 3, kAddress = 4, kSet = 6, kPort = 18;
  constexpr std::uint64_t kInMaintenance = 1;
  ProxySlots slots(kProxySlots);
  std::istringstream lines{std::string(answer)};
  for (std::string line; std::getline(lines, line);) {
    std::istringstream words(line);
    std::vector<std::string> fields;
    for (std::string word; words >> word;) fields.push_back(word);
    if (fields.size() <= kPort || fields[kName].rfind("node", 0) != 0) continue;
    const auto slot = number_from_decimal(fields[kName].substr(4));
    const auto set = number_from_decimal(fields[kSet]);
    const auto port = number_from_decimal(fields[kPort]);
    if (!slot || *slot == 0 || *slot > kProxySlots || !set || !port || (*set & kInMaintenance) != 0) continue;
    slots[*slot - 1] = {fields[kAddress], static_cast<std::uint16_t>(*port)};
  }
  return slots;
}

std::vector<std::string> haproxy_commands(const ProxySlots& present, const ProxySlots& wanted) {
  std::vector<std::string> commands;
  for (std::size_t i = 0; i < wanted.size(); ++i) {
    if (present[i] == wanted[i]) continue;
    for (const std::string backend : kBackends) {
      const std::string set = "set server " + backend + "/" + server(i) + " ";
      std::string line = set + "state maint";
      if (const auto& to = wanted[i]) {
        line += ";" + set + "addr " + to->address + " port " + std::to_string(to->port);
        line += ";" + set + "state ready;" + set + "health down";  // until a check succeeds
      }
      commands.push_back(std::move(line));
    }
  }
  return commands;
}

}  // namespace fluxpg::render

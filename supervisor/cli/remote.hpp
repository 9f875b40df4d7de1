// Reaches a cluster from another machine: finds its daemons, and the keys that they accept.
#pragma once

#include <string>
#include <vector>

#include "base/http/client.hpp"
#include "base/text.hpp"
#include "gossip/core/member.hpp"
#include "supervisor/cli/gossip_client.hpp"
#include "supervisor/cli/view.hpp"

namespace fluxpg::cli {

constexpr int kExitUnreachable = 3;
constexpr int kExitUsage = 64;

struct Failure {
  int exit = 0;
  std::string sentence;
};
// Prints the sentence, and returns the exit code.
int fail(const Failure& failure);

// The cluster, as the command line names it.
struct Target {
  std::string socket;   // of the daemon on this machine; empty with --app or --connect
  std::string connect;  // HOST[:PORT], or several with commas; empty: ask the Flux API
  std::string app;
  std::uint16_t gossip_port = 0;
  bool is_one_node = false;  // of a name with several addresses, only the first one counts

  std::vector<std::string> hosts() const { return words_of(connect, ", \t\r\n"); }
};

// A silent name server must not take longer than a silent node. This sets a variable, so a program
// with threads calls it before those.
void shorten_name_lookups();
// Waits for the answer. Of its headers, the result has only the date.
http::Result http_get(const std::string& url, Duration deadline);
// The hosts' ports in the app's specification, from the Flux API. 0: it does not tell that one.
gossip::Ports ask_for_ports(const std::string& app);
// APP_NAME, else FLUX_APP_NAME, else the default name, as in fluxpgd.
std::string app_from_environment();
// The keys of CLUSTER_READER_KEY, else of CLUSTER_SECRET, else of POSTGRES_REPLICATION_PASSWORD. If
// all are missing, the person types the secret at the terminal. Takes a tenth of a second for each
// secret.
Expected<std::vector<net::CurveKeys>, Failure> find_keys(const std::string& app);
// Returns all addresses of `host`, which is HOST[:PORT]. Without PORT, it has `gossip_port`, or if
// that is 0 the usual one.
Expected<std::vector<Endpoint>, Failure> find_host(const std::string& host,
                                                   std::uint16_t gossip_port = 0);
// Returns the hosts of --connect, else those of NODES, else the nodes that the Flux API lists for
// the app. A name without an address is left out, unless all are such.
Expected<std::vector<Endpoint>, Failure> find_daemons(const Target& target);

// The request for the status as JSON.
daemon::StatusRequest status_as_json();
// Reads the reply to it. `unreadable` is the error for a reply that is no status.
Expected<View, std::string> view_in(const Reply& reply, const std::string& unreadable = "");

}  // namespace fluxpg::cli

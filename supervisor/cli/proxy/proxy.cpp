#include "supervisor/cli/proxy/proxy.hpp"

#include <sys/socket.h>

#include <atomic>
#include <csignal>
#include <thread>

#include "base/http/server.hpp"
#include "base/tcp_listener.hpp"
#include "supervisor/cli/init/deployment.hpp"
#include "supervisor/cli/proxy/session.hpp"
#include "supervisor/cli/remote.hpp"
#include "supervisor/cli/terminal.hpp"

namespace fluxpg::proxy {

namespace {

constexpr Duration kListIsRenewedEvery = seconds(30);
constexpr Duration kListIsRenewedWithoutPrimary = seconds(3);
// Each has two descriptors, of which a process usually gets 1,024.
constexpr int kMostClients = 400;

// Finds the nodes, and remembers their ports in case the Flux API does not tell them the next time.
class Directory {
 public:
  Directory(cli::Target target, Request request)
      : target_(std::move(target)), request_(std::move(request)) {
    target_.gossip_port = gossip::Ports{}.gossip;  // not needed, so it is not looked up
    if (is_on_flux())
      ports_ = init::usual_ports_on_flux();
  }

  Expected<std::vector<NodePorts>, cli::Failure> look_up() {
    const auto addresses = cli::find_daemons(target_);
    if (!addresses)
      return unexpected(addresses.error());
    if (is_on_flux() && (request_.postgres_port == 0 || request_.patroni_port == 0)) {
      const gossip::Ports specified = cli::ask_for_ports(target_.app);
      if (specified.postgres != 0)
        ports_.postgres = specified.postgres;
      if (specified.patroni != 0)
        ports_.patroni = specified.patroni;
    }
    std::vector<NodePorts> nodes;
    for (const Endpoint& each : *addresses) {
      nodes.push_back({each.address,
                       request_.postgres_port != 0 ? request_.postgres_port : ports_.postgres,
                       request_.patroni_port != 0 ? request_.patroni_port : ports_.patroni});
    }
    return nodes;
  }

 private:
  bool is_on_flux() const {
    const char* nodes = std::getenv("NODES");
    return target_.connect.empty() && (nodes == nullptr || *nodes == '\0');
  }

  cli::Target target_;
  Request request_;
  gossip::Ports ports_;
};

[[noreturn]] void keep_list(Directory& directory, PrimaryFinder& finder) {
  for (TimePoint looked = cli::boot_now();; std::this_thread::sleep_for(seconds(1))) {
    if (cli::boot_now() - looked <
        (finder.primary() ? kListIsRenewedEvery : kListIsRenewedWithoutPrimary))
      continue;
    if (const auto nodes = directory.look_up())
      finder.list(*nodes);
    looked = cli::boot_now();
  }
}

[[noreturn]] void tell_changes(const PrimaryFinder& finder) {
  std::string told;
  while (true) {
    const auto primary = finder.primary();
    const std::string state =
        primary ? "The primary is at " + to_text(*primary) + "." : finder.why_none();
    if (state != told)
      cli::print(stderr, state);
    told = state;
    std::this_thread::sleep_for(milliseconds(250));
  }
}

[[noreturn]] void accept_clients(const Descriptor& listener, const PrimaryFinder& finder) {
  std::atomic<int> clients = 0;
  while (true) {
    // Further clients wait in the kernel's queue.
    Descriptor socket(clients < kMostClients ? ::accept4(listener.get(), nullptr, nullptr,
                                                         SOCK_NONBLOCK | SOCK_CLOEXEC)
                                             : -1);
    if (!socket) {
      std::this_thread::sleep_for(milliseconds(50));
      continue;
    }
    ++clients;
    std::thread([&clients, &finder, client = Stream(std::move(socket))]() mutable {
      serve_client(std::move(client), finder);
      --clients;
    }).detach();
  }
}

}  // namespace

cli::Failure serve(const cli::Target& target, const Request& request) {
  std::signal(SIGPIPE, SIG_IGN);
  cli::exit_on_signals();
  auto where = http::listen_endpoint(request.listen);
  if (!where)
    return {cli::kExitUsage, where.error()};
  const auto authority = load_authority(request.authority);
  if (!authority)
    return {cli::kExitUsage, authority.error()};
  const auto listener = listen_at(*where);
  if (!listener)
    return {cli::kExitUsage, "fluxpgctl cannot listen on " + to_text(*where) + " (" +
                                 listener.error() + "): choose another port with --listen."};
  Directory directory(target, request);
  const auto nodes = directory.look_up();
  if (!nodes)
    return nodes.error();

  // From here on, threads use these variables. So the program ends without returning.
  PrimaryFinder finder(*authority);
  finder.list(*nodes);
  finder.await_first_answers();
  if (finder.has_only_foreign_nodes())
    std::_Exit(cli::fail({cli::kExitUnreachable, finder.why_none()}));
  const bool is_local = where->address.starts_with("127.");
  const Endpoint shown{where->address == "0.0.0.0" ? "127.0.0.1" : where->address, where->port};
  cli::print(stdout, "Until Ctrl-C, connect to postgresql://USER:PASSWORD@" + to_text(shown) +
                         "/DATABASE, without TLS.");
  if (!is_local)
    cli::print(stdout,
               "Only the way from here to the nodes is encrypted, so keep other machines away from "
               "this port.");
  std::fflush(stdout);
  std::thread([&] { keep_list(directory, finder); }).detach();
  std::thread([&] { tell_changes(finder); }).detach();
  accept_clients(*listener, finder);
}

}  // namespace fluxpg::proxy

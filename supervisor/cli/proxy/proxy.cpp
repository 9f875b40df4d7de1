#include "supervisor/cli/proxy/proxy.hpp"

#include <fluxpg/contract.h>
#include <poll.h>
#include <sys/socket.h>

#include <array>
#include <atomic>
#include <csignal>
#include <thread>

#include "base/http/server.hpp"
#include "base/tcp_listener.hpp"
#include "supervisor/cli/gossip_client.hpp"
#include "supervisor/cli/init/deployment.hpp"
#include "supervisor/cli/proxy/primary_finder.hpp"
#include "supervisor/cli/remote.hpp"
#include "supervisor/cli/terminal.hpp"

namespace fluxpg::proxy {

namespace {

constexpr Duration kListIsRenewedEvery = seconds(30);
constexpr Duration kListIsRenewedWithoutPrimary = seconds(3);
// Each has two descriptors, of which a process usually gets 1,024.
constexpr int kMostClients = 400;
constexpr Duration kLoginStepTakes = seconds(10);
// A node lets an untrusted client wait 5 s for a session.
constexpr Duration kConnectingTakes = seconds(7);
constexpr Duration kClientWaitsForPrimary = seconds(30);
constexpr Duration kClientLeavesWithin = seconds(2);
constexpr Duration kFailureIsNoticedWithin = seconds(2);
constexpr std::size_t kLongestLoginMessage = 10'000;  // PostgreSQL's own limit for the first one
constexpr std::size_t kBytesInTransit = 64 << 10;
constexpr int kLookAtPrimaryEveryMs = 500;

// The protocol's numbers.
constexpr std::uint32_t kTlsRequest = 80877103;
constexpr std::uint32_t kGssRequest = 80877104;
constexpr std::uint32_t kSaslOffer = 10;
constexpr char kAuthentication = 'R';
constexpr char kOtherProtocolVersion = 'v';

std::uint32_t number_at(const std::string& bytes, std::size_t at) {
  std::uint32_t number = 0;
  for (const char byte : bytes.substr(at, 4))
    number = number << 8 | static_cast<unsigned char>(byte);
  return number;
}

std::string message_of(char type, const std::string& body) {
  std::string message(1, type);
  for (const int shift : {24, 16, 8, 0})
    message += static_cast<char>((body.size() + 4) >> shift);
  return message + body;
}

// Reads a length, which counts itself, and that many bytes.
std::optional<std::string> read_with_length(Stream& stream) {
  const TimePoint deadline = cli::boot_now() + kLoginStepTakes;
  const auto length = stream.read(4, deadline);
  if (!length || number_at(*length, 0) < 8 || number_at(*length, 0) > kLongestLoginMessage)
    return std::nullopt;
  const auto rest = stream.read(number_at(*length, 0) - 4, deadline);
  return rest ? std::optional(*length + *rest) : std::nullopt;
}

// Returns the login or the request to cancel. TLS is declined, because this program could not
// verify a node through it.
std::optional<std::string> read_opening(Stream& client) {
  for (int requests = 0; requests < 3; ++requests) {
    auto opening = read_with_length(client);
    if (!opening ||
        (number_at(*opening, 4) != kTlsRequest && number_at(*opening, 4) != kGssRequest))
      return opening;
    if (!client.write("N", cli::boot_now() + kLoginStepTakes))
      break;
  }
  return std::nullopt;
}

void refuse_client(Stream& client, const std::string& sentence) {
  std::string fields;
  for (const std::string& field : {std::string("SFATAL"), std::string("VFATAL"),
                                   std::string("C57P03"), "Mfluxpgctl proxy: " + sentence})
    fields += field + '\0';
  client.write(message_of('E', fields + '\0'), cli::boot_now() + kLoginStepTakes);
}

// While no primary is known, the last one counts: perhaps only the questions get lost.
bool is_replaced(const Endpoint& primary, const PrimaryFinder& finder) {
  return finder.primary().value_or(primary) != primary;
}

// PostgreSQL takes TLS at once from a client that names its protocol. The second name makes the
// node treat the client as untrusted.
Handshake handshake_with(const Endpoint& primary, const PrimaryFinder& finder) {
  Handshake handshake{FLUXPG_ANY_NODE};
  handshake.is_given_up = [&finder, primary] { return is_replaced(primary, finder); };
  for (const std::string protocol : {"postgresql", FLUXPG_AS_UNTRUSTED})
    handshake.protocols += static_cast<char>(protocol.size()) + protocol;
  return handshake;
}

struct Upstream {
  Stream stream;
  Endpoint primary;
};

// A primary that fails twice, and calls itself the primary in between, has turned this client away.
Expected<Upstream, std::string> connect_to_primary(const PrimaryFinder& finder) {
  const TimePoint deadline = cli::boot_now() + kClientWaitsForPrimary;
  TimePoint confirmed_after{};
  std::optional<Endpoint> failed;
  while (const auto primary = finder.await(confirmed_after, deadline)) {
    auto stream = Stream::connect(*primary, finder.authority(), handshake_with(*primary, finder),
                                  cli::boot_now() + kConnectingTakes);
    if (stream)
      return Upstream{std::move(*stream), *primary};
    if (is_replaced(*primary, finder))
      continue;
    if (stream.error().is_unverified)
      return unexpected("The server at " + to_text(*primary) +
                        " has no certificate of this cluster: check --postgres-port.");
    if (failed == primary) {
      return unexpected("The primary does not accept a connection at " + to_text(*primary) + " (" +
                        stream.error().reason +
                        "): untrusted clients may have used up their sessions or their tries, or "
                        "--postgres-port is wrong.");
    }
    failed = primary;
    confirmed_after = cli::boot_now() + kFailureIsNoticedWithin;
  }
  return unexpected(finder.why_none());
}

// Passes the server's messages on, up to the one that asks for the password.
bool begin_login(Stream& client, Stream& server) {
  while (true) {
    const TimePoint deadline = cli::boot_now() + kLoginStepTakes;
    const auto type = server.read(1, deadline);
    const auto rest = type ? read_with_length(server) : std::nullopt;
    if (!rest || !client.write(without_channel_binding(*type + *rest), deadline))
      return false;
    if (type->front() != kOtherProtocolVersion)
      return true;
  }
}

// One direction of a connection.
struct Flow {
  Stream& from;
  Stream& to;
  std::string bytes = {};
  bool has_ended = false;

  // Returns true if there may be more to do at once. TLS can hold bytes of which poll() does not
  // know.
  bool move() {
    const auto got = bytes.empty() ? from.read_some(bytes, kBytesInTransit) : 0;
    const auto sent = bytes.empty() ? 0 : to.write_some(bytes);
    has_ended = !got || !sent;
    bytes.erase(0, sent.value_or(0));
    return !has_ended && *got + *sent != 0;
  }
  pollfd awaited() const {
    return bytes.empty() ? pollfd{from.descriptor(), POLLIN, 0}
                         : pollfd{to.descriptor(), POLLOUT, 0};
  }
};

// Only the server ends a session. It still answers what a client has sent before its own end, and
// says why it ends one.
void relay(Stream& client, Upstream& upstream, const PrimaryFinder& finder) {
  Flow down{upstream.stream, client};
  Flow up{client, upstream.stream};
  while (!is_replaced(upstream.primary, finder)) {
    const bool has_received = down.move();
    if (down.has_ended)
      return;
    const bool was_open = !up.has_ended;
    const bool has_sent = was_open && up.move();
    if (was_open && up.has_ended)
      ::shutdown(upstream.stream.descriptor(), SHUT_WR);
    if (has_received || has_sent)
      continue;
    if (upstream.stream.abandon_if_dead())
      return;
    std::array waits = {down.awaited(), up.awaited()};
    ::poll(waits.data(), up.has_ended ? 1 : 2, kLookAtPrimaryEveryMs);
  }
}

// Closing a socket with unread bytes resets the connection, and the client may then lose the
// server's last message.
void part_from(Stream& client) {
  ::shutdown(client.descriptor(), SHUT_WR);
  const TimePoint deadline = cli::boot_now() + kClientLeavesWithin;
  while (cli::boot_now() < deadline && client.read(kBytesInTransit, deadline))
    continue;
}

// Returns when either side ends the connection, the primary stops answering on it, or another node
// has become the primary.
void serve_client(Stream client, const PrimaryFinder& finder) {
  const auto opening = read_opening(client);
  if (!opening)
    return;
  auto upstream = connect_to_primary(finder);
  if (!upstream)
    return refuse_client(client, upstream.error());
  Stream& server = upstream->stream;
  // After a request to cancel, the server only closes the connection.
  if (!server.write(*opening, cli::boot_now() + kLoginStepTakes) || !begin_login(client, server))
    return;

  relay(client, *upstream, finder);
  part_from(client);
}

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

std::string without_channel_binding(const std::string& message) {
  constexpr std::string_view kBound("SCRAM-SHA-256-PLUS\0", 19);
  constexpr std::size_t kHead = 5;
  const bool is_offer = message.size() >= kHead + 4 && message.front() == kAuthentication &&
                        number_at(message, kHead) == kSaslOffer;
  const std::size_t at = is_offer ? message.find(kBound) : std::string::npos;
  if (at == std::string::npos)
    return message;
  return message_of(kAuthentication, std::string(message).erase(at, kBound.size()).substr(kHead));
}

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

#include "supervisor/cli/proxy/session.hpp"

#include <fluxpg/contract.h>
#include <poll.h>
#include <sys/socket.h>

#include <array>

#include "supervisor/cli/gossip_client.hpp"

namespace fluxpg::proxy {

namespace {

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

}  // namespace fluxpg::proxy

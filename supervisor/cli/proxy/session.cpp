#include "supervisor/cli/proxy/session.hpp"

#include <fluxpg/contract.h>
#include <poll.h>

#include <array>

#include "supervisor/cli/gossip_client.hpp"

namespace fluxpg::proxy {

namespace {

constexpr Duration kLoginStepTakes = seconds(10);
constexpr Duration kClientWaitsForPrimary = seconds(30);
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
  for (const char byte : bytes.substr(at, 4)) number = number << 8 | static_cast<unsigned char>(byte);
  return number;
}

std::string message_of(char type, const std::string& body) {
  std::string message(1, type);
  for (const int shift : {24, 16, 8, 0}) message += static_cast<char>((body.size() + 4) >> shift);
  return message + body;
}

// Reads a length, which counts itself, and that many bytes.
std::optional<std::string> read_with_length(Stream& stream) {
  const TimePoint deadline = ctl::boot_now() + kLoginStepTakes;
  const auto length = stream.read(4, deadline);
  if (!length || number_at(*length, 0) < 8 || number_at(*length, 0) > kLongestLoginMessage) return std::nullopt;
  const auto rest = stream.read(number_at(*length, 0) - 4, deadline);
  return rest ? std::optional(*length + *rest) : std::nullopt;
}

// Returns the login or the request to cancel. TLS is declined, because this program could not verify a node through it.
std::optional<std::string> read_opening(Stream& client) {
  for (int requests = 0; requests < 3; ++requests) {
    auto opening = read_with_length(client);
    if (!opening || (number_at(*opening, 4) != kTlsRequest && number_at(*opening, 4) != kGssRequest)) return opening;
    if (!client.write("N", ctl::boot_now() + kLoginStepTakes)) break;
  }
  return std::nullopt;
}

void refuse_client(Stream& client, const std::string& sentence) {
  std::string fields;
  for (const std::string& field : {std::string("SFATAL"), std::string("VFATAL"), std::string("C57P03"), "Mfluxpgctl proxy: " + sentence})
    fields += field + '\0';
  client.write(message_of('E', fields + '\0'), ctl::boot_now() + kLoginStepTakes);
}

// PostgreSQL takes TLS at once from a client that names its protocol. The second name makes the node treat the client as untrusted.
// With the node's own name, it shows the cluster's certificate, also if applications get another one.
Handshake handshake_with(const Primary& primary) {
  Handshake handshake{primary.name};
  for (const std::string protocol : {"postgresql", FLUXPG_AS_STRANGER})
    handshake.protocols += static_cast<char>(protocol.size()) + protocol;
  return handshake;
}

struct Upstream {
  Stream stream;
  Primary primary;
};

// A primary that fails twice, and calls itself the primary in between, has turned this client away.
Expected<Upstream, std::string> connect_to_primary(const PrimaryFinder& finder) {
  const TimePoint deadline = ctl::boot_now() + kClientWaitsForPrimary;
  TimePoint confirmed_after{};
  std::optional<Primary> failed;
  while (const auto primary = finder.await(confirmed_after, deadline)) {
    const auto is_replaced = [&] { return finder.primary().value_or(*primary) != *primary; };
    auto stream = Stream::connect(primary->postgres, finder.authority(), handshake_with(*primary), ctl::boot_now() + seconds(4));
    if (stream) return Upstream{std::move(*stream), *primary};
    if (is_replaced()) continue;
    if (failed == primary) {
      return unexpected("The primary does not accept a connection at " + to_text(primary->postgres) + " (" + stream.error().reason +
                        "): untrusted clients may have used up their sessions, or --postgres-port is wrong.");
    }
    failed = primary;
    confirmed_after = ctl::boot_now() + kFailureIsNoticedWithin;
  }
  return unexpected(finder.why_none());
}

// Passes the server's messages on, up to the one that asks for the password.
bool begin_login(Stream& client, Stream& server) {
  while (true) {
    const TimePoint deadline = ctl::boot_now() + kLoginStepTakes;
    const auto type = server.read(1, deadline);
    const auto rest = type ? read_with_length(server) : std::nullopt;
    if (!rest || !client.write(without_channel_binding(*type + *rest), deadline)) return false;
    if (type->front() != kOtherProtocolVersion) return true;
  }
}

// One direction of a connection.
struct Flow {
  Stream& from;
  Stream& to;
  std::string bytes = {};
  bool has_ended = false;

  // Returns true if there may be more to do at once. TLS can hold bytes of which poll() does not know.
  bool move() {
    const auto got = bytes.empty() ? from.read_some(bytes, kBytesInTransit) : 0;
    const auto sent = bytes.empty() ? 0 : to.write_some(bytes);
    has_ended = !got || !sent;
    bytes.erase(0, sent.value_or(0));
    return !has_ended && *got + *sent != 0;
  }
  pollfd awaited() const { return bytes.empty() ? pollfd{from.descriptor(), POLLIN, 0} : pollfd{to.descriptor(), POLLOUT, 0}; }
};

}  // namespace

std::string without_channel_binding(const std::string& message) {
  constexpr std::string_view kBound("SCRAM-SHA-256-PLUS\0", 19);
  constexpr std::size_t kHead = 5;
  const bool is_offer = message.size() >= kHead + 4 && message.front() == kAuthentication && number_at(message, kHead) == kSaslOffer;
  const std::size_t at = is_offer ? message.find(kBound) : std::string::npos;
  if (at == std::string::npos) return message;
  return message_of(kAuthentication, std::string(message).erase(at, kBound.size()).substr(kHead));
}

void serve_client(Stream client, const PrimaryFinder& finder) {
  const auto opening = read_opening(client);
  if (!opening) return;
  auto upstream = connect_to_primary(finder);
  if (!upstream) return refuse_client(client, upstream.error());
  Stream& server = upstream->stream;
  // After a request to cancel, the server only closes the connection.
  if (!server.write(*opening, ctl::boot_now() + kLoginStepTakes) || !begin_login(client, server)) return;

  Flow down{server, client};
  Flow up{client, server};
  // While no primary is known, the session stays: perhaps only the questions get lost.
  while (finder.primary().value_or(upstream->primary) == upstream->primary) {
    const bool has_received = down.move();
    const bool has_sent = !up.has_ended && up.move();
    // A server that ends a session says why, and that must still reach the client.
    if (down.has_ended || (up.has_ended && !has_received && down.bytes.empty())) return;
    if (has_received || has_sent) continue;
    std::array waits = {down.awaited(), up.awaited()};
    ::poll(waits.data(), up.has_ended ? 1 : 2, kLookAtPrimaryEveryMs);
  }
}

}  // namespace fluxpg::proxy

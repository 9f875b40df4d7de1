// Sends and receives messages between nodes over ZeroMQ, encrypted with CURVE.
//
// One ROUTER socket accepts the connections of other nodes, and a ZapHandler checks their keys. One
// DEALER socket per peer connects to it.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/endpoint.hpp"
#include "base/expected.hpp"
#include "base/time.hpp"
#include "gossip/core/message.hpp"
#include "gossip/net/keys.hpp"

namespace fluxpg::net {

// Converts messages to bytes and back. The error of `decode` is a short name that never changes,
// because a counter is named after it.
struct Codec {
  std::function<std::string(const gossip::Message&)> encode;
  std::function<Expected<gossip::Message, std::string_view>(std::string_view)> decode;
};

struct TransportConfig {
  Endpoint listen;  // such as 0.0.0.0:7946; port 0: any free port, which listening() returns
  // One entry per valid secret. The listening socket uses the first one, and accepts clients with
  // any of them. After a failed handshake, this node tries the next one. So the secret can change
  // while nodes run.
  std::vector<CurveKeys> keys;
  Codec codec;

  // How many connections this node opens. At the limit, a new one replaces the one that was unused
  // longest. Each needs 4 descriptors. Range 1 … 4096.
  std::size_t max_peers = 512;
  // How many connections are remembered for answers. At the limit, a new one replaces the one that
  // was unused longest. Range 1 … 65536.
  std::size_t max_routes = 4096;
  // Longest message in bytes. Longer ones are dropped and counted. Above four times this length,
  // ZeroMQ closes the connection.
  // Range 1 KB … 16 MB.
  std::size_t max_frame = 64 * 1024;
  // Messages queued per peer and direction while the connection is up. If the queue to a peer is
  // full, new messages are dropped. A longer queue survives longer bursts. But a process that was
  // stopped then reads more outdated messages when it continues. Range 1 … 10000.
  int high_water_mark = 64;
  // How many messages to a peer wait until the connection is up. If there are more, the oldest is
  // dropped. Range 0 … 1000.
  std::size_t max_waiting = 8;
  // How long they wait. A longer time loses fewer first messages, but delivers older ones. Range 0
  // … 10 s.
  Duration waiting_age = seconds(1);
  // Pause after the first failed attempt to connect. Each further failure doubles it. Range 10 ms …
  // 10 s.
  Duration reconnect = milliseconds(100);
  // Longest pause between two attempts. A ping from the peer ends the pause. At most 60 s.
  Duration reconnect_max = seconds(2);
  // How long an attempt waits for the TCP connection. ZeroMQ does not say why an attempt failed, so
  // a failure within half of this time counts as refused. Range 200 ms … 60 s.
  Duration connect_timeout = seconds(2);
  // Both sides close a connection whose CURVE handshake takes longer. Range 100 ms … 60 s.
  Duration handshake_timeout = seconds(3);
  // A connection ends if the other host does not acknowledge data for this long (TCP_USER_TIMEOUT).
  // Range 1 s … 10 min.
  Duration unacknowledged = seconds(10);
  // This node closes a connection that it opened after this time without messages. Range 1 s … 1
  // day.
  Duration idle_close = minutes(5);
  // Messages that one drive() reads per socket. The rest waits for the next call, so that a flood
  // of messages cannot block the caller. Range 1 … 100000.
  std::size_t max_per_drive = 1024;
};

// Counts the messages that were sent, received and dropped, and failed connections. Status and
// metrics show them under these names, so the names must not change.
struct Counters {
  std::uint64_t sent = 0;
  std::uint64_t received = 0;
  std::uint64_t bytes_sent = 0;  // payload bytes
  std::uint64_t bytes_received = 0;
  std::uint64_t send_dropped = 0;  // queue full, peer down, message too long, or invalid address
  std::uint64_t stale_route = 0;   // answers whose connection is gone
  std::uint64_t auth_refused = 0;  // clients with an unknown key
  // In both directions: another secret, another protocol, or no answer.
  std::uint64_t handshake_failed = 0;
  // By reason: "oversized", "multipart", "reader", or an error of Codec::decode.
  std::map<std::string, std::uint64_t> malformed;
};

// How the last attempt to connect to a peer ended.
enum class Contact : std::uint8_t {
  kNoAnswer,
  kRefused,
  kOtherKey,
  kOpen
};

class Transport {
 public:
  using OnMessage = std::function<void(gossip::Route, gossip::Message)>;
  // Runs when an established connection broke (`refused` is false), and after each attempt that the
  // peer refused (`refused` is true). Does not run if the peer does not answer, or if the handshake
  // fails.
  using OnLost = std::function<void(const Endpoint&, bool refused)>;

  // The error is one sentence with the address and the reason, such as a port that another process
  // uses.
  static Expected<std::unique_ptr<Transport>, std::string> open(TransportConfig config,
                                                                OnMessage on_message,
                                                                OnLost on_lost);
  ~Transport();

  // Never blocks. A message that cannot be sent is dropped and counted. Callbacks may call this.
  void send(const gossip::Destination& to, const gossip::Message& message);

  // Descriptors for the poll loop. Call drive() when one is readable. Get them again before each
  // wait, because they change with the peers.
  std::vector<int> descriptors() const;
  // Call drive() after this time even if no descriptor is readable. Attempts to connect and idle
  // timeouts depend on it.
  Duration wait_at_most() const;
  // Handles everything that has happened, and runs all callbacks.
  void drive(TimePoint now);
  Endpoint listening() const;
  // True if the sender has the reader key, or if its connection is gone. Of a reader's messages,
  // only a StatusLine is delivered.
  bool only_reads(gossip::Route route) const;
  Contact contact(const Endpoint& peer) const;
  const Counters& counters() const;

 private:
  class Impl;
  explicit Transport(std::unique_ptr<Impl> impl);
  std::unique_ptr<Impl> impl_;
};

}  // namespace fluxpg::net

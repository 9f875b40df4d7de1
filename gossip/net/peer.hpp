// Opens the connection from this node to one peer, and opens it again when it breaks.
//
// ZeroMQ's own reconnecting is off. Each attempt uses a new socket, so that each result is reported
// once and the next attempt can use another key.
#pragma once

#include <algorithm>
#include <deque>
#include <string>
#include <utility>
#include <vector>

#include "gossip/net/sockets.hpp"
#include "gossip/net/transport.hpp"

namespace fluxpg::net {

class Peer {
 public:
  // All references must outlive this object. The next drive() starts the first attempt.
  Peer(Context& context, const TransportConfig& config, Counters& counters, Endpoint endpoint);

  void send(std::string frame);
  // The peer has sent a ping, so it listens again. A long pause would now make the next probe fail.
  void shorten_pause() { retry_at_ = std::min(retry_at_, since_ + config_.reconnect); }

  struct News {
    std::vector<std::vector<std::string>> messages;
    bool lost = false;     // an established connection broke
    bool refused = false;  // the peer refused an attempt to connect
  };
  News drive(TimePoint now);

  // True if a message or an event waits to be read. Check this after send() and drive(), because
  // the descriptor may not signal it:
  // - ZeroMQ's descriptors are edge-triggered, and a send can consume the signal of a message that
  //   has just arrived.
  // - A new socket gives no signal before its first check.
  bool has_unread() const { return dealer_.readable() || monitor_.socket().readable(); }
  void add_sockets(std::vector<const Socket*>& out) const;
  // True if the connection is up and no message waits to be sent. A descriptor then signals every
  // later event.
  bool settled() const { return state_ == State::kUp && waiting_.empty(); }
  // When the last message was sent or received. After a send this is kNever until the next drive(),
  // because send() does not know the time.
  TimePoint last_used() const { return last_used_; }
  // How long the last TCP connection took to open, which is one round trip. Zero: none has opened.
  Duration round_trip() const { return round_trip_; }
  Contact contact() const { return state_ == State::kUp ? Contact::kOpen : failure_; }

 private:
  enum class State {
    kPausing,
    kConnecting,
    kUp
  };
  enum class Outcome {
    kNone,
    kRefused,
    kUnreachable,
    kHandshakeFailed,
    kLost
  };

  void begin_attempt(TimePoint now);
  void end_attempt(TimePoint now, Outcome outcome, News& news);
  Outcome look(TimePoint now);
  Outcome outcome_of(int event, TimePoint now);
  void read(TimePoint now, News& news);
  void drop_stale(TimePoint now);
  void flush();
  bool transmit(const std::string& frame);
  void drop_connection();
  void pause(TimePoint now);

  Context& context_;
  const TransportConfig& config_;
  Counters& counters_;
  const Endpoint endpoint_;
  Socket dealer_;
  Monitor monitor_;  // declared after dealer_, because it must be destroyed first
  State state_ = State::kPausing;
  TimePoint since_;     // start of the attempt, or of the connection once it is up
  TimePoint retry_at_;  // start of the next attempt; only used in kPausing
  Duration round_trip_{};
  Contact failure_ = Contact::kNoAnswer;
  bool rejected_ = false;  // the last handshake; one alone may have met a process that was ending
  TimePoint last_used_ = kNever;
  // The kernel has started to connect; if this stays false, there is no route to the peer.
  bool syn_sent_ = false;
  std::size_t key_ = 0;  // index in config_.keys: the key that worked last, or is tried now
  // Failed handshakes in a row; after one per key, the next attempt waits.
  std::size_t keys_refused_ = 0;
  int failures_ = 0;  // pauses since the last connection; each one doubles the next
  struct Waiting {
    std::string frame;
    TimePoint since = kNever;  // time of the first drive() after it was queued
  };
  std::deque<Waiting> waiting_;
};

}  // namespace fluxpg::net

// One session of the pool, whose reads this node's standby answers if it can.
#pragma once

#include "database/router/core/primary_session.hpp"
#include "database/router/core/standby.hpp"
#include "database/router/core/statement.hpp"

namespace fluxpg::router {

// What all sessions share. A client may move from one to another.
struct Node {
  Lease lease;
  Refusals refusals;
  std::uint64_t local_reads = 0;
  std::uint64_t primary_reads = 0;
};

// It does no I/O. The caller gives it the bytes that arrive, and sends what it leaves in `to_pool`
// and in the two links.
class Session {
 public:
  // At most so much is given at once.
  static constexpr std::size_t kChunk = 64 << 10;
  // What bytes() stays under, if input is only given while it is wanted.
  static constexpr std::size_t kMostBytes = 16 << 20;

  explicit Session(Node& node) : node_(node) {}

  void from_pool(const Now& now, Bytes bytes);
  void from_primary(const Now& now, Bytes bytes);
  void from_standby(const Now& now, Bytes bytes) { finish_read(now, standby_.take(bytes)); }
  void primary_ended();
  void standby_ended(const Now& now) { finish_read(now, standby_.link_ended(now.boot)); }
  void tick(const Now& now);
  // False if this request to cancel is not for a read that runs here.
  bool cancel(const Now& now, Bytes key);

  bool wants_pool() const;
  bool wants_primary() const;
  bool is_over() const;
  // The key, if this connection only asks to cancel. It then waits for pass_cancel().
  Bytes asks_to_cancel() const;
  void pass_cancel();
  std::size_t bytes() const;

  std::string to_pool;
  Link primary;
  Link& standby() { return standby_.link; }

 private:
  enum class Phase : std::uint8_t {
    kAwaitsStartup,
    kOpen,
    kEnded,  // what the primary has said is still passed on
  };
  // What the primary has last said about this session's client.
  enum class Routing : std::uint8_t {
    kUnreported,  // nothing, so it gives no leases, and takes no handover of the router
    kPrimaryOnly,
    kMayReadLocally,
  };

  // Each returns how many bytes it has used.
  std::size_t take_startup(Bytes input);
  std::size_t take_from_pool(const Now& now, Bytes input);
  std::size_t take_from_primary(Bytes input);

  void advance(const Now& now);
  bool holds_back(const Now& now, Bytes input);
  bool can_read(const Now& now, const Unit& unit);
  bool must_await_reads(const Message& message) const;
  void send_ahead_of(const Message& message);
  void note_sent(const Message& message);
  bool take_report(const Message& message);
  void finish_read(const Now& now, std::optional<Standby::Outcome> outcome);
  void end_unit();

  Node& node_;
  Phase phase_ = Phase::kAwaitsStartup;
  std::string database_;
  std::string ticket_;
  std::string cancel_key_;
  ClientState state_;
  PrimarySession at_primary_;
  Standby standby_;

  // What has arrived, and how much is left of a message that passes in pieces.
  std::string pool_input_;
  std::string primary_input_;
  std::size_t rest_from_pool_ = 0;
  std::size_t rest_from_primary_ = 0;

  Routing routing_ = Routing::kUnreported;
  std::uint64_t digest_ = 0;  // of the settings of the primary's session
  // Lease::reloads() when that session last left its idle state, and the value that the digest is
  // sure to cover.
  std::uint64_t reloads_when_sent_ = 0;
  std::uint64_t reloads_of_digest_ = 0;
  // The Lease::shown_here() that the primary's session has waited for; nullopt: a read of this
  // session has run here since.
  std::optional<std::uint64_t> awaited_ = 0;

  // The unit at the front of the pool's input.
  Unit unit_;
  Permit permit_;
  bool was_tried_ = false;         // on the standby, without success
  TimePoint held_until_ = kNever;  // while it is incomplete
};

}  // namespace fluxpg::router

// One session of the pool, whose units this node's standby answers if it can.
#pragma once

#include "database/router/core/dispatcher.hpp"

namespace fluxpg::router {

// It does no I/O. The caller gives it the bytes that arrive, and sends what it leaves in `to_pool`
// and in the two links.
class Session {
 public:
  // At most so much is given at once.
  static constexpr std::size_t kChunk = 64 << 10;
  // What bytes() stays under, if input is only given while it is wanted.
  static constexpr std::size_t kMostBytes = 16 << 20;

  explicit Session(Node& node, Purpose purpose = Purpose::kClients) : dispatcher_(node, purpose) {}

  void from_pool(const Now& now, Bytes bytes);
  void from_primary(const Now& now, Bytes bytes);
  void from_standby(const Now& now, Bytes bytes);
  void primary_ended();
  void standby_ended(const Now& now);
  void tick(const Now& now);
  bool needs_ticks() const { return dispatcher_.needs_ticks(); }
  // False if this request to cancel must go on to the primary, or is for another session.
  bool cancel(const Now& now, Bytes key);

  bool wants_pool() const;
  bool wants_primary() const;
  bool is_over() const;
  // The key, if this connection only asks to cancel. It then waits for pass_cancel().
  Bytes asks_to_cancel() const;
  void pass_cancel();
  std::size_t bytes() const;
  // When the transaction began that the primary does not know of, or kNever.
  TimePoint transaction_began() const { return dispatcher_.transaction_began(); }

  std::string to_pool;
  Link& primary() { return dispatcher_.primary.link; }
  Link& standby() { return dispatcher_.standby.link; }

 private:
  enum class Phase : std::uint8_t {
    kAwaitsStartup,
    kOpen,
    kEnded,  // what the primary has said is still passed on
  };

  // Each returns how many bytes it has used.
  std::size_t take_startup(Bytes input);
  std::size_t take_from_pool(const Now& now, Bytes input);
  std::size_t take_from_primary(const Now& now, Bytes input);

  void advance(const Now& now);
  void finish_unit(const Now& now, std::optional<Outcome> outcome);

  Phase phase_ = Phase::kAwaitsStartup;
  Dispatcher dispatcher_;

  // What has arrived, and how much is left of a message that passes in pieces.
  std::string pool_input_;
  std::string primary_input_;
  std::size_t rest_from_pool_ = 0;
  std::size_t rest_from_primary_ = 0;
};

}  // namespace fluxpg::router

// One session of the pool. It passes the messages between the pool and the primary, and answers reads from the standby.
#pragma once

#include "database/router/core/standby.hpp"
#include "database/router/core/statement.hpp"

namespace fluxpg::router {

// What all sessions share. A client may move from one to another.
struct Node {
  Lease lease;
  Refusals refusals;
  std::uint64_t local_reads = 0, primary_reads = 0;
};

class Session {
 public:
  static constexpr std::size_t kChunk = 64 << 10;  // at most so much is given at once
  // What bytes() stays under, if input is only given while it is wanted.
  static constexpr std::size_t kMostBytes = 16 << 20;

  explicit Session(Node& node) : node_(node) {}

  void from_pool(const Now& now, Bytes bytes);
  void from_primary(const Now& now, Bytes bytes);
  void from_standby(const Now& now, Bytes bytes) { finish(now, standby_.take(bytes)); }
  void primary_ended() { primary.close(), has_ended_ = true; }
  void standby_ended(const Now& now) { finish(now, standby_.link_ended(now.boot)); }
  void tick(const Now& now);
  // False if this request to cancel is not for a read that runs here.
  bool cancel(const Now& now, Bytes key);

  bool wants_pool() const;
  bool wants_primary() const;
  bool is_over() const { return has_ended_ && !standby_.is_reading() && to_pool.empty(); }
  // The key, if this connection only asks to cancel. It then waits for pass_cancel().
  Bytes asks_to_cancel() const;
  void pass_cancel();
  std::size_t bytes() const;

  std::string to_pool;
  Link primary;
  Link& standby() { return standby_.link; }

 private:
  // Each returns how many bytes it has used.
  std::size_t take_startup(Bytes input);
  std::size_t take_from_pool(const Now& now, Bytes input);
  std::size_t take_from_primary(Bytes input);

  void advance(const Now& now);
  bool is_idle() const { return owed_ == 0 && !is_in_unit_ && status_ == 'I'; }
  bool holds_back(const Now& now, Bytes input);
  void send_to_primary(const Message& message);
  bool take_report(const Message& message);
  void finish(const Now& now, std::optional<Standby::Outcome> outcome);
  void end_unit();

  Node& node_;
  Standby standby_;
  ClientState state_;
  std::string pool_input_, primary_input_;
  std::size_t rest_from_pool_ = 0, rest_from_primary_ = 0;  // of a message that passes in pieces
  bool has_started_ = false, has_ended_ = false;
  std::string database_, ticket_, cancel_key_;

  // The primary's session.
  std::int64_t owed_ = 1;    // ReadyForQuery messages. It may be too high, which only keeps reads there
  bool is_in_unit_ = false;  // it has got messages that wait for a Sync
  bool has_failed_ = false;  // it has sent an error, and skips all up to the Sync
  char status_ = 0;
  bool has_unnamed_ = true;           // the client's, or none like the client
  bool has_unknown_unnamed_ = false;  // one that is too large to be kept here, or that an error may have left
  bool may_skip_unnamed_ = false;     // an error earlier in its unit would keep the latest change of it from running
  bool is_routed_ = false, may_read_ = false;
  std::uint64_t digest_ = 0;
  std::optional<std::uint64_t> told_ = 0;  // Lease::shown_here(); nullopt: a read has run here since

  // The unit at the front of the pool's input.
  Unit unit_;
  Permit permit_;
  bool was_tried_ = false;
  TimePoint held_until_ = kNever;
};

}  // namespace fluxpg::router

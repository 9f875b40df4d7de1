// One session on this node's standby, which runs one unit at a time.
#pragma once

#include "database/router/core/lease.hpp"
#include "database/router/core/unit.hpp"

namespace fluxpg::router {

// What has become of a unit.
struct Outcome {
  enum class Kind : std::uint8_t {
    kAnswered,
    kRefused,    // it would be so again
    kTooCostly,  // too slow, or too large
    kError,      // the primary may raise it, too
    kLate,       // the standby has not replayed enough
    kFailed,     // its session has ended
  };
  Kind kind = Kind::kFailed;
  std::string reason = {};  // unless it was answered

  std::string answer = {};  // for the pool, with the reports of entries
  std::uint64_t shown = 0;  // a position that covers it
  std::string types = {};   // of its last ParameterDescription
  // The entries that the session has changed, whatever the kind.
  std::map<std::string, std::optional<std::string>, std::less<>> changes = {};
  std::size_t changed_bytes = 0;
  bool has_discarded_plans = false;
  // Whatever the kind: the session now has something that the next client must not meet.
  bool needs_handover = false;

  // Of the transaction that it has left open.
  std::string transaction = {};
  Duration times_out_after{};  // 0: never
  bool has_locks = false;
};

class Standby {
 public:
  static constexpr std::size_t kLargestAnswer = 4 << 20;
  // A read has locks for which the replay may wait. With the time until the router and the standby
  // have noticed, that stays under a second.
  static constexpr Duration kAnswersWithin = milliseconds(900);

  explicit Standby(ClientState& state) : state_(state) {}

  Link link;
  // Logs in unless it has. False if a session has just failed. No ticket: it looks up secrets.
  bool open(TimePoint now, Bytes database, Bytes ticket);
  void run(TimePoint now, const Unit& unit, Bytes messages, const Permit& permit,
           std::uint64_t digest);
  bool is_running() const { return deadline_ != kNever; }
  void close();
  // Closes a session that may have kept something of the last client.
  void before_next_client(bool is_new);

  // Each gives the outcome of the unit, once that has ended.
  std::optional<Outcome> take(Bytes bytes);
  std::optional<Outcome> link_ended(TimePoint now);
  std::optional<Outcome> tick(TimePoint now);

  std::size_t bytes() const;

 private:
  // What the session has last reported of itself.
  enum class Status : std::uint8_t {
    kLoggingIn,
    kClean,
    kAged,    // it serves no new client
    kSpent,   // it serves no other client
    kWorn,    // it serves no other unit
    kEnding,  // a new one will work
  };
  // Returns true at the end of the unit.
  bool take_message(const Message& message);
  void take_report(const Message& message);
  void take_verdict(Bytes why, Reader parts);
  Outcome end_unit();
  std::optional<Outcome> give_up(Outcome::Kind kind, Bytes why);

  ClientState& state_;
  Status status_ = Status::kLoggingIn;
  TimePoint next_login_{};
  std::string input_;

  // Of the present unit.
  TimePoint deadline_ = kNever;
  bool has_own_sync_ = false;  // whose answer is not for the client
  Outcome outcome_;
};

}  // namespace fluxpg::router

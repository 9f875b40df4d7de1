// One session on this node's standby, which runs one unit at a time.
#pragma once

#include "database/router/core/lease.hpp"
#include "database/router/core/unit.hpp"

namespace fluxpg::router {

class Standby {
 public:
  static constexpr std::size_t kLargestAnswer = 4 << 20;
  static constexpr Duration kAnswersWithin = seconds(1);

  struct Outcome {
    enum class Kind : std::uint8_t {
      kAnswered,
      kRefused,  // it would be so again
      kLate,     // the standby has not replayed enough
      kFailed,   // only this time
    };
    Kind kind = Kind::kFailed;
    std::uint64_t shown = 0;  // a position that covers the answer
  };

  Link link;
  // Begins a login if none is under way, and none has just failed.
  bool is_ready(TimePoint now, const std::string& database, const std::string& ticket);
  void read(TimePoint now, const Unit& unit, Bytes messages, const ClientState& state,
            const Permit& permit, std::uint64_t digest);
  bool is_reading() const { return phase_ == Phase::kReading; }
  void close();

  // Each gives the outcome of the read, once that has ended.
  std::optional<Outcome> take(Bytes bytes);
  std::optional<Outcome> link_ended(TimePoint now);
  std::optional<Outcome> tick(TimePoint now);
  void move_answer_to(std::string& client);

  std::size_t bytes() const { return link.out.size() + input_.size() + answer_.size(); }

 private:
  enum class Phase : std::uint8_t {
    kClosed,
    kLoggingIn,
    kIdle,
    kReading
  };
  void write_entries(Writer& handover, const Unit& unit, const ClientState& state);
  void give_entry(Writer& handover, Bytes key, const ClientState& state);
  std::optional<Outcome> take_message(const Message& message);
  void take_report(Reader report);
  Outcome end_read();
  Outcome::Kind kind_of_outcome() const;
  std::optional<Outcome> give_up(Outcome::Kind kind);

  Phase phase_ = Phase::kClosed;
  TimePoint deadline_{};  // of the login or the read
  TimePoint next_login_{};
  std::string input_;
  // The versions of the entries that the session has.
  std::map<std::string, std::uint64_t, std::less<>> has_;

  // Of the present read.
  std::map<std::string, std::uint64_t> gets_;  // the entries in its handover; 0: it is removed
  std::string answer_;
  char verdict_ = 0;  // a ReadVerdict, once it is reported
  std::uint64_t shown_ = 0;
  std::optional<Outcome::Kind> error_;
};

}  // namespace fluxpg::router

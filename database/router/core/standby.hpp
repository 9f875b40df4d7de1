// One session on this node's standby. It runs one unit at a time, and holds the answer back until that is complete.
#pragma once

#include "database/router/core/lease.hpp"
#include "database/router/core/unit.hpp"

namespace fluxpg::router {

class Standby {
 public:
  static constexpr std::size_t kLargestAnswer = 4 << 20;
  static constexpr Duration kAnswersWithin = seconds(1);

  struct Outcome {
    // kRefused: it would be so again. kLate: the standby has not replayed enough.
    enum class Kind : std::uint8_t { kAnswered, kRefused, kLate, kFailed } kind = Kind::kFailed;
    std::uint64_t shown = 0;
  };

  Link link;
  // Begins a login if none is under way, and none has just failed.
  bool is_ready(TimePoint now, const std::string& database, const std::string& ticket);
  void read(TimePoint now, const Unit& unit, Bytes messages, const ClientState& state, const Permit& permit, std::uint64_t digest);
  bool is_reading() const { return phase_ == Phase::kReading; }
  void close();

  // Each gives the outcome of the read, once that has ended.
  std::optional<Outcome> take(Bytes bytes);
  std::optional<Outcome> link_ended(TimePoint now);
  std::optional<Outcome> tick(TimePoint now);
  void move_answer_to(std::string& client);

  std::size_t bytes() const { return link.out.size() + input_.size() + answer_.size(); }

 private:
  enum class Phase : std::uint8_t { kClosed, kLoggingIn, kIdle, kReading };
  void write_entries(Writer& handover, const Unit& unit, const ClientState& state);
  std::optional<Outcome> take_message(const Message& message);
  std::optional<Outcome> give_up(Outcome::Kind kind);

  Phase phase_ = Phase::kClosed;
  TimePoint deadline_{}, next_login_{};
  std::string input_, answer_;
  std::map<std::string, std::uint64_t, std::less<>> has_;  // the versions of the entries there
  std::map<std::string, std::uint64_t> gets_;              // with this read; 0: it is removed
  char verdict_ = 0;
  std::uint64_t shown_ = 0;
  std::optional<Outcome::Kind> error_;
};

}  // namespace fluxpg::router

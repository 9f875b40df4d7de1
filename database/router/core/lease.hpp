// This node's lease, and how far each server must have come before it may answer.
#pragma once

#include <fluxpg/contract.h>

#include <deque>

#include "base/time.hpp"
#include "database/router/core/primary_clock.hpp"
#include "database/router/core/wire.hpp"

namespace fluxpg::router {

// What the standby checks before one read.
struct Permit {
  std::uint64_t receiver = 0;  // the number of its WAL receiver
  std::uint64_t position = 0;  // that it must have replayed
  Duration patience{};         // how long it may wait for that
  std::uint64_t defaults = 0;  // the digest of the primary's; 0: it is not known
  PrimaryClock clock = {};
};

class Lease {
 public:
  // A little shorter than for the primary, because the two clocks may run at different speeds.
  static constexpr Duration kLasts = milliseconds(FLUXPG_LEASE_MS - 50);

  // `name` is this node's; empty: it must not ask, because it is no standby, or there is no
  // primary.
  void follow(const std::string& name, const std::string& primary);
  void want(const Now& now);
  void tick(const Now& now);
  void from_primary(const Now& now, Bytes bytes);
  void link_ended(const Now& now);
  Link link;

  // For a read that has arrived by now.
  std::optional<Permit> permit(TimePoint now) const;
  bool is_beside_standby() const { return !name_.empty(); }
  bool rests(TimePoint now) const { return now < rests_until_; }
  bool is_wanted(TimePoint now) const { return !name_.empty() && now < wanted_until_; }
  bool has_lapsed(TimePoint now) const { return now > until_ + milliseconds(500); }
  // A sentence about why the last question got no lease; empty: there is nothing to say.
  Bytes why_not(TimePoint now) const {
    return is_wanted(now) && now >= until_ ? why_not_ : Bytes();
  }

  // Grows when the primary has reloaded its settings, or may have.
  std::uint64_t reloads() const { return reloads_; }

  void primary_showed(std::uint64_t position);
  void primary_told_time(TimePoint now, WallPoint time);
  void standby_showed(const Permit& permit, std::uint64_t position);
  void standby_was_late(TimePoint now) { rests_until_ = now + 4 * held_.patience; }
  // What the primary must show from now on.
  std::uint64_t shown_here() const { return shown_here_; }

 private:
  struct Question {
    Now asked;
    std::uint64_t shown_since = 0;  // the latest position that the primary has shown since
  };
  TimePoint waits_since(TimePoint now) const;
  void log_in(const Now& now);
  void ask(const Now& now);
  void take_message(const Now& now, const Message& message);
  void take_answer(const Now& now, Reader answer);
  void refuse(const Now& now, Bytes why, Duration pause);

  std::string name_;
  std::string primary_;
  TimePoint wanted_until_{};
  Bytes why_not_;

  // The connection on which it asks.
  std::string input_;
  TimePoint opened_at_{};
  bool is_logged_in_ = false;
  bool has_reloaded_ = false;  // so its session no longer knows the primary's defaults
  TimePoint next_question_{};
  std::deque<Question> questions_;  // that are under way

  Permit held_;
  TimePoint until_{};
  TimePoint rests_until_{};  // after the standby was late

  std::uint64_t last_reload_ = 0;  // as the primary names it
  std::uint64_t reloads_ = 0;

  std::uint64_t shown_here_ = 0;
  std::uint64_t shown_by_ = 0;  // the WAL receiver from whose stream that position is
};

}  // namespace fluxpg::router

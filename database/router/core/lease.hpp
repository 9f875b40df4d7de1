// Keeps this node's lease while it has readers, and knows how far each server must have come before it may answer.
#pragma once

#include <fluxpg/contract.h>

#include <deque>

#include "base/time.hpp"
#include "database/router/core/wire.hpp"

namespace fluxpg::router {

// What the standby checks before one read.
struct Permit {
  std::uint64_t receiver = 0;  // the number of its WAL receiver
  std::uint64_t position = 0;
  Duration patience{};
};

class Lease {
 public:
  static constexpr Duration kLasts = milliseconds(FLUXPG_LEASE_MS - 50);

  // `name` is this node's; empty: it must not ask, because it is no standby, or there is no primary.
  void follow(const std::string& name, const std::string& primary);
  void want(const Now& now);
  void tick(const Now& now);
  void from_primary(const Now& now, Bytes bytes);
  void link_ended(const Now& now);
  Link link;

  // For a read that has arrived by now.
  std::optional<Permit> permit(TimePoint now) const;
  bool is_wanted(TimePoint now) const { return !name_.empty() && now < wanted_until_; }
  bool has_lapsed(TimePoint now) const { return now > until_ + milliseconds(500); }
  // A sentence about why the last question got no lease; empty: there is nothing to say.
  Bytes why_not(TimePoint now) const { return is_wanted(now) && now >= until_ ? why_not_ : Bytes(); }

  void primary_showed(std::uint64_t position);
  void standby_showed(const Permit& permit, std::uint64_t position);
  void standby_was_late(TimePoint now) { rests_until_ = now + 4 * held_.patience; }
  // What the primary must show from now on.
  std::uint64_t shown_here() const { return shown_here_; }

 private:
  struct Question {
    Now asked;
    std::uint64_t shown_since = 0;
    bool has_answer = false;
  };
  void take_answer(const Now& now, Reader answer);
  void refuse(const Now& now, Bytes why, Duration pause);

  std::string name_, primary_, input_;
  TimePoint wanted_until_{}, opened_at_{}, next_question_{};
  bool is_logged_in_ = false;
  std::deque<Question> questions_;
  Bytes why_not_;

  Permit held_;
  TimePoint until_{}, rests_until_{};
  std::uint64_t shown_here_ = 0, shown_by_ = 0;
};

}  // namespace fluxpg::router

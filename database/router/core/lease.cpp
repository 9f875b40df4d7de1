// Asks the primary for a lease five times a second, as long as this node has readers.
//
// The primary counts a lease from when the question arrived, and the router from when it asked. So
// the router's ends first, and no clocks are compared. database/extension/reads/waits.c explains
// why a read under a lease is never stale.
#include "database/router/core/lease.hpp"

#include <algorithm>
#include <cassert>
#include <utility>

namespace fluxpg::router {

namespace {

constexpr Duration kWantedFor = minutes(1);
constexpr Duration kAskEvery = milliseconds(200);
constexpr Duration kAnswerWithin = seconds(3);
constexpr Duration kAfterRefusal = seconds(1);
constexpr Duration kAfterWrongClock = seconds(30);  // commits wait for each lease, used or not
constexpr Duration kClocksAgreeWithin = milliseconds(20);
constexpr Duration kLeastPatience = milliseconds(10);
constexpr Duration kMostPatience = milliseconds(50);
constexpr std::size_t kMostQuestions = 2;
constexpr std::size_t kLargestAnswer = 16 << 10;

Bytes sentence_for(char verdict) {
  switch (verdict) {
    case LEASE_OFF:
      return "LOCAL_READS is off on the primary";
    case LEASE_ALONE:
      return "commits wait for no standby";
    case LEASE_NO_STREAM:
      return "its standby does not stream from the primary";
    case LEASE_BARRED:
      return "its standby has lately held up commits";
    default:
      return "the standbys take too long to confirm commits";
  }
}

}  // namespace

void Lease::follow(const std::string& name, const std::string& primary) {
  if (name == name_ && primary == primary_)
    return;
  name_ = name;
  primary_ = primary;
  link.close();
  until_ = {};
  next_question_ = {};
  why_not_ = {};
}

void Lease::want(const Now& now) {
  wanted_until_ = now.boot + kWantedFor;
  tick(now);
}

TimePoint Lease::waits_since(TimePoint now) const {
  if (!is_logged_in_)
    return opened_at_;
  return questions_.empty() ? now : questions_.front().asked.boot;
}

void Lease::log_in(const Now& now) {
  link.open();
  Writer login(link.out, kStartupPacket);
  login.number(kProtocol, 4)
      .text("user")
      .text(POOL_ROLE)
      .text("database")
      .text("postgres")
      .text("");
  opened_at_ = now.boot;
  is_logged_in_ = false;
  has_reloaded_ = false;
  questions_.clear();
  input_.clear();
}

void Lease::ask(const Now& now) {
  assert(is_logged_in_ && !name_.empty());
  Writer(link.out, kQuery).text(LEASE_QUERY + name_);
  questions_.push_back({now});
  next_question_ = now.boot + kAskEvery;
}

void Lease::tick(const Now& now) {
  if (!is_wanted(now.boot)) {
    link.close();
    return;
  }
  if (has_reloaded_)
    log_in(now);
  if (link.is_open() && now.boot - waits_since(now.boot) > kAnswerWithin)
    link_ended(now);
  if (now.boot < next_question_)
    return;
  if (!link.is_open())
    log_in(now);
  else if (is_logged_in_ && questions_.size() < kMostQuestions)
    ask(now);
}

void Lease::refuse(const Now& now, Bytes why, Duration pause) {
  why_not_ = why;
  next_question_ = std::max(next_question_, now.boot + pause);
}

void Lease::link_ended(const Now& now) {
  link.close();
  refuse(now, "the primary does not answer", kAskEvery);
}

void Lease::take_message(const Now& now, const Message& message) {
  if (message.type == kReadyForQuery && !is_logged_in_) {
    is_logged_in_ = true;
    return;
  }
  if (questions_.empty())
    return;
  if (message.type == MESSAGE_REPORT) {
    Reader report(message.body());
    if (report.letter() == REPORT_LEASE)
      take_answer(now, report);
  } else if (message.type == kReadyForQuery) {
    questions_.pop_front();
  }
}

void Lease::from_primary(const Now& now, Bytes bytes) {
  input_ += bytes;
  std::size_t done = 0;
  while (const auto message = first_whole_message(Bytes(input_).substr(done))) {
    take_message(now, *message);
    done += message->size;
  }
  drop_front(input_, done);
  if (input_.size() > kLargestAnswer) {
    input_.clear();
    link_ended(now);
  }
  tick(now);
}

void Lease::take_answer(const Now& now, Reader answer) {
  assert(!questions_.empty());
  const Question& question = questions_.front();
  answer.text();
  const char verdict = answer.letter();
  const std::uint64_t receiver = answer.number(8);
  const std::uint64_t position = answer.number(8);
  const WallPoint answered = PrimaryClock::time_of_day(answer.number(8));
  const std::uint64_t reload = answer.number(8);
  const auto before = std::exchange(last_reload_, reload);
  if (before != reload)
    ++reloads_;
  held_.defaults = answer.number(8);
  has_reloaded_ = held_.defaults == 0;
  if (verdict != LEASE_GRANTED) {
    refuse(now, sentence_for(verdict), verdict == LEASE_SLOW ? Duration{} : kAfterRefusal);
    return;
  }

  // The standby's sessions take the primary's time, and its other processes keep their own.
  const bool is_behind = answered < question.asked.wall - kClocksAgreeWithin;
  const bool is_ahead = answered > now.wall + kClocksAgreeWithin;
  if (is_behind || is_ahead) {
    refuse(now, "its clock differs from the primary's by more than 20 ms", kAfterWrongClock);
    return;
  }

  held_.clock.hear(now.boot, answered, question.asked.boot);
  held_.receiver = receiver;
  // What was shown before the question is covered by the answer, or was lost with its primary.
  held_.position = std::max(position, question.shown_since);
  // A longer wait would save little against the way to the primary.
  const Duration round_trip = now.boot - question.asked.boot;
  held_.patience = std::clamp(round_trip / 4, kLeastPatience, kMostPatience);
  until_ = question.asked.boot + kLasts;
  why_not_ = {};
}

std::optional<Permit> Lease::permit(TimePoint now) const {
  const bool is_valid = now < until_;
  return is_valid && !rests(now) ? std::optional(held_) : std::nullopt;
}

void Lease::primary_showed(std::uint64_t position) {
  held_.position = std::max(held_.position, position);
  for (Question& question : questions_)
    question.shown_since = std::max(question.shown_since, position);
}

void Lease::primary_told_time(TimePoint now, WallPoint time) {
  held_.clock.hear(now, time);
}

// Positions of another stream may be from a timeline that has ended.
void Lease::standby_showed(const Permit& permit, std::uint64_t position) {
  const bool is_same_stream = std::exchange(shown_by_, permit.receiver) == permit.receiver;
  shown_here_ = is_same_stream ? std::max(shown_here_, position) : position;
}

}  // namespace fluxpg::router

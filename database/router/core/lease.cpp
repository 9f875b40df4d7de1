#include "database/router/core/lease.hpp"

#include <algorithm>
#include <utility>

#include "base/guard.hpp"

namespace fluxpg::router {

namespace {

constexpr Duration kWantedFor = minutes(1);
constexpr Duration kAskEvery = milliseconds(200);
constexpr Duration kAnswerWithin = seconds(3);
constexpr Duration kAfterRefusal = seconds(1);
constexpr Duration kAfterWrongClock = seconds(30);  // commits wait for each lease, used or not
constexpr Duration kClocksAgreeWithin = milliseconds(20);
constexpr Duration kLeastPatience = milliseconds(10), kMostPatience = milliseconds(50);
constexpr std::size_t kMostQuestions = 2;
constexpr std::size_t kLargestAnswer = 16 << 10;

// See Verdict in database/extension/reads/grants.c.
Bytes sentence_for(char verdict) {
  switch (verdict) {
    case 'o':
      return "LOCAL_READS is off on the primary";
    case 'a':
      return "commits wait for no standby";
    case 'v':
      return "a standby runs an older version of fluxpg";
    case 's':
      return "its standby does not stream from the primary";
    case 'b':
      return "its standby has lately held up commits";
    default:
      return "the standbys take too long to confirm commits";
  }
}

}  // namespace

void Lease::follow(const std::string& name, const std::string& primary) {
  if (name == name_ && primary == primary_) return;
  name_ = name, primary_ = primary;
  link.close();
  until_ = next_question_ = {};
  why_not_ = {};
}

void Lease::want(const Now& now) {
  wanted_until_ = now.boot + kWantedFor;
  tick(now);
}

void Lease::tick(const Now& now) {
  if (!is_wanted(now.boot)) return link.close();
  const TimePoint waits_since = !is_logged_in_ ? opened_at_ : questions_.empty() ? now.boot : questions_.front().asked.boot;
  if (link.number != 0 && now.boot - waits_since > kAnswerWithin) link_ended(now);
  if (now.boot < next_question_) return;
  if (link.number == 0) {
    link.open();
    Writer(link.out, 0).number(kProtocol, 4).text("user").text("fluxpg_pool").text("database").text("postgres").text("");
    opened_at_ = now.boot, is_logged_in_ = false;
    questions_.clear(), input_.clear();
  } else if (is_logged_in_ && questions_.size() < kMostQuestions && (holds(Guard::kReadNeedsLease) || until_ == TimePoint{})) {
    Writer(link.out, 'Q').text(FLUXPG_LEASE_QUERY + name_);
    questions_.push_back({now});
    next_question_ = now.boot + kAskEvery;
  }
}

void Lease::refuse(const Now& now, Bytes why, Duration pause) {
  why_not_ = why;
  next_question_ = std::max(next_question_, now.boot + pause);
}

void Lease::link_ended(const Now& now) {
  link.close();
  refuse(now, "the primary does not answer", kAskEvery);
}

void Lease::from_primary(const Now& now, Bytes bytes) {
  input_ += bytes;
  std::size_t done = 0;
  for (std::optional<Message> message; (message = first_message(Bytes(input_).substr(done))) && message->is_whole();
       done += message->size) {
    if (message->type == 'k' && message->body().starts_with('l') && !questions_.empty()) take_answer(now, Reader(message->body()));
    if (message->type != 'Z' || !std::exchange(is_logged_in_, true) || questions_.empty()) continue;
    if (!questions_.front().has_answer) refuse(now, "the primary runs an older version of fluxpg", kAfterRefusal);
    questions_.pop_front();
  }
  drop_front(input_, done);
  if (input_.size() > kLargestAnswer) input_.clear(), link_ended(now);
  tick(now);
}

void Lease::take_answer(const Now& now, Reader answer) {
  Question& question = questions_.front();
  question.has_answer = true;
  answer.text();
  const char verdict = answer.letter();
  const std::uint64_t receiver = answer.number(8), position = answer.number(8);
  const WallPoint answered(std::chrono::microseconds(answer.number(8) % (std::uint64_t{1} << 53)));
  if (verdict != 'y') return refuse(now, sentence_for(verdict), verdict == 'l' ? Duration{} : kAfterRefusal);
  const bool clocks_agree = answered >= question.asked.wall - kClocksAgreeWithin && answered <= now.wall + kClocksAgreeWithin;
  if (!clocks_agree && holds(Guard::kClocksMustAgree))
    return refuse(now, "its clock differs from the primary's by more than 20 ms", kAfterWrongClock);
  // What was shown before the question is covered by the answer, or was lost with its primary.
  const Duration took = now.boot - question.asked.boot;
  held_ = {receiver, std::max(holds(Guard::kReadAwaitsGrant) ? position : 0, question.shown_since),
           std::clamp(took / 4, kLeastPatience, kMostPatience)};
  until_ = (holds(Guard::kLeaseCountsFromAsking) ? question.asked.boot : now.boot) + kLasts;
  why_not_ = {};
}

std::optional<Permit> Lease::permit(TimePoint now) const {
  const bool is_valid = holds(Guard::kReadNeedsLease) ? now < until_ : until_ != TimePoint{};
  return is_valid && now >= rests_until_ ? std::optional(held_) : std::nullopt;
}

void Lease::primary_showed(std::uint64_t position) {
  if (!holds(Guard::kReadAwaitsAnswers)) return;
  held_.position = std::max(held_.position, position);
  for (Question& question : questions_) question.shown_since = std::max(question.shown_since, position);
}

// Positions of another stream may be from a timeline that has ended.
void Lease::standby_showed(const Permit& permit, std::uint64_t position) {
  shown_here_ = std::exchange(shown_by_, permit.receiver) == permit.receiver ? std::max(shown_here_, position) : position;
}

}  // namespace fluxpg::router

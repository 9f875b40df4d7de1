#include "database/router/core/session.hpp"

#include <utility>

#include "base/guard.hpp"

namespace fluxpg::router {

namespace {

constexpr std::size_t kBacklog = 128 << 10;
constexpr std::size_t kLargestStartup = 10000, kCancelSize = 16;
constexpr std::uint64_t kCancelRequest = 80877102;
constexpr Duration kSyncComesWithin = milliseconds(50);

std::size_t pass(Bytes input, std::size_t& rest, std::string& to) {
  const Bytes piece = input.substr(0, rest);
  to += piece;
  rest -= piece.size();
  return piece.size();
}

}  // namespace

void Session::from_pool(const Now& now, Bytes bytes) {
  pool_input_ += bytes;
  advance(now);
}

void Session::from_primary(const Now& now, Bytes bytes) {
  primary_input_ += bytes;
  advance(now);
}

// While a read runs here, what the primary says by itself waits for its end.
void Session::advance(const Now& now) {
  if (standby_.is_reading()) return;
  std::size_t done = 0;
  while (const std::size_t used = take_from_primary(Bytes(primary_input_).substr(done))) done += used;
  drop_front(primary_input_, std::exchange(done, 0));
  while (const std::size_t used = has_ended_ ? 0 : take_from_pool(now, Bytes(pool_input_).substr(done))) done += used;
  drop_front(pool_input_, done);
}

bool Session::wants_pool() const { return pool_input_.size() < kLargestHeld && primary.out.size() < kBacklog; }

bool Session::wants_primary() const { return primary_input_.size() < kLargestHeld && to_pool.size() < kBacklog; }

std::size_t Session::bytes() const {
  return pool_input_.size() + primary_input_.size() + to_pool.size() + primary.out.size() + standby_.bytes() + state_.bytes() +
         ticket_.size() + unit_.unnamed.value_or("").size();
}

Bytes Session::asks_to_cancel() const {
  Reader parts(pool_input_);
  const bool asks =
      !has_started_ && pool_input_.size() >= kCancelSize && parts.number(4) == kCancelSize && parts.number(4) == kCancelRequest;
  return asks ? parts.bytes(8) : Bytes();
}

void Session::pass_cancel() {
  has_started_ = true;
  primary.open();
  primary.out = std::exchange(pool_input_, {});
}

std::size_t Session::take_startup(Bytes input) {
  const std::size_t size = Reader(input).number(4);
  if (input.size() >= 4 && (size < 8 || size > kLargestStartup)) has_ended_ = true;
  if (input.size() < 4 || has_ended_ || input.size() < size || !asks_to_cancel().empty()) return 0;
  has_started_ = true;
  primary.open();
  Reader parts(input.substr(4, size - 4));
  Writer startup(primary.out, 0);
  startup.bytes(parts.bytes(4));
  while (parts.rest().size() > 1) {
    const Bytes name = parts.text(), value = parts.text();
    if (name == "database") database_ = value;
    startup.text(name).text(name == "fluxpg.keep" ? "routed" : value);
  }
  startup.bytes(parts.rest());
  return size;
}

std::size_t Session::take_from_pool(const Now& now, Bytes input) {
  if (!has_started_) return take_startup(input);
  if (rest_from_pool_ > 0) return pass(input, rest_from_pool_, primary.out);
  const auto message = first_message(input);
  if (!message || !message->can_be_read() || holds_back(now, input)) return 0;
  was_tried_ = false;
  held_until_ = kNever;
  send_to_primary(*message);
  rest_from_pool_ = message->size;
  return pass(input, rest_from_pool_, primary.out);
}

// True if the unit runs here now, or may do so once it is complete.
bool Session::holds_back(const Now& now, Bytes input) {
  if (was_tried_ || (!is_idle() && holds(Guard::kNothingOvertakes)) || rest_from_primary_ > 0) return false;
  Unit unit = first_unit(input, state_, shape_of(database_, 1));
  if (unit.kind == Unit::Kind::kRead) node_.lease.want(now);
  const auto permit = node_.lease.permit(now.boot);
  if (unit.kind == Unit::Kind::kOther || !permit || !may_read_ || has_unknown_unnamed_ || to_pool.size() >= kBacklog) return false;
  if (unit.kind == Unit::Kind::kIncomplete) return now.boot < (held_until_ = std::min(held_until_, now.boot + kSyncComesWithin));
  if (state_.find("login") == nullptr || state_.find("settings") == nullptr || node_.refusals.has(now.boot, unit.shape)) return false;
  if (!standby_.is_ready(now.boot, database_, ticket_)) return false;
  standby_.read(now.boot, unit, input.substr(0, unit.size), state_, *permit, digest_);
  unit_ = std::move(unit);
  permit_ = *permit;
  return true;
}

// Writes what must go before the message, and notes what it does.
void Session::send_to_primary(const Message& message) {
  const Use use = use_by(message);
  const bool is_behind = !told_ || (*told_ != node_.lease.shown_here() && holds(Guard::kPrimaryAwaitsReads));
  // What the session would then report belongs to the client that leaves it.
  const bool changes_client = message.type == 'Q' && message.body().starts_with(FLUXPG_HANDOVER_QUERY);
  if (is_routed_ && is_behind && !changes_client && is_idle() && (!has_unknown_unnamed_ || use.replaces_unnamed())) {
    told_ = node_.lease.shown_here();
    begin_handover(primary.out, 'w').number(*told_, 8);
    has_unnamed_ = state_.unnamed.empty();
  }
  if (use.needs_unnamed() && !std::exchange(has_unnamed_, true) && !state_.unnamed.empty()) parse_again(primary.out, state_.unnamed);
  if (use.replaces_unnamed()) {
    has_unnamed_ = true;
    has_unknown_unnamed_ = message.type == 'P' && !message.is_whole();
    may_skip_unnamed_ = is_in_unit_;
    drop_front(state_.unnamed, state_.unnamed.size());
    if (message.type == 'P' && message.is_whole()) state_.unnamed = message.bytes;
  }
  if (message.type == 'Q' || message.type == 'B')
    node_.primary_reads += looks_like_read(message.type == 'Q' ? message.body() : state_.text_of(use.statement)) ? 1U : 0U;
  if (message.type == 'Q' || message.type == 'S' || message.type == 'F') {
    ++owed_, is_in_unit_ = false;
  } else if (message.type == 'h') {
    // The pool hands only a quiet session over. Its reports must reach the pool before the next answer, or it would take them for
    // another client's.
    owed_ = 1 - state_.take_handover(message);
    may_read_ = may_read_ && !holds(Guard::kPrimaryKeepsClient);
  } else if (Bytes("PBDEC").find(message.type) != Bytes::npos) {
    is_in_unit_ = true;
  }
}

std::size_t Session::take_from_primary(Bytes input) {
  if (rest_from_primary_ > 0) return pass(input, rest_from_primary_, to_pool);
  const auto message = first_message(input);
  if (!message || (!message->can_be_read() && Bytes("kKZ").find(message->type) != Bytes::npos)) return 0;
  if (message->type == 'k' && take_report(*message)) return message->size;
  if (message->type == 'K') cancel_key_ = message->body().substr(0, 8);
  if (message->type == 'E') has_failed_ = true;
  if (message->type == 'Z' && std::exchange(has_failed_, false) && may_skip_unnamed_) has_unknown_unnamed_ = true;
  if (message->type == 'Z') --owed_, status_ = Reader(message->body()).letter();
  if (is_idle()) may_skip_unnamed_ = false;
  rest_from_primary_ = message->size;
  return pass(input, rest_from_primary_, to_pool);
}

// True if it is for the router alone.
bool Session::take_report(const Message& message) {
  constexpr std::size_t kLongestTicket = 256;
  Reader parts(message.body());
  const char kind = parts.letter();
  const Bytes key = parts.text();
  if (kind == 'p' || kind == 'd') state_.put(key, kind == 'p' && message.is_whole() ? std::optional(parts.rest()) : std::nullopt);
  if (!message.is_whole()) return false;
  if (kind == 't') ticket_ = key.substr(0, kLongestTicket);
  if (kind == 'r') {
    is_routed_ = true;
    may_read_ = parts.letter() == 'y' || !holds(Guard::kPrimaryKeepsClient);
    node_.lease.primary_showed(parts.number(8));
    digest_ = parts.number(8);
  }
  return kind == 't' || kind == 'r';
}

// The primary may still have an older unnamed statement, which the next handover drops.
void Session::end_unit() {
  if (unit_.unnamed) state_.unnamed = std::move(*unit_.unnamed);
  drop_front(pool_input_, unit_.size);
  told_.reset();
  held_until_ = kNever;
}

void Session::finish(const Now& now, std::optional<Standby::Outcome> outcome) {
  using Kind = Standby::Outcome::Kind;
  if (!outcome) return;
  if (outcome->kind == Kind::kAnswered) {
    standby_.move_answer_to(to_pool);
    node_.lease.standby_showed(permit_, outcome->shown);
    node_.local_reads += unit_.reads;
    end_unit();
  }
  if (outcome->kind == Kind::kRefused) node_.refusals.add(now.boot, unit_.shape);
  if (outcome->kind == Kind::kLate) node_.lease.standby_was_late(now.boot);
  was_tried_ = outcome->kind != Kind::kAnswered;
  unit_ = {};
  advance(now);
}

// The unit has had no effect, so it fails at its first message.
bool Session::cancel(const Now& now, Bytes key) {
  if (!standby_.is_reading() || key != cancel_key_) return false;
  standby_.close();
  Writer(to_pool, 'E').text("SERROR").text("VERROR").text("C57014").text("Mcanceling statement due to user request").text("");
  Writer(to_pool, 'Z').letter('I');
  if (unit_.unnamed) unit_.unnamed->clear();
  end_unit();
  advance(now);
  return true;
}

// A standby that is promoted needs its sessions for others.
void Session::tick(const Now& now) {
  finish(now, standby_.tick(now.boot));
  if (!standby_.is_reading() && node_.lease.has_lapsed(now.boot) && holds(Guard::kReadNeedsLease)) standby_.close();
  if (now.boot >= held_until_) advance(now);
}

}  // namespace fluxpg::router

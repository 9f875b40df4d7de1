// Passes the messages between the pool and the primary, except for the reads that can run here.
//
// While the primary's session is idle, the router looks at the pool's next unit: one query, or all
// messages up to a Sync. If that looks like a read, the standby gets a copy, and the unit stays in
// the input. The standby's answer then either replaces it, or is dropped, and the unit goes on to
// the primary as if nothing had happened.
//
// So the primary's session misses what a local read does, and needs two things before its next
// message: to wait for the commits that the standby has shown, and the client's unnamed statement.
#include "database/router/core/session.hpp"

#include <cassert>
#include <utility>

#include "base/guard.hpp"

namespace fluxpg::router {

namespace {

// A side is not read while so much waits for the other one.
constexpr std::size_t kBacklog = 128 << 10;
constexpr std::size_t kSmallestStartup = 8;
constexpr std::size_t kLargestStartup = 10000;
constexpr std::size_t kKeySize = 8;
constexpr std::size_t kCancelSize = 16;
constexpr std::size_t kLongestTicket = 256;
constexpr Duration kSyncComesWithin = milliseconds(50);

using Unnamed = PrimarySession::Unnamed;

// Passes on what has arrived of a message of which `rest` is left. Returns how much that is.
std::size_t pass(Bytes input, std::size_t& rest, std::string& to) {
  const Bytes piece = input.substr(0, rest);
  to += piece;
  rest -= piece.size();
  return piece.size();
}

// Other answers are passed on as soon as their header has arrived.
bool needs_body(char type) {
  return type == MESSAGE_REPORT || type == kBackendKeyData || type == kReadyForQuery;
}

}  // namespace

// ---- Input ----

void Session::from_pool(const Now& now, Bytes bytes) {
  pool_input_ += bytes;
  advance(now);
}

void Session::from_primary(const Now& now, Bytes bytes) {
  primary_input_ += bytes;
  advance(now);
}

void Session::primary_ended() {
  primary.close();
  phase_ = Phase::kEnded;
}

// While a read runs here, what the primary says by itself waits for its end.
void Session::advance(const Now& now) {
  if (standby_.is_reading())
    return;
  std::size_t done = 0;
  while (const std::size_t used = take_from_primary(Bytes(primary_input_).substr(done)))
    done += used;
  drop_front(primary_input_, done);

  done = 0;
  while (const std::size_t used = take_from_pool(now, Bytes(pool_input_).substr(done)))
    done += used;
  drop_front(pool_input_, done);
}

bool Session::wants_pool() const {
  return pool_input_.size() < kLargestHeld && primary.out.size() < kBacklog;
}

bool Session::wants_primary() const {
  return primary_input_.size() < kLargestHeld && to_pool.size() < kBacklog;
}

bool Session::is_over() const {
  return phase_ == Phase::kEnded && !standby_.is_reading() && to_pool.empty();
}

std::size_t Session::bytes() const {
  const std::size_t of_pool = pool_input_.size() + to_pool.size();
  const std::size_t of_primary = primary_input_.size() + primary.out.size();
  const std::size_t of_client = state_.bytes() + ticket_.size() + unit_.unnamed.value_or("").size();
  return of_pool + of_primary + of_client + standby_.bytes();
}

// ---- The first packet ----

Bytes Session::asks_to_cancel() const {
  if (phase_ != Phase::kAwaitsStartup || pool_input_.size() < kCancelSize)
    return {};
  Reader parts(pool_input_);
  const std::uint64_t size = parts.number(4);
  const std::uint64_t code = parts.number(4);
  return size == kCancelSize && code == kCancelRequest ? parts.bytes(kKeySize) : Bytes();
}

void Session::pass_cancel() {
  assert(!asks_to_cancel().empty());
  phase_ = Phase::kOpen;
  primary.open();
  primary.out = std::exchange(pool_input_, {});
}

std::size_t Session::take_startup(Bytes input) {
  if (input.size() < 4)
    return 0;
  const std::size_t size = Reader(input).number(4);
  if (size < kSmallestStartup || size > kLargestStartup) {
    phase_ = Phase::kEnded;
    return 0;
  }
  if (input.size() < size || !asks_to_cancel().empty())
    return 0;

  phase_ = Phase::kOpen;
  primary.open();
  Reader parts(input.substr(4, size - 4));
  Writer startup(primary.out, kStartupPacket);
  startup.bytes(parts.bytes(4));
  while (parts.rest().size() > 1) {
    const Bytes name = parts.text();
    const Bytes value = parts.text();
    if (name == "database")
      database_ = value;
    startup.text(name).text(name == STARTUP_KEEP ? KEEP_ROUTED : value);
  }
  startup.bytes(parts.rest());
  return size;
}

// ---- From the pool ----

std::size_t Session::take_from_pool(const Now& now, Bytes input) {
  if (phase_ == Phase::kEnded)
    return 0;
  if (phase_ == Phase::kAwaitsStartup)
    return take_startup(input);
  if (rest_from_pool_ > 0)
    return pass(input, rest_from_pool_, primary.out);
  const auto message = first_message(input);
  if (!message || !message->can_be_read() || holds_back(now, input))
    return 0;

  was_tried_ = false;
  held_until_ = kNever;
  send_ahead_of(*message);
  note_sent(*message);
  rest_from_pool_ = message->size;
  return pass(input, rest_from_pool_, primary.out);
}

// Begins a login at the standby if only that is missing.
bool Session::can_read(const Now& now, const Unit& unit) {
  // The primary's session follows a reload only with its next statement.
  if (reloads_of_digest_ != node_.lease.reloads() && holds(Guard::kReloadIsFollowed))
    return false;
  const bool knows_client =
      state_.find(KEY_LOGIN) != nullptr && state_.find(KEY_SETTINGS) != nullptr;
  if (!knows_client || node_.refusals.has(now.boot, unit.shape))
    return false;
  return standby_.is_ready(now.boot, database_, ticket_);
}

// True if the unit runs here now, or may do so once it is complete.
bool Session::holds_back(const Now& now, Bytes input) {
  const bool would_overtake = !at_primary_.is_idle() && holds(Guard::kNothingOvertakes);
  if (was_tried_ || would_overtake || rest_from_primary_ > 0)
    return false;

  Unit unit = first_unit(input, state_, shape_of(database_, 1));
  if (unit.kind == Unit::Kind::kOther)
    return false;
  if (unit.kind == Unit::Kind::kRead)
    node_.lease.want(now);
  const auto permit = node_.lease.permit(now.boot);
  if (!permit || routing_ != Routing::kMayReadLocally)
    return false;
  if (at_primary_.unnamed() == Unnamed::kUnknown || to_pool.size() >= kBacklog)
    return false;

  // A client may wait for an answer before it sends its Sync.
  if (unit.kind == Unit::Kind::kIncomplete) {
    held_until_ = std::min(held_until_, now.boot + kSyncComesWithin);
    return now.boot < held_until_;
  }
  if (!can_read(now, unit))
    return false;
  standby_.read(now.boot, unit, input.substr(0, unit.size), state_, *permit, digest_);
  unit_ = std::move(unit);
  permit_ = *permit;
  return true;
}

bool Session::must_await_reads(const Message& message) const {
  if (routing_ == Routing::kUnreported || !at_primary_.is_idle())
    return false;
  // What the session would then report belongs to the client that leaves it.
  if (message.type == kQuery && message.body().starts_with(HANDOVER_QUERY))
    return false;
  // The handover would drop a statement that the router cannot give back.
  if (at_primary_.unnamed() == Unnamed::kUnknown && !use_by(message).replaces_unnamed())
    return false;
  if (!awaited_)
    return true;
  return *awaited_ != node_.lease.shown_here() && holds(Guard::kPrimaryAwaitsReads);
}

void Session::send_ahead_of(const Message& message) {
  if (must_await_reads(message)) {
    awaited_ = node_.lease.shown_here();
    begin_handover(primary.out, HANDOVER_AWAIT).number(*awaited_, 8);
    at_primary_.set_unnamed(state_.unnamed.empty() ? Unnamed::kOfClient : Unnamed::kMissing);
  }
  if (use_by(message).needs_unnamed() && at_primary_.unnamed() == Unnamed::kMissing) {
    if (!state_.unnamed.empty())
      parse_again(primary.out, state_.unnamed);
    at_primary_.set_unnamed(Unnamed::kOfClient);
  }
}

void Session::note_sent(const Message& message) {
  if (at_primary_.is_idle())
    reloads_when_sent_ = node_.lease.reloads();
  at_primary_.sent(message);
  const Use use = use_by(message);
  if (use.replaces_unnamed()) {
    drop_front(state_.unnamed, state_.unnamed.size());
    if (message.type == kParse && message.is_whole())
      state_.unnamed = message.bytes;
  }
  switch (message.type) {
    case kQuery:
      if (looks_like_read(message.body()))
        ++node_.primary_reads;
      break;
    case kBind:
      if (looks_like_read(state_.text_of(use.statement)))
        ++node_.primary_reads;
      break;
    case MESSAGE_HANDOVER:
      at_primary_.handed_over(state_.take_handover(message));
      // The handover's reports must reach the pool before the next answer. Otherwise the pool would
      // take them for another client's.
      if (routing_ == Routing::kMayReadLocally && holds(Guard::kPrimaryKeepsClient))
        routing_ = Routing::kPrimaryOnly;
      break;
    default:
      break;
  }
}

// ---- From the primary ----

std::size_t Session::take_from_primary(Bytes input) {
  if (rest_from_primary_ > 0)
    return pass(input, rest_from_primary_, to_pool);
  const auto message = first_message(input);
  if (!message || (needs_body(message->type) && !message->can_be_read()))
    return 0;
  if (message->type == MESSAGE_REPORT && take_report(*message))
    return message->size;

  if (message->type == kBackendKeyData)
    cancel_key_ = message->body().substr(0, kKeySize);
  at_primary_.received(*message);
  rest_from_primary_ = message->size;
  return pass(input, rest_from_primary_, to_pool);
}

// True if it is for the router alone.
bool Session::take_report(const Message& message) {
  Reader parts(message.body());
  const char kind = parts.letter();
  const Bytes text = parts.text();
  // An entry that is too large to be held is not known here.
  if (kind == REPORT_DROP || (kind == REPORT_PUT && !message.is_whole()))
    state_.put(text, std::nullopt);
  if (!message.is_whole())
    return false;

  switch (kind) {
    case REPORT_PUT:
      state_.put(text, parts.rest());
      return false;
    case REPORT_TICKET:
      ticket_ = text.substr(0, kLongestTicket);
      return true;
    case REPORT_READ: {
      const bool may_read = parts.letter() == READ_ALLOWED || !holds(Guard::kPrimaryKeepsClient);
      routing_ = may_read ? Routing::kMayReadLocally : Routing::kPrimaryOnly;
      node_.lease.primary_showed(parts.number(8));
      digest_ = parts.number(8);
      reloads_of_digest_ = reloads_when_sent_;
      return true;
    }
    default:
      return false;
  }
}

// ---- The end of a local read ----

// The primary may still have an older unnamed statement, which the next handover drops.
void Session::end_unit() {
  assert(unit_.size > 0 && unit_.size <= pool_input_.size());
  if (unit_.unnamed)
    state_.unnamed = std::move(*unit_.unnamed);
  drop_front(pool_input_, unit_.size);
  awaited_.reset();
  held_until_ = kNever;
}

void Session::finish_read(const Now& now, std::optional<Standby::Outcome> outcome) {
  using Kind = Standby::Outcome::Kind;
  if (!outcome)
    return;
  switch (outcome->kind) {
    case Kind::kAnswered:
      standby_.move_answer_to(to_pool);
      node_.lease.standby_showed(permit_, outcome->shown);
      node_.local_reads += unit_.reads;
      end_unit();
      break;
    case Kind::kRefused:
      node_.refusals.add(now.boot, unit_.shape);
      break;
    case Kind::kLate:
      node_.lease.standby_was_late(now.boot);
      break;
    case Kind::kFailed:
      break;
  }
  was_tried_ = outcome->kind != Kind::kAnswered;
  unit_ = {};
  advance(now);
}

// The unit has had no effect, so it fails at its first message.
bool Session::cancel(const Now& now, Bytes key) {
  if (!standby_.is_reading() || key != cancel_key_)
    return false;
  standby_.close();
  Writer error(to_pool, kErrorResponse);
  error.text("SERROR").text("VERROR").text("C57014");
  error.text("Mcanceling statement due to user request").text("");
  Writer(to_pool, kReadyForQuery).letter(kNoTransaction);
  if (unit_.unnamed)
    unit_.unnamed->clear();
  end_unit();
  advance(now);
  return true;
}

void Session::tick(const Now& now) {
  finish_read(now, standby_.tick(now.boot));
  // A standby that is promoted needs its sessions for others.
  const bool is_unused = !standby_.is_reading() && node_.lease.has_lapsed(now.boot);
  if (is_unused && holds(Guard::kReadNeedsLease))
    standby_.close();
  if (now.boot >= held_until_)
    advance(now);
}

}  // namespace fluxpg::router

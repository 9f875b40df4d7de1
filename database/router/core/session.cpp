// Cuts the bytes of the pool and of the primary into messages, and passes them on unless the
// dispatcher holds them back. A message may be of any size, so a large one passes in pieces.
#include "database/router/core/session.hpp"

#include <cassert>
#include <utility>

#include "database/router/core/reasons.hpp"

namespace fluxpg::router {

namespace {

// A side is not read while so much waits for the other one.
constexpr std::size_t kBacklog = 128 << 10;
constexpr std::size_t kSmallestStartup = 8;
constexpr std::size_t kLargestStartup = 10000;
constexpr std::size_t kCancelSize = 16;

// Passes on what has arrived of a message of which `rest` is left. Returns how much that is.
std::size_t pass(Bytes input, std::size_t& rest, std::string& to) {
  const Bytes piece = input.substr(0, rest);
  to += piece;
  rest -= piece.size();
  return piece.size();
}

// Other answers are passed on as soon as their header has arrived.
bool needs_body(char type) {
  return type == MESSAGE_REPORT || type == kBackendKeyData || type == kReadyForQuery ||
         type == kParameterDescription;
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
  primary().close();
  phase_ = Phase::kEnded;
}

// While a unit runs here, what the primary says by itself waits for its end.
void Session::advance(const Now& now) {
  if (dispatcher_.standby.is_running())
    return;
  std::size_t done = 0;
  while (const std::size_t used = take_from_primary(now, Bytes(primary_input_).substr(done)))
    done += used;
  drop_front(primary_input_, done);

  done = 0;
  while (const std::size_t used = take_from_pool(now, Bytes(pool_input_).substr(done)))
    done += used;
  drop_front(pool_input_, done);
}

bool Session::wants_pool() const {
  return pool_input_.size() < kLargestHeld && dispatcher_.primary.link.out.size() < kBacklog;
}

bool Session::wants_primary() const {
  return primary_input_.size() < kLargestHeld && to_pool.size() < kBacklog;
}

bool Session::is_over() const {
  return phase_ == Phase::kEnded && !dispatcher_.standby.is_running() && to_pool.empty();
}

std::size_t Session::bytes() const {
  return pool_input_.size() + to_pool.size() + primary_input_.size() + dispatcher_.bytes();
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
  primary().open();
  primary().out = std::exchange(pool_input_, {});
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
  primary().open();
  Reader parts(input.substr(4, size - 4));
  Writer startup(primary().out, kStartupPacket);
  startup.bytes(parts.bytes(4));
  while (parts.rest().size() > 1) {
    const Bytes name = parts.text();
    const Bytes value = parts.text();
    if (name == "database")
      dispatcher_.database = value;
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
    return pass(input, rest_from_pool_, primary().out);
  const auto message = first_message(input);
  if (!message || !message->can_be_read())
    return 0;
  // An answer of the standby must not fall into a message of the primary, or pile up unread.
  if (rest_from_primary_ > 0 || to_pool.size() >= kBacklog)
    dispatcher_.choose_primary(reason::kPipeline);
  else if (dispatcher_.holds_back(now, input))
    return 0;

  dispatcher_.send_to_primary(now, *message, input);
  rest_from_pool_ = message->size - message->bytes.size();
  return message->bytes.size();
}

// ---- From the primary ----

std::size_t Session::take_from_primary(const Now& now, Bytes input) {
  if (rest_from_primary_ > 0)
    return pass(input, rest_from_primary_, to_pool);
  const auto message = first_message(input);
  if (!message || (needs_body(message->type) && !message->can_be_read()))
    return 0;
  if (dispatcher_.take_from_primary(now.boot, *message))
    return message->size;
  rest_from_primary_ = message->size;
  return pass(input, rest_from_primary_, to_pool);
}

// ---- From the standby ----

void Session::from_standby(const Now& now, Bytes bytes) {
  finish_unit(now, dispatcher_.standby.take(bytes));
}

void Session::standby_ended(const Now& now) {
  finish_unit(now, dispatcher_.standby.link_ended(now.boot));
}

void Session::finish_unit(const Now& now, std::optional<Outcome> outcome) {
  if (!outcome)
    return;
  drop_front(pool_input_, dispatcher_.finish(now, std::move(*outcome), pool_input_, to_pool));
  dispatcher_.tick(now);
  advance(now);
}

bool Session::cancel(const Now& now, Bytes key) {
  if (key != dispatcher_.primary.cancel_key())
    return false;
  const auto answered = dispatcher_.cancel(to_pool);
  drop_front(pool_input_, answered.value_or(0));
  advance(now);
  return answered.has_value();
}

void Session::tick(const Now& now) {
  finish_unit(now, dispatcher_.standby.tick(now.boot));
  if (dispatcher_.tick(now))
    advance(now);
}

}  // namespace fluxpg::router

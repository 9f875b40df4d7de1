// Sends a unit to the standby, and holds its answer back until that is complete.
//
// The standby may fail or refuse after any number of rows. As long as the client has seen none of
// them, the primary can still run the unit instead. The session has nothing that the router cannot
// give to a new one, so it may be closed at any time.
#include "database/router/core/standby.hpp"

#include <fluxpg/contract.h>

#include <cassert>
#include <utility>

#include "database/router/core/reasons.hpp"

namespace fluxpg::router {

namespace {

constexpr Duration kAfterFailure = seconds(2);
constexpr std::size_t kLongestReason = 256;

std::uint64_t microseconds_in(Duration time) {
  return static_cast<std::uint64_t>(time / std::chrono::microseconds(1));
}

Bytes code_of(Bytes error) {
  constexpr std::size_t kCodeSize = 5;
  for (Reader fields(error); !fields.rest().empty();) {
    if (const Bytes field = fields.text(); field.starts_with('C'))
      return field.substr(1, kCodeSize);
  }
  return {};
}

}  // namespace

// The standby asks for no password, so the first unit can follow at once.
bool Standby::open(TimePoint now, Bytes database, Bytes ticket) {
  if (link.is_open() || now < next_login_)
    return link.is_open();
  link.open();
  Writer login(link.out, kStartupPacket);
  login.number(kProtocol, 4).text("database").text(database);
  if (ticket.empty())
    login.text("user").text(POOL_ROLE).text(STARTUP_KEEP).text(KEEP_LOOKUPS);
  else
    login.text("user").text(FLUXPG_TICKET_ROLE).text(STARTUP_TICKET).text(ticket);
  login.text("");
  state_.standby_lacks_all();
  return true;
}

void Standby::close() {
  link.close();
  status_ = Status::kLoggingIn;
  deadline_ = kNever;
  drop_front(input_, input_.size());
  drop_front(outcome_.answer, outcome_.answer.size());
  outcome_ = {};
}

void Standby::before_next_client(bool is_new) {
  assert(!is_running());
  const bool is_unfit = status_ == Status::kSpent || (status_ == Status::kAged && is_new);
  if (is_unfit)
    close();
}

void Standby::run(TimePoint now, const Unit& unit, Bytes messages, const Permit& permit,
                  std::uint64_t digest) {
  assert(link.is_open() && !is_running() && outcome_.answer.empty());
  deadline_ = now + kAnswersWithin;
  has_own_sync_ = unit.kind == Unit::Kind::kPreparation;
  const bool logs_in = unit.kind == Unit::Kind::kLogin;

  Writer handover = begin_handover(link.out, HANDOVER_READ, logs_in);
  handover.number(permit.receiver, 8).number(permit.position, 8);
  handover.number(microseconds_in(permit.patience), 4);
  handover.number(microseconds_in(permit.clock.time.time_since_epoch()), 8);
  handover.number(microseconds_in(permit.clock.heard_at.time_since_epoch()), 8);
  handover.number(logs_in ? 0 : digest, 8).number(permit.defaults, 8);
  if (logs_in) {
    constexpr std::uint64_t kNoRecord = 0;
    handover.number(READ_FORGETS_STATE | READ_LOGS_IN, 1).number(kNoRecord, 4);
    handover.bytes(PoolHandover(handover_of_login(messages)).entries);
    return;
  }
  state_.write_for_standby(handover);
  if (unit.needs_unnamed)
    parse_again(link.out, state_.unnamed);
  link.out += messages;
  // The session reports only at the end of a unit.
  if (has_own_sync_)
    Writer(link.out, kSync).bytes("");
}

// A function may have handled the error of a refusal, so only the verdict tells.
void Standby::take_verdict(Bytes why, Reader parts) {
  const char verdict = parts.letter();
  outcome_.shown = parts.number(8);
  if (verdict == READ_ALLOWED) {
    if (outcome_.kind != Outcome::Kind::kError)
      outcome_.kind = Outcome::Kind::kAnswered;
  } else if (verdict == READ_LATE) {
    outcome_.kind = Outcome::Kind::kLate;
    outcome_.reason = reason::kLate;
  } else {
    outcome_.kind = Outcome::Kind::kRefused;
    outcome_.reason = why.substr(0, kLongestReason);
  }
}

void Standby::take_report(const Message& message) {
  Reader parts(message.body());
  const char kind = parts.letter();
  const Bytes text = parts.text();
  switch (kind) {
    case REPORT_PUT:
    case REPORT_DROP:
      outcome_.changes[std::string(text)] =
          kind == REPORT_PUT ? std::optional(std::string(parts.rest())) : std::nullopt;
      outcome_.changed_bytes += message.size;
      outcome_.answer += message.bytes;
      break;
    case REPORT_TRANSACTION:
      outcome_.times_out_after = milliseconds(parts.number(4));
      outcome_.has_locks = parts.number(1) != 0;
      outcome_.transaction = parts.rest();
      break;
    case REPORT_STATUS:
      if (text == STATUS_AGED)
        status_ = Status::kAged;
      else
        status_ = text == STATUS_SPENT ? Status::kSpent : Status::kWorn;
      outcome_.needs_handover |= status_ == Status::kSpent;
      break;
    case REPORT_CACHES:
      outcome_.needs_handover = true;
      break;
    case REPORT_DISCARD:
      outcome_.has_discarded_plans = true;
      break;
    case REPORT_END:
      status_ = Status::kEnding;
      break;
    case REPORT_READ:
      take_verdict(text, parts);
      break;
    default:
      break;
  }
}

bool Standby::take_message(const Message& message) {
  if (status_ == Status::kLoggingIn) {
    if (message.type == kReadyForQuery)
      status_ = Status::kClean;
    return false;
  }
  if (!is_running())
    return false;
  if (message.type == kParameterDescription)
    outcome_.types = message.body();
  switch (message.type) {
    case MESSAGE_REPORT:
      take_report(message);
      return false;
    case kErrorResponse:
      outcome_.kind = Outcome::Kind::kError;
      outcome_.reason = std::string(reason::kError) + std::string(code_of(message.body()));
      return false;
    case kReadyForQuery:
      if (!has_own_sync_)
        outcome_.answer += message.bytes;
      return true;
    default:
      outcome_.answer += message.bytes;
      return false;
  }
}

Outcome Standby::end_unit() {
  Outcome outcome = std::exchange(outcome_, {});
  deadline_ = kNever;
  if (outcome.kind != Outcome::Kind::kLate)
    state_.standby_is_updated();
  return outcome;
}

std::optional<Outcome> Standby::take(Bytes bytes) {
  input_ += bytes;
  if (this->bytes() - link.out.size() > kLargestAnswer)
    return give_up(Outcome::Kind::kTooCostly, reason::kLargeAnswer);
  std::optional<Outcome> outcome;
  std::size_t done = 0;
  while (const auto message = first_whole_message(Bytes(input_).substr(done))) {
    if (take_message(*message))
      outcome = end_unit();
    done += message->size;
  }
  drop_front(input_, done);
  if (outcome && status_ == Status::kWorn)
    close();
  return outcome;
}

std::optional<Outcome> Standby::give_up(Outcome::Kind kind, Bytes why) {
  const bool was_running = is_running();
  close();
  return was_running ? std::optional(Outcome{kind, std::string(why)}) : std::nullopt;
}

std::optional<Outcome> Standby::link_ended(TimePoint now) {
  const bool has_failed = status_ != Status::kEnding || outcome_.kind == Outcome::Kind::kError;
  if (is_running() && has_failed)
    next_login_ = now + kAfterFailure;
  return give_up(Outcome::Kind::kFailed, reason::kNoStandby);
}

std::optional<Outcome> Standby::tick(TimePoint now) {
  if (now < deadline_)
    return std::nullopt;
  if (status_ == Status::kLoggingIn)
    return link_ended(now);
  return give_up(Outcome::Kind::kTooCostly, reason::kSlow);
}

std::size_t Standby::bytes() const {
  const std::size_t of_unit = outcome_.answer.size() + outcome_.types.size() +
                              outcome_.changed_bytes + outcome_.transaction.size();
  return link.out.size() + input_.size() + of_unit;
}

}  // namespace fluxpg::router

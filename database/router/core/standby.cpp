// Sends a read to the standby, and holds its answer back until that is complete.
//
// The standby may fail or refuse after any number of rows. As long as the client has seen none of
// them, the primary can still run the read instead.
#include "database/router/core/standby.hpp"

#include <fluxpg/contract.h>

#include <cassert>

#include "base/guard.hpp"

namespace fluxpg::router {

namespace {

constexpr Duration kLoginWithin = seconds(5);
constexpr Duration kAfterFailedLogin = seconds(2);
// The session may keep so many entries that the client no longer has.
constexpr std::size_t kSpareEntries = 32;

// The class 22 is about a value, so the same statement may work with the next one.
bool is_about_value(Bytes error) {
  for (Reader fields(error); !fields.rest().empty();) {
    if (fields.text().starts_with("C22"))
      return true;
  }
  return false;
}

}  // namespace

bool Standby::is_ready(TimePoint now, const std::string& database, const std::string& ticket) {
  if (phase_ != Phase::kClosed || now < next_login_)
    return phase_ == Phase::kIdle;
  link.open();
  Writer login(link.out, kStartupPacket);
  login.number(kProtocol, 4).text("user").text(FLUXPG_TICKET_ROLE).text("database").text(database);
  login.text(STARTUP_TICKET).text(ticket).text("");
  phase_ = Phase::kLoggingIn;
  deadline_ = now + kLoginWithin;
  return false;
}

void Standby::close() {
  link.close();
  phase_ = Phase::kClosed;
  drop_front(input_, input_.size());
  drop_front(answer_, answer_.size());
  has_.clear();
}

void Standby::give_entry(Writer& handover, Bytes key, const ClientState& state) {
  const ClientState::Entry* entry = state.find(key);
  assert(entry != nullptr);
  const auto there = has_.find(key);
  if (there != has_.end() && there->second == entry->version)
    return;
  handover.text(key).number(entry->value.size(), 4).bytes(entry->value);
  gets_[std::string(key)] = entry->version;
}

// The session gets only the statements that this unit needs.
void Standby::write_entries(Writer& handover, const Unit& unit, const ClientState& state) {
  gets_.clear();
  give_entry(handover, KEY_LOGIN, state);
  give_entry(handover, KEY_SETTINGS, state);
  for (const std::string& key : unit.keys)
    give_entry(handover, key, state);

  if (has_.size() <= state.size() + kSpareEntries)
    return;
  for (const auto& [key, version] : has_) {
    if (state.find(key) != nullptr)
      continue;
    handover.text(key).number(ENTRY_REMOVED, 4);
    gets_[key] = 0;
  }
}

void Standby::read(TimePoint now, const Unit& unit, Bytes messages, const ClientState& state,
                   const Permit& permit, std::uint64_t digest) {
  assert(phase_ == Phase::kIdle && answer_.empty());
  Writer handover = begin_handover(link.out, HANDOVER_READ);
  handover.number(permit.receiver, 8).number(permit.position, 8);
  const auto patience = static_cast<std::uint64_t>(permit.patience / std::chrono::microseconds(1));
  handover.number(patience, 4).number(digest, 8);
  write_entries(handover, unit, state);
  if (unit.needs_unnamed)
    parse_again(link.out, state.unnamed);
  link.out += messages;
  phase_ = Phase::kReading;
  deadline_ = now + kAnswersWithin;
  verdict_ = 0;
  error_.reset();
}

void Standby::take_report(Reader report) {
  if (report.letter() != REPORT_READ)
    return;
  report.text();
  verdict_ = report.letter();
  shown_ = report.number(8);
}

// A function may have handled the error of a refusal, so only the verdict tells.
Standby::Outcome::Kind Standby::kind_of_outcome() const {
  if (verdict_ == READ_ALLOWED || !holds(Guard::kRefusalIsFinal))
    return error_.value_or(Outcome::Kind::kAnswered);
  return verdict_ == READ_LATE ? Outcome::Kind::kLate : Outcome::Kind::kRefused;
}

Standby::Outcome Standby::end_read() {
  phase_ = Phase::kIdle;
  const bool has_taken_entries = verdict_ != READ_LATE;
  if (has_taken_entries) {
    for (const auto& [key, version] : gets_) {
      if (version == 0)
        has_.erase(key);
      else
        has_[key] = version;
    }
  }
  const Outcome outcome{kind_of_outcome(), shown_};
  if (outcome.kind != Outcome::Kind::kAnswered)
    drop_front(answer_, answer_.size());
  return outcome;
}

std::optional<Standby::Outcome> Standby::take_message(const Message& message) {
  if (phase_ == Phase::kLoggingIn && message.type == kReadyForQuery)
    phase_ = Phase::kIdle;
  if (phase_ != Phase::kReading)
    return std::nullopt;
  switch (message.type) {
    case kParameterStatus:
      // The primary tells the client its settings.
      return std::nullopt;
    case MESSAGE_REPORT:
      take_report(Reader(message.body()));
      return std::nullopt;
    case kErrorResponse:
      error_ = is_about_value(message.body()) ? Outcome::Kind::kFailed : Outcome::Kind::kRefused;
      return std::nullopt;
    case kReadyForQuery:
      answer_ += message.bytes;
      return end_read();
    default:
      answer_ += message.bytes;
      return std::nullopt;
  }
}

std::optional<Standby::Outcome> Standby::take(Bytes bytes) {
  input_ += bytes;
  if (input_.size() + answer_.size() > kLargestAnswer)
    return give_up(Outcome::Kind::kRefused);
  std::optional<Outcome> outcome;
  std::size_t done = 0;
  while (const auto message = first_whole_message(Bytes(input_).substr(done))) {
    if (const auto ended = take_message(*message))
      outcome = ended;
    done += message->size;
  }
  drop_front(input_, done);
  return outcome;
}

void Standby::move_answer_to(std::string& client) {
  assert(!is_reading());
  client += answer_;
  drop_front(answer_, answer_.size());
}

std::optional<Standby::Outcome> Standby::give_up(Outcome::Kind kind) {
  const bool was_reading = is_reading();
  close();
  return was_reading ? std::optional(Outcome{kind}) : std::nullopt;
}

std::optional<Standby::Outcome> Standby::link_ended(TimePoint now) {
  next_login_ = now + kAfterFailedLogin;
  return give_up(Outcome::Kind::kFailed);
}

std::optional<Standby::Outcome> Standby::tick(TimePoint now) {
  if (now < deadline_ || phase_ == Phase::kClosed || phase_ == Phase::kIdle)
    return std::nullopt;
  return give_up(Outcome::Kind::kRefused);
}

}  // namespace fluxpg::router

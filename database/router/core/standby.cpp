#include "database/router/core/standby.hpp"

#include "base/guard.hpp"

namespace fluxpg::router {

namespace {

constexpr Duration kLoginWithin = seconds(5);
constexpr Duration kAfterFailedLogin = seconds(2);
constexpr std::size_t kSpareEntries = 32;

// The class 22 is about a value, so the same statement may work with the next one.
bool is_about_value(Bytes error) {
  for (Reader fields(error); !fields.rest().empty();) {
    if (fields.text().starts_with("C22")) return true;
  }
  return false;
}

}  // namespace

bool Standby::is_ready(TimePoint now, const std::string& database, const std::string& ticket) {
  if (phase_ != Phase::kClosed || now < next_login_) return phase_ == Phase::kIdle;
  link.open();
  Writer login(link.out, 0);
  login.number(kProtocol, 4).text("user").text(FLUXPG_TICKET_ROLE).text("database").text(database);
  login.text("fluxpg.ticket").text(ticket).text("");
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

void Standby::write_entries(Writer& handover, const Unit& unit, const ClientState& state) {
  gets_.clear();
  const auto give = [&](Bytes key) {
    const ClientState::Entry& entry = *state.find(key);
    if (const auto there = has_.find(key); there != has_.end() && there->second == entry.version) return;
    handover.text(key).number(entry.value.size(), 4).bytes(entry.value);
    gets_[std::string(key)] = entry.version;
  };
  give("login"), give("settings");
  for (const std::string& key : unit.keys) give(key);
  if (has_.size() <= state.size() + kSpareEntries) return;
  for (const auto& [key, version] : has_) {
    if (state.find(key) == nullptr) handover.text(key).number(0xffffffff, 4), gets_[key] = 0;
  }
}

void Standby::read(TimePoint now, const Unit& unit, Bytes messages, const ClientState& state, const Permit& permit, std::uint64_t digest) {
  Writer handover = begin_handover(link.out, 'r');
  handover.number(permit.receiver, 8).number(permit.position, 8);
  handover.number(static_cast<std::uint64_t>(permit.patience / std::chrono::microseconds(1)), 4).number(digest, 8);
  write_entries(handover, unit, state);
  if (unit.needs_unnamed) parse_again(link.out, state.unnamed);
  link.out += messages;
  phase_ = Phase::kReading;
  deadline_ = now + kAnswersWithin;
  verdict_ = 0;
  error_.reset();
}

std::optional<Standby::Outcome> Standby::take_message(const Message& message) {
  if (phase_ == Phase::kLoggingIn && message.type == 'Z') phase_ = Phase::kIdle;
  if (phase_ != Phase::kReading || message.type == 'S') return std::nullopt;  // the primary tells the client its settings
  Reader parts(message.body());
  if (message.type == 'k') {
    if (parts.text() == "r") verdict_ = parts.letter(), shown_ = parts.number(8);
    return std::nullopt;
  }
  if (message.type == 'E') error_ = is_about_value(message.body()) ? Outcome::Kind::kFailed : Outcome::Kind::kRefused;
  answer_ += message.bytes;
  if (message.type != 'Z') return std::nullopt;
  phase_ = Phase::kIdle;
  // See Verdict in database/extension/reads/standby.c.
  if (verdict_ != 'l') {
    for (const auto& [key, version] : gets_) version == 0 ? void(has_.erase(key)) : void(has_[key] = version);
  }
  const bool is_refused = verdict_ != 'y' && holds(Guard::kRefusalIsFinal);
  const Outcome::Kind kind = !is_refused       ? error_.value_or(Outcome::Kind::kAnswered)
                             : verdict_ == 'l' ? Outcome::Kind::kLate
                                               : Outcome::Kind::kRefused;
  if (kind != Outcome::Kind::kAnswered) drop_front(answer_, answer_.size());
  return Outcome{kind, shown_};
}

std::optional<Standby::Outcome> Standby::take(Bytes bytes) {
  input_ += bytes;
  if (input_.size() + answer_.size() > kLargestAnswer) return give_up(Outcome::Kind::kRefused);
  std::optional<Outcome> outcome;
  std::size_t done = 0;
  for (std::optional<Message> message; (message = first_message(Bytes(input_).substr(done))) && message->is_whole();
       done += message->size) {
    if (const auto ended = take_message(*message)) outcome = ended;
  }
  drop_front(input_, done);
  return outcome;
}

void Standby::move_answer_to(std::string& client) {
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
  if (now < deadline_ || phase_ == Phase::kClosed || phase_ == Phase::kIdle) return std::nullopt;
  return give_up(Outcome::Kind::kRefused);
}

}  // namespace fluxpg::router

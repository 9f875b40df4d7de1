// Decides from a unit's messages whether the standby may get it.
//
// The standby can prepare any statement, also one that only the primary can run. Each statement
// that the unit runs must look like a read, or concern only the session. Whether it does, the
// standby decides.
#include "database/router/core/unit.hpp"

#include <cassert>

#include "database/router/core/reasons.hpp"
#include "database/router/core/statement.hpp"

namespace fluxpg::router {

namespace {

constexpr std::size_t kSizeOfAnnouncement = kHeader + sizeof(HANDOVER_QUERY);

// Each step returns why the unit must go to the primary, or an empty text.
class UnitReader {
 public:
  UnitReader(const ClientState& state, std::uint64_t seed) : unit{.shape = seed}, state_(state) {}

  Bytes add(const Message& message) {
    if (!may_come_next(message.type))
      return reason::kProtocol;
    unit.size += message.size;
    if (message.type != kClose)
      has_only_closed_ = false;
    if (message.type == kBind || message.type == kExecute)
      has_run = true;

    const Use use = use_by(message);
    if (use.kind == Use::Kind::kNone)
      return {};
    if (message.type == kDescribe || use.replaces_unnamed())
      unit.describes_unnamed = use.needs_unnamed();
    return use.kind == Use::Kind::kNeeds ? add_need(message, use) : add_change(message, use);
  }

  Unit unit;
  bool has_run = false;

 private:
  bool may_come_next(char type) const {
    switch (type) {
      case kQuery:
        // After an error it would be skipped, and the unit would have no end.
        return has_only_closed_;
      case kParse:
      case kBind:
      case kDescribe:
      case kExecute:
      case kClose:
      case kFlush:
      case kSync:
        return true;
      default:
        return false;
    }
  }

  Bytes add_change(const Message& message, const Use& use) {
    const auto text = text_in(message);
    if (text && text->starts_with(PRIVATE_QUERY))
      return REASON_LACKS_ENTRIES;
    own_texts_[use.statement] = message.type == kParse ? text : std::nullopt;
    if (use.replaces_unnamed()) {
      unit.unnamed = message.type == kParse ? message.bytes : Bytes();
      return message.type == kQuery ? add_run(text.value_or("")) : Bytes();
    }
    unit.changes_state = true;
    // The client may have a statement of that name which the standby would not get.
    const bool knows_name = state_.is_complete();
    return knows_name ? Bytes() : REASON_LACKS_ENTRIES;
  }

  Bytes add_need(const Message& message, const Use& use) {
    const auto own = own_texts_.find(use.statement);
    const bool is_own = own != own_texts_.end();
    const auto text = is_own ? own->second : state_.text_of(use.statement);
    if (!text)
      return reason::kUnknownStatement;
    if (!is_own && use.needs_unnamed())
      unit.needs_unnamed = true;
    return message.type == kBind ? add_run(*text) : Bytes();
  }

  Bytes add_run(Bytes text) {
    const Verb verb = verb_of(text);
    if (verb > Verb::kRead)
      return verb == Verb::kWrite ? REASON_WRITE : REASON_STATEMENT;
    if (is_query(verb))
      ++unit.reads;
    if (verb == Verb::kDeclare || has_verb(text, Verb::kState))
      unit.changes_state = true;
    unit.shape = shape_of(text, unit.shape);
    return {};
  }

  const ClientState& state_;
  // Of the statements that this unit has parsed or dropped, by their names.
  std::map<Bytes, std::optional<Bytes>> own_texts_;
  bool has_only_closed_ = true;
};

// `rest` follows the query that announces it.
Unit unit_of_handover(Bytes rest) {
  const auto handover = first_message(rest);
  if (handover && (handover->type != MESSAGE_HANDOVER || handover->size > kLargestHeld / 2))
    return {Unit::Kind::kOther, reason::kMoved};
  if (!handover || !handover->is_whole())
    return {Unit::Kind::kIncomplete, reason::kMoved};
  if (PoolHandover(*handover).kind != HANDOVER_LOGIN)
    return {Unit::Kind::kOther, reason::kMoved};
  return {.kind = Unit::Kind::kLogin,
          .size = kSizeOfAnnouncement + handover->size,
          .changes_state = true,
          .unnamed = ""};
}

}  // namespace

Message handover_of_login(Bytes unit) {
  const auto handover = first_whole_message(unit.substr(kSizeOfAnnouncement));
  assert(handover);
  return *handover;
}

Unit first_unit(Bytes input, const ClientState& state, std::uint64_t seed) {
  if (const auto first = first_whole_message(input); first && announces_handover(*first))
    return unit_of_handover(input.substr(first->size));

  UnitReader reader(state, seed);
  Unit& unit = reader.unit;
  while (unit.kind == Unit::Kind::kOther) {
    const auto message = first_message(input.substr(unit.size));
    const std::size_t least_size = unit.size + (message ? message->size : kHeader);
    if (least_size > kLargestHeld)
      return {Unit::Kind::kOther, reason::kLargeUnit};
    if (!message || !message->is_whole())
      return {Unit::Kind::kIncomplete, reason::kProtocol};
    if (const Bytes why = reader.add(*message); !why.empty())
      return {Unit::Kind::kOther, why};
    if (message->type == kQuery || message->type == kSync)
      unit.kind = Unit::Kind::kStatements;

    // The client now waits for the answers. What it has run could still be rolled back, or go on.
    const bool awaits_answers = message->type == kFlush && unit.size == input.size();
    if (awaits_answers && reader.has_run)
      return {Unit::Kind::kOther, reason::kProtocol};
    if (awaits_answers)
      unit.kind = Unit::Kind::kPreparation;
  }
  return std::move(unit);
}

Bytes main_statement(Bytes input, const ClientState& state) {
  Bytes found;
  Verb needs = Verb::kNone;
  std::optional<Bytes> parsed;  // the state does not know of that name yet
  while (const auto message = first_message(input)) {
    const Bytes name = use_by(*message).statement;
    const Bytes text =
        (name == parsed ? text_in(*message) : text_for(*message, state)).value_or("");
    if (message->type == kParse)
      parsed = name;
    if (const Verb verb = verb_of(text); verb > needs) {
      needs = verb;
      found = text;
    }
    if (message->type == kQuery || message->type == kSync)
      break;
    input.remove_prefix(message->bytes.size());
  }
  return found;
}

}  // namespace fluxpg::router

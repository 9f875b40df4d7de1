// Decides from a unit's messages whether the standby may get it.
//
// A unit must leave nothing in the standby's session that the primary's would need later, except
// the unnamed statement, which the router can parse again. And each of its statements must look
// like a read. Whether it is one, the standby decides.
#include "database/router/core/unit.hpp"

#include "database/router/core/statement.hpp"

namespace fluxpg::router {

namespace {

bool may_be_in_read(const Message& message, bool is_first) {
  switch (message.type) {
    case kParse:
    case kClose:
      // The pool learns a client's prepared statements from the primary.
      return use_by(message).statement.empty();
    case kQuery:
      return is_first;
    case kBind:
    case kDescribe:
    case kExecute:
    case kSync:
      return true;
    default:
      return false;
  }
}

// Returns the text of the statement that the message brings into the unit, or nullopt for none.
std::optional<Bytes> add_message(Unit& unit, const Message& message, const ClientState& state) {
  unit.size += message.size;
  if (message.type == kQuery || message.type == kBind)
    ++unit.reads;
  const Use use = use_by(message);
  if (use.replaces_unnamed())
    unit.unnamed = message.type == kParse ? message.bytes : Bytes();

  Reader parts(message.body());
  if (message.type == kQuery)
    return parts.text();
  if (message.type == kParse) {
    parts.text();  // its name
    return parts.text();
  }
  if (use.kind != Use::Kind::kNeeds)
    return std::nullopt;
  if (!use.statement.empty()) {
    unit.keys.insert(ClientState::key_of(use.statement));
    return state.text_of(use.statement);
  }
  // This unit has parsed or dropped it itself.
  if (unit.unnamed)
    return std::nullopt;
  unit.needs_unnamed = true;
  return state.text_of(use.statement);
}

// Returns false if the unit must go to the primary.
bool add_statement(Unit& unit, char type, Bytes text) {
  // A prepared statement that is not known here has no text either.
  const bool has_own_text = type == kQuery || type == kParse;
  if (has_own_text && is_ping(text)) {
    if (unit.kind != Unit::Kind::kRead)
      unit.kind = Unit::Kind::kPing;
  } else if (looks_like_read(text)) {
    unit.kind = Unit::Kind::kRead;
  } else {
    return false;
  }
  unit.shape = shape_of(text, unit.shape);
  return true;
}

}  // namespace

Unit first_unit(Bytes input, const ClientState& state, std::uint64_t seed) {
  Unit unit{.shape = seed};
  while (true) {
    const auto message = first_message(input.substr(unit.size));
    const std::size_t least_size = unit.size + (message ? message->size : kHeader);
    if (least_size > kLargestHeld)
      return {Unit::Kind::kOther};
    if (!message || !message->is_whole())
      return {Unit::Kind::kIncomplete};
    if (!may_be_in_read(*message, unit.size == 0))
      return {Unit::Kind::kOther};
    const auto text = add_message(unit, *message, state);
    if (text && !add_statement(unit, message->type, *text))
      return {Unit::Kind::kOther};
    if (message->type == kQuery || message->type == kSync)
      break;
  }
  if (unit.kind != Unit::Kind::kRead)
    unit.reads = 0;
  return unit;
}

}  // namespace fluxpg::router

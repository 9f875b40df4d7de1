#include "database/router/core/unit.hpp"

#include "database/router/core/statement.hpp"

namespace fluxpg::router {

namespace {

// The text of the statement that the message brings into the unit; nullopt: none.
std::optional<Bytes> add_message(Unit& unit, const Message& message, const ClientState& state) {
  const Use use = use_by(message);
  Reader parts(message.body());
  if (message.type == 'Q' || message.type == 'B') ++unit.reads;
  if (use.replaces_unnamed()) unit.unnamed = message.type == 'P' ? message.bytes : Bytes();
  if (message.type == 'P') parts.text();
  if (message.type == 'P' || message.type == 'Q') return parts.text();
  if (use.kind != Use::Kind::kNeeds || (use.statement.empty() && unit.unnamed)) return std::nullopt;
  use.statement.empty() ? void(unit.needs_unnamed = true) : void(unit.keys.insert(ClientState::key_of(use.statement)));
  return state.text_of(use.statement);
}

// The pool learns a client's prepared statements from the primary.
bool may_be_in_read(const Message& message, bool is_first) {
  const Use use = use_by(message);
  if (message.type == 'P' || message.type == 'C') return use.statement.empty();
  return message.type == 'Q' ? is_first : Bytes("BDES").find(message.type) != Bytes::npos;
}

}  // namespace

Unit first_unit(Bytes input, const ClientState& state, std::uint64_t seed) {
  Unit unit{.shape = seed};
  bool has_read = false, has_ping = false;
  while (true) {
    const auto message = first_message(input.substr(unit.size));
    if (unit.size + (message ? message->size : kHeader) > kLargestHeld) return {};
    if (!message || !message->is_whole()) return {Unit::Kind::kIncomplete};
    if (!may_be_in_read(*message, unit.size == 0)) return {};
    unit.size += message->size;
    if (const auto text = add_message(unit, *message, state)) {
      const bool pings = Bytes("QP").find(message->type) != Bytes::npos && is_ping(*text);  // an unknown statement has no text either
      if (!pings && !looks_like_read(*text)) return {};
      unit.shape = shape_of(*text, unit.shape);
      (pings ? has_ping : has_read) = true;
    }
    if (message->type == 'Q' || message->type == 'S') break;
  }
  if (has_read || has_ping) unit.kind = has_read ? Unit::Kind::kRead : Unit::Kind::kPing;
  if (!has_read) unit.reads = 0;
  return unit;
}

}  // namespace fluxpg::router

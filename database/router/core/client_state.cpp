// Overhears the handovers and the reports that pass between the pool and the primary.
//
// The router needs no complete copy. It may leave out any entry, because a read that needs an entry
// which is not known here runs on the primary. It must only never keep an outdated one.
#include "database/router/core/client_state.hpp"

#include <cassert>

namespace fluxpg::router {

namespace {

// With what the map needs for it.
std::size_t size_of(Bytes key, Bytes value) {
  constexpr std::size_t kOverhead = 128;
  return kOverhead + key.size() + value.size();
}

// How many bytes all entries may have with this one. Statements leave room for the settings.
std::size_t room_for(Bytes key) {
  constexpr std::size_t kAll = ClientState::kMostBytes;
  if (key.starts_with(KEY_STATEMENT))
    return kAll - kAll / 8;
  return key == KEY_LOGIN || key == KEY_SETTINGS ? kAll : 0;
}

}  // namespace

void ClientState::put(Bytes key, std::optional<Bytes> value) {
  if (const auto old = entries_.find(key); old != entries_.end()) {
    assert(bytes_ >= size_of(key, old->second.value));
    bytes_ -= size_of(key, old->second.value);
    entries_.erase(old);
  }
  if (!value || bytes_ + size_of(key, *value) > room_for(key))
    return;
  bytes_ += size_of(key, *value);
  entries_.emplace(key, Entry{std::string(*value), ++versions_});
}

std::int64_t ClientState::take_handover(const Message& message) {
  assert(message.type == MESSAGE_HANDOVER);
  Reader parts(message.body());
  const char kind = parts.letter();
  const auto muted = static_cast<std::int64_t>(parts.number(4));
  parts.bytes(8);  // the pool's id and limit
  const bool has_only_differences = kind == HANDOVER_MOVE || kind == HANDOVER_PARTIAL_MOVE;
  if (!has_only_differences || !message.is_whole()) {
    entries_.clear();
    bytes_ = 0;
  }
  while (message.is_whole() && !parts.rest().empty()) {
    const Bytes key = parts.text();
    const std::uint64_t size = parts.number(4);
    put(key, size == ENTRY_REMOVED ? std::nullopt : std::optional(parts.bytes(size)));
  }
  return muted;
}

const ClientState::Entry* ClientState::find(Bytes key) const {
  const auto found = entries_.find(key);
  return found == entries_.end() ? nullptr : &found->second;
}

Bytes ClientState::text_of(Bytes statement) const {
  if (statement.empty()) {
    Reader parse(unnamed);
    parse.bytes(kHeader);
    parse.text();  // its empty name
    return parse.text();
  }
  const Entry* entry = find(key_of(statement));
  if (entry == nullptr)
    return {};
  Reader value(entry->value);
  value.bytes(STATEMENT_TEXT_AT);
  return value.text();
}

Use use_by(const Message& message) {
  Reader parts(message.body());
  switch (message.type) {
    case kQuery:
      return {Use::Kind::kDrops};
    case kParse:
      return {Use::Kind::kMakes, parts.text()};
    case kBind:
      parts.text();  // the portal
      return {Use::Kind::kNeeds, parts.text()};
    case kClose:
    case kDescribe:
      if (parts.letter() != kOfStatement)
        return {};
      return {message.type == kClose ? Use::Kind::kDrops : Use::Kind::kNeeds, parts.text()};
    default:
      return {};
  }
}

}  // namespace fluxpg::router

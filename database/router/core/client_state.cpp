#include "database/router/core/client_state.hpp"

namespace fluxpg::router {

void ClientState::put(Bytes key, std::optional<Bytes> value) {
  constexpr std::size_t kOverhead = 128;
  if (const auto old = entries_.find(key); old != entries_.end()) {
    bytes_ -= kOverhead + key.size() + old->second.value.size();
    entries_.erase(old);
  }
  const bool is_statement = key.starts_with("statement ");
  if (!value || !(is_statement || key == "login" || key == "settings")) return;
  const std::size_t size = kOverhead + key.size() + value->size();
  if (bytes_ + size > (is_statement ? kMostBytes - kMostBytes / 8 : kMostBytes)) return;
  bytes_ += size;
  entries_.emplace(key, Entry{std::string(*value), ++versions_});
}

std::int64_t ClientState::take_handover(const Message& message) {
  constexpr std::uint64_t kRemoves = 0xffffffff;
  Reader parts(message.body());
  const bool only_differences = parts.letter() == 'm' && message.is_whole();
  const auto muted = static_cast<std::int64_t>(parts.number(4));
  parts.bytes(8);  // the pool's id and limit
  if (!only_differences) entries_.clear(), bytes_ = 0;
  while (message.is_whole() && !parts.rest().empty()) {
    const Bytes key = parts.text();
    const std::uint64_t size = parts.number(4);
    put(key, size == kRemoves ? std::nullopt : std::optional(parts.bytes(size)));
  }
  return muted;
}

const ClientState::Entry* ClientState::find(Bytes key) const {
  const auto found = entries_.find(key);
  return found == entries_.end() ? nullptr : &found->second;
}

// See report_statement() in the module.
Bytes ClientState::text_of(Bytes statement) const {
  const Entry* entry = statement.empty() ? nullptr : find(key_of(statement));
  Reader parts(statement.empty() ? Bytes(unnamed) : entry != nullptr ? Bytes(entry->value) : Bytes());
  parts.bytes(statement.empty() ? kHeader + 1 : 5);
  return parts.text();
}

Use use_by(const Message& message) {
  Reader parts(message.body());
  switch (message.type) {
    case 'Q':
      return {Use::Kind::kDrops};
    case 'P':
      return {Use::Kind::kMakes, parts.text()};
    case 'B':
      parts.text();  // the portal
      return {Use::Kind::kNeeds, parts.text()};
    case 'C':
    case 'D':
      if (parts.letter() != 'S') return {};
      return {message.type == 'C' ? Use::Kind::kDrops : Use::Kind::kNeeds, parts.text()};
    default:
      return {};
  }
}

}  // namespace fluxpg::router

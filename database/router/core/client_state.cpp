// Overhears the handovers and the reports of both servers.
//
// The router's entries are those that the pool believes the session to have. Whichever server has
// run the last unit has them, too, and the other one gets the difference when it is next needed.
//
// The router may lose an entry that the primary has, because a unit that needs it then runs there.
// It must never keep an outdated one, or lose one that only the standby has.
#include "database/router/core/client_state.hpp"

#include <cassert>

namespace fluxpg::router {

namespace {

// What the maps need for an entry.
constexpr std::size_t kOverhead = 192;
// Statements and sequences leave room for the settings and the cursors, which so are never lost.
constexpr std::size_t kRoomForMany = ClientState::kMostBytes - ClientState::kMostBytes / 4;

std::size_t size_of(Bytes key, Bytes value) {
  return kOverhead + key.size() + value.size();
}

// How many bytes all entries may have with this one. 0: it is of no use to the standby.
std::size_t room_for(Bytes key) {
  if (key.starts_with(KEY_STATEMENT) || key.starts_with(KEY_SEQUENCES))
    return kRoomForMany;
  const bool has_limit = key == KEY_LOGIN || key == KEY_SETTINGS || key.starts_with(KEY_CURSORS);
  return has_limit ? ClientState::kMostBytes : 0;
}

}  // namespace

void ClientState::put(const Entry& entry, Outdated& at_other_server) {
  if (room_for(entry.key) == 0)
    return;
  const auto old = entries_.find(entry.key);
  const auto outdated = at_other_server.emplace(entry.key, old != entries_.end()).first;
  if (old != entries_.end()) {
    assert(bytes_ >= size_of(entry.key, old->second));
    bytes_ -= size_of(entry.key, old->second);
    entries_.erase(old);
  }
  if (entry.value && bytes_ + size_of(entry.key, *entry.value) <= room_for(entry.key)) {
    bytes_ += size_of(entry.key, *entry.value);
    entries_.emplace(entry.key, *entry.value);
    return;
  }
  if (entry.value)
    has_lost_ = true;
  // Some drivers use each name only once. The other server need not hear of those.
  const bool other_has_one = outdated->second;
  if (!other_has_one)
    at_other_server.erase(outdated);
}

// ---- What the pool and the primary have exchanged ----

void ClientState::primary_changed(const Entry& entry) {
  outdated_at_primary_.erase(std::string(entry.key));
  put(entry, outdated_at_standby_);
}

void ClientState::primary_discarded_plans() {
  caches_at_standby_ |= READ_DISCARDS_PLANS;
}

void ClientState::lose(Bytes key) {
  primary_changed({key, std::nullopt});
  has_lost_ = true;
}

void ClientState::take_handover(const Message& message) {
  const PoolHandover handover(message);
  caches_at_standby_ |= READ_FORGETS_CACHES;
  is_partial_ = handover.kind == HANDOVER_PARTIAL_MOVE;
  const bool has_only_differences = handover.kind == HANDOVER_MOVE || is_partial_;
  if (!has_only_differences || !message.is_whole()) {
    entries_.clear();
    bytes_ = 0;
    has_lost_ = !message.is_whole();
    outdated_at_primary_.clear();
    standby_lacks_all();
  }
  for (Reader entries(handover.entries); message.is_whole() && !entries.rest().empty();)
    primary_changed(read_entry(entries));
}

// ---- What the standby has done ----

bool ClientState::has_room_for(std::size_t entries, std::size_t bytes) const {
  return entries == 0 || bytes_ + entries * kOverhead + bytes <= kRoomForMany;
}

void ClientState::standby_changed(const Entry& entry) {
  put(entry, outdated_at_primary_);
}

void ClientState::standby_lacks_all() {
  outdated_at_standby_.clear();
  standby_lacks_all_ = true;
}

void ClientState::standby_is_updated() {
  outdated_at_standby_.clear();
  standby_lacks_all_ = false;
  caches_at_standby_ = 0;
}

// ---- Updates ----

// In the order of their keys, the login comes before the settings, as the module needs it.
void ClientState::write_entries(Writer& handover, const Outdated& outdated) const {
  for (const auto& [key, has_one] : outdated)
    write_entry(handover, {key, find(key)});
}

void ClientState::write_for_standby(Writer& handover) const {
  const std::uint64_t forgets = standby_lacks_all_ ? READ_FORGETS_STATE : 0;
  const std::uint64_t lacks = is_complete() ? 0 : READ_LACKS_ENTRIES;
  handover.number(forgets | lacks | caches_at_standby_, 1);
  handover.number(transaction.size(), 4).bytes(transaction);
  if (!standby_lacks_all_) {
    write_entries(handover, outdated_at_standby_);
    return;
  }
  for (const auto& [key, value] : entries_)
    write_entry(handover, {key, value});
}

void ClientState::give_to_primary(Writer& handover) {
  handover.number(transaction.size(), 4).bytes(transaction);
  transaction.clear();
  give_entries_to_primary(handover);
}

void ClientState::give_entries_to_primary(Writer& handover) {
  write_entries(handover, outdated_at_primary_);
  outdated_at_primary_.clear();
}

// After a migration, a server that parses it again would infer other types, and misread binary
// values. A Parse lists its types as that description does.
void ClientState::fix_types_of_unnamed(Bytes types) {
  constexpr std::size_t kLargestList = 2 + 4 * 0xffff;
  const auto text = text_of("");
  if (!text || types.size() > kLargestList)
    return;
  std::string parse;
  Writer(parse, kParse).text("").text(*text).bytes(types);
  unnamed = std::move(parse);
}

// ---- Looking ----

std::optional<Bytes> ClientState::find(Bytes key) const {
  const auto found = entries_.find(key);
  if (found == entries_.end())
    return std::nullopt;
  return found->second;
}

std::optional<Bytes> ClientState::text_of(Bytes statement) const {
  if (statement.empty()) {
    const auto parse = first_message(unnamed);
    return parse ? text_in(*parse) : std::nullopt;
  }
  const auto entry = find(key_of(statement));
  if (!entry)
    return std::nullopt;
  Reader value(*entry);
  value.bytes(STATEMENT_TEXT_AT);
  return value.text();
}

std::optional<Bytes> text_in(const Message& message) {
  if (message.type != kQuery && message.type != kParse)
    return std::nullopt;
  Reader parts(message.body());
  if (message.type == kParse)
    parts.text();  // its name
  return parts.text();
}

std::optional<Bytes> text_for(const Message& message, const ClientState& state) {
  const Use use = use_by(message);
  return use.kind == Use::Kind::kNeeds ? state.text_of(use.statement) : text_in(message);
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

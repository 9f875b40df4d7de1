// The bytes come from other programs, and may be anything. So nothing here fails: a message that is
// too short reads as zeros, and the server that gets it finds what is wrong with it.
#include "database/router/core/wire.hpp"

#include <algorithm>
#include <cassert>

namespace fluxpg::router {

std::optional<Message> first_message(Bytes input) {
  if (input.size() < kHeader)
    return std::nullopt;
  // The length counts itself, but not the type.
  const std::size_t length = Reader(input.substr(1)).number(4);
  const std::size_t size = std::max(1 + length, kHeader);
  return Message{input[0], size, input.substr(0, size)};
}

std::optional<Message> first_whole_message(Bytes input) {
  const auto message = first_message(input);
  return message && message->is_whole() ? message : std::nullopt;
}

Bytes Reader::bytes(std::size_t size) {
  const Bytes taken = rest_.substr(0, size);
  rest_.remove_prefix(taken.size());
  return taken;
}

std::uint64_t Reader::number(std::size_t size) {
  std::uint64_t value = 0;
  for (const char byte : bytes(size))
    value = value << 8 | static_cast<unsigned char>(byte);
  return value;
}

Bytes Reader::text() {
  const Bytes taken = bytes(rest_.find('\0'));
  bytes(1);
  return taken;
}

Writer::Writer(std::string& to, char type) : to_(to) {
  if (type != kStartupPacket)
    to_ += type;
  length_at_ = to_.size();
  number(0, 4);
}

void Writer::leave_open(std::size_t size) {
  const std::size_t length = to_.size() - length_at_ + size;
  for (std::size_t i = 0; i < 4; ++i)
    to_[length_at_ + i] = static_cast<char>(length >> (24 - 8 * i));
}

Writer& Writer::bytes(Bytes more) {
  to_ += more;
  leave_open(0);
  return *this;
}

Writer& Writer::number(std::uint64_t value, std::size_t size) {
  char digits[8];
  assert(size <= sizeof(digits));
  for (std::size_t i = 0; i < size; ++i)
    digits[i] = static_cast<char>(value >> 8 * (size - 1 - i));
  return bytes({digits, size});
}

Bytes parameter_in(Bytes parameters, Bytes name) {
  Bytes found;
  for (Reader parts(parameters); !parts.rest().empty();) {
    const bool is_wanted = parts.text() == name;
    const Bytes value = parts.text();
    if (is_wanted)
      found = value;
  }
  return found;
}

Writer begin_handover(std::string& to, HandoverKind kind, bool is_answered) {
  const std::uint64_t muted_requests = is_answered ? 0 : 1;
  Writer(to, kQuery).text(HANDOVER_QUERY);
  return Writer(to, MESSAGE_HANDOVER).letter(static_cast<char>(kind)).number(muted_requests, 4);
}

bool announces_handover(const Message& message) {
  return message.type == kQuery && message.body() == Bytes(HANDOVER_QUERY, sizeof(HANDOVER_QUERY));
}

PoolHandover::PoolHandover(const Message& message) {
  assert(message.type == MESSAGE_HANDOVER);
  Reader parts(message.body());
  kind = parts.letter();
  muted = static_cast<std::int64_t>(parts.number(4));
  parts.bytes(8);  // the pool's id and limit
  entries = parts.rest();
}

Entry read_entry(Reader& entries) {
  const Bytes key = entries.text();
  const std::uint64_t size = entries.number(4);
  if (size == ENTRY_REMOVED)
    return {key, std::nullopt};
  return {key, entries.bytes(size)};
}

void write_entry(Writer& handover, const Entry& entry) {
  handover.text(entry.key);
  if (entry.value)
    handover.number(entry.value->size(), 4).bytes(*entry.value);
  else
    handover.number(ENTRY_REMOVED, 4);
}

void parse_again(std::string& to, Bytes parse) {
  constexpr std::uint64_t kNoParameters = 0;
  Writer(to, kParse).text("").text(PARSED_AGAIN).number(kNoParameters, 2);
  to += parse;
}

void Link::open() {
  number = ++opened_;
  out.clear();
}

void Link::close() {
  number = 0;
  out.clear();
}

void drop_front(std::string& buffer, std::size_t size) {
  constexpr std::size_t kKept = 256 << 10;
  buffer.erase(0, size);
  if (buffer.empty() && buffer.capacity() > kKept)
    buffer.shrink_to_fit();
}

}  // namespace fluxpg::router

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

Writer& Writer::bytes(Bytes more) {
  to_ += more;
  const std::size_t length = to_.size() - length_at_;
  for (std::size_t i = 0; i < 4; ++i)
    to_[length_at_ + i] = static_cast<char>(length >> (24 - 8 * i));
  return *this;
}

Writer& Writer::number(std::uint64_t value, std::size_t size) {
  char digits[8];
  assert(size <= sizeof(digits));
  for (std::size_t i = 0; i < size; ++i)
    digits[i] = static_cast<char>(value >> 8 * (size - 1 - i));
  return bytes({digits, size});
}

Writer begin_handover(std::string& to, HandoverKind kind) {
  constexpr std::uint64_t kMutedRequests = 1;
  Writer(to, kQuery).text(HANDOVER_QUERY);
  return Writer(to, MESSAGE_HANDOVER).letter(static_cast<char>(kind)).number(kMutedRequests, 4);
}

void parse_again(std::string& to, Bytes parse) {
  assert(parse.size() >= kHeader && parse[0] == kParse);
  Reader parts(parse.substr(kHeader));
  const Bytes name = parts.text();
  const Bytes text = parts.text();
  Writer message(to, kParse);
  message.text(name);
  message.bytes(text).text("\n" PARSED_AGAIN);
  message.bytes(parts.rest());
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

#include "database/router/core/wire.hpp"

#include <fluxpg/contract.h>

#include <algorithm>

namespace fluxpg::router {

std::optional<Message> first_message(Bytes input) {
  if (input.size() < kHeader) return std::nullopt;
  const std::size_t size = std::max<std::size_t>(1 + Reader(input.substr(1)).number(4), kHeader);
  return Message{input[0], size, input.substr(0, size)};
}

Bytes Reader::bytes(std::size_t size) {
  const Bytes taken = rest_.substr(0, size);
  rest_.remove_prefix(taken.size());
  return taken;
}

std::uint64_t Reader::number(std::size_t size) {
  std::uint64_t value = 0;
  for (const char byte : bytes(size)) value = value << 8 | static_cast<unsigned char>(byte);
  return value;
}

Bytes Reader::text() {
  const Bytes taken = bytes(rest_.find('\0'));
  bytes(1);
  return taken;
}

Writer::Writer(std::string& to, char type) : to_(to), length_at_(to.size() + (type != 0 ? 1 : 0)) {
  if (type != 0) to_ += type;
  number(0, 4);
}

Writer& Writer::bytes(Bytes more) {
  to_ += more;
  for (std::size_t i = 0; i < 4; ++i) to_[length_at_ + i] = static_cast<char>((to_.size() - length_at_) >> (24 - 8 * i));
  return *this;
}

Writer& Writer::number(std::uint64_t value, std::size_t size) {
  char digits[8];
  for (std::size_t i = 0; i < size; ++i) digits[i] = static_cast<char>(value >> 8 * (size - 1 - i));
  return bytes({digits, size});
}

Writer begin_handover(std::string& to, char kind) {
  Writer(to, 'Q').text(FLUXPG_HANDOVER_QUERY);
  return Writer(to, 'h').letter(kind).number(1, 4);
}

void parse_again(std::string& to, Bytes parse) {
  Reader parts(parse.substr(kHeader));
  Writer message(to, 'P');
  message.text(parts.text());
  message.bytes(parts.text()).text("\n" FLUXPG_PARSED_AGAIN);
  message.bytes(parts.rest());
}

void drop_front(std::string& buffer, std::size_t size) {
  constexpr std::size_t kKept = 256 << 10;
  buffer.erase(0, size);
  if (buffer.empty() && buffer.capacity() > kKept) buffer.shrink_to_fit();
}

}  // namespace fluxpg::router

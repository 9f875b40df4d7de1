#include "base/ids.hpp"

#include <charconv>

namespace fluxpg {
namespace {

std::optional<std::uint64_t> number(std::string_view text, int base, std::size_t max_digits) {
  if (text.empty() || text.size() > max_digits)
    return std::nullopt;
  std::uint64_t value = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value, base);
  if (error != std::errc{} || end != text.data() + text.size())
    return std::nullopt;
  return value;
}

}  // namespace

std::string hex(const std::uint8_t* data, std::size_t size) {
  static constexpr char kDigits[] = "0123456789abcdef";
  std::string text(size * 2, '0');
  for (std::size_t i = 0; i < size; ++i) {
    text[2 * i] = kDigits[data[i] >> 4];
    text[2 * i + 1] = kDigits[data[i] & 15];
  }
  return text;
}

bool unhex(std::string_view text, std::uint8_t* out, std::size_t size) {
  if (text.size() != size * 2)
    return false;
  for (std::size_t i = 0; i < size; ++i) {
    const auto byte = number(text.substr(2 * i, 2), 16, 2);
    if (!byte)
      return false;
    out[i] = static_cast<std::uint8_t>(*byte);
  }
  return true;
}

std::string to_hex(std::uint64_t value) {
  char buffer[16];
  const auto result = std::to_chars(buffer, buffer + sizeof buffer, value, 16);
  return std::string(buffer, result.ptr);
}

std::optional<std::uint64_t> number_from_hex(std::string_view text) {
  return number(text, 16, 16);
}
std::optional<std::uint64_t> number_from_decimal(std::string_view text) {
  return number(text, 10, 20);
}

std::string short_text(const NodeId& id) {
  return hex(id.bytes.data(), 4);
}
std::string host_name(const NodeId& id) {
  return "n-" + hex(id.bytes.data(), 16);
}

}  // namespace fluxpg

#include "database/router/core/statement.hpp"

#include <algorithm>

namespace fluxpg::router {

namespace {

Bytes after(Bytes text, Bytes end) {
  const std::size_t at = text.find(end);
  return at == Bytes::npos ? Bytes() : text.substr(at + end.size());
}

Bytes without_comments_and(Bytes characters, Bytes text) {
  for (Bytes before; !text.empty() && text.size() != before.size();) {
    before = text;
    text.remove_prefix(std::min(text.find_first_not_of(characters), text.size()));
    if (text.starts_with("--")) text = after(text, "\n");
    if (text.starts_with("/*")) text = after(text, "*/");
  }
  return text;
}

}  // namespace

bool is_ping(Bytes text) { return !text.starts_with(FLUXPG_HANDOVER_QUERY) && without_comments_and(" \t\r\n\f;", text).empty(); }

bool looks_like_read(Bytes text) {
  text = without_comments_and(" \t\r\n\f(", text);
  const auto is_same = [](char given, char lower) { return (given | 0x20) == lower; };
  return std::ranges::any_of(std::array<Bytes, 4>{"select", "with", "values", "table"},
                             [&](Bytes word) { return std::ranges::equal(text.substr(0, word.size()), word, is_same); });
}

std::uint64_t shape_of(Bytes text, std::uint64_t seed) {
  constexpr std::uint64_t kPrime = 0x100000001b3;
  bool is_quoted = false, is_name = false;
  for (const char each : text) {
    const bool is_digit = each >= '0' && each <= '9';
    is_quoted = is_quoted != (each == '\'');
    is_name = is_digit ? is_name : each == '_' || ((each | 0x20) >= 'a' && (each | 0x20) <= 'z');
    if (!is_quoted && (!is_digit || is_name)) seed = (seed ^ static_cast<unsigned char>(each)) * kPrime;
  }
  return seed;
}

}  // namespace fluxpg::router

// Looks only at the first word of a statement, and parses no SQL.
//
// A write that is taken for a read is refused by the standby, and then runs on the primary. Its
// shape is remembered, so that the next statements like it go there at once.
#include "database/router/core/statement.hpp"

#include <algorithm>

namespace fluxpg::router {

namespace {

Bytes after(Bytes text, Bytes end) {
  const std::size_t at = text.find(end);
  return at == Bytes::npos ? Bytes() : text.substr(at + end.size());
}

// Removes comments and these characters from the front.
Bytes skip(Bytes characters, Bytes text) {
  while (true) {
    text.remove_prefix(std::min(text.find_first_not_of(characters), text.size()));
    if (text.starts_with("--"))
      text = after(text, "\n");
    else if (text.starts_with("/*"))
      text = after(text, "*/");
    else
      return text;
  }
}

char to_lower(char letter) {
  return static_cast<char>(letter | 0x20);
}

bool is_digit(char each) {
  return each >= '0' && each <= '9';
}

bool begins_name(char each) {
  return each == '_' || (to_lower(each) >= 'a' && to_lower(each) <= 'z');
}

}  // namespace

bool is_ping(Bytes text) {
  return !text.starts_with(HANDOVER_QUERY) && skip(" \t\r\n\f;", text).empty();
}

bool looks_like_read(Bytes text) {
  constexpr std::array<Bytes, 4> kFirstWords{"select", "with", "values", "table"};
  text = skip(" \t\r\n\f(", text);
  return std::ranges::any_of(kFirstWords, [text](Bytes word) {
    return std::ranges::equal(text.substr(0, word.size()), word, {}, to_lower);
  });
}

// The hash is FNV-1a.
std::uint64_t shape_of(Bytes text, std::uint64_t seed) {
  constexpr std::uint64_t kPrime = 0x100000001b3;
  bool is_quoted = false;
  bool is_in_name = false;
  for (const char each : text) {
    if (each == '\'')
      is_quoted = !is_quoted;
    if (!is_digit(each))
      is_in_name = begins_name(each);
    const bool is_value = is_quoted || (is_digit(each) && !is_in_name);
    if (!is_value)
      seed = (seed ^ static_cast<unsigned char>(each)) * kPrime;
  }
  return seed;
}

}  // namespace fluxpg::router

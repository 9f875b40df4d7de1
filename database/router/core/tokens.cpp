// Follows PostgreSQL's rules only as far as they need no setting of the session.
#include "database/router/core/tokens.hpp"

#include <algorithm>

namespace fluxpg::router {

namespace {

constexpr Bytes kBlanks = " \t\r\n\f\v";

char to_lower(char letter) {
  return static_cast<char>(letter | 0x20);
}

bool is_digit(char each) {
  return each >= '0' && each <= '9';
}

bool begins_name(char each) {
  const bool is_ascii = static_cast<unsigned char>(each) < 0x80;
  return !is_ascii || each == '_' || (to_lower(each) >= 'a' && to_lower(each) <= 'z');
}

// The first character, and the letters, digits and `others` after it.
Bytes run_of(Bytes text, Bytes others) {
  const auto goes_on = [others](char each) {
    return begins_name(each) || is_digit(each) || others.contains(each);
  };
  return {text.begin(), std::find_if_not(text.begin() + 1, text.end(), goes_on)};
}

Bytes quoted_by(Bytes text, Bytes quote) {
  const std::size_t end = text.find(quote, quote.size());
  return end == Bytes::npos ? text : text.substr(0, end + quote.size());
}

Bytes nested_comment(Bytes text) {
  std::size_t size = 2;
  for (int depth = 1; depth > 0 && size < text.size();) {
    const Bytes pair = text.substr(size, 2);
    if (pair == "/*")
      ++depth;
    if (pair == "*/")
      --depth;
    size += pair == "/*" || pair == "*/" ? 2U : 1U;
  }
  return text.substr(0, size);
}

// Whether a backslash hides a quote depends on standard_conforming_strings.
Bytes plain_string(Bytes text) {
  const Bytes string = quoted_by(text, "'");
  return string.ends_with("\\'") ? text : string;
}

Token after_dollar(Bytes text) {
  const Bytes tag = run_of(text, "");
  if (!text.substr(tag.size()).starts_with('$'))
    return {Token::Kind::kWord, tag};
  return {Token::Kind::kValue, quoted_by(text, text.substr(0, tag.size() + 1))};
}

Token first_token(Bytes text) {
  using Kind = Token::Kind;
  if (text.empty())
    return {};
  if (begins_name(text[0]))
    return {Kind::kWord, run_of(text, "$")};
  if (kBlanks.contains(text[0]))
    return {Kind::kSpace, text.substr(0, text.find_first_not_of(kBlanks))};
  if (is_digit(text[0]))
    return {Kind::kValue, run_of(text, ".")};
  if (text.starts_with("--"))
    return {Kind::kSpace, text.substr(0, text.find_first_of("\r\n"))};
  if (text.starts_with("/*"))
    return {Kind::kSpace, nested_comment(text)};
  switch (text[0]) {
    case '"':
      return {Kind::kWord, quoted_by(text, "\"")};
    case '\'':
      return {Kind::kValue, plain_string(text)};
    case '$':
      return after_dollar(text);
    default:
      return {Kind::kSign, text.substr(0, 1)};
  }
}

}  // namespace

bool Token::is(Bytes word) const {
  return kind == Kind::kWord && std::ranges::equal(text, word, {}, to_lower);
}

Token take_token(Bytes& text) {
  const Token token = first_token(text);
  text.remove_prefix(token.text.size());
  return token;
}

}  // namespace fluxpg::router

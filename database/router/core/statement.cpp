// Looks only at the first word of each statement, and parses no SQL.
//
// A write that is taken for a read is refused by the standby, and then runs on the primary.
#include "database/router/core/statement.hpp"

#include <algorithm>
#include <initializer_list>

#include "database/router/core/tokens.hpp"

namespace fluxpg::router {

namespace {

constexpr std::size_t kLongestShown = 297;

bool is_among(const Token& token, std::initializer_list<Bytes> words) {
  return std::ranges::any_of(words, [&token](Bytes word) { return token.is(word); });
}

Verb verb_for(const Token& first) {
  if (first.text == "(" || is_among(first, {"select", "with", "values", "table"}))
    return Verb::kRead;
  if (first.is("declare"))
    return Verb::kDeclare;
  if (is_among(first, {"insert", "update", "delete", "merge"}))
    return Verb::kWrite;
  if (is_among(first, {"begin", "start", "commit", "end", "rollback", "abort", "savepoint",
                       "release", "set", "reset", "show", "deallocate", "discard", "close",
                       "unlisten", "fetch", "move"}))
    return Verb::kState;
  if (is_among(first, {"alter", "create", "drop", "truncate", "lock", "reindex", "cluster",
                       "vacuum", "refresh"}))
    return Verb::kLock;
  return Verb::kOther;
}

// Returns a token of the kind kEnd if no statement is left.
Token take_first_word(Bytes& text) {
  Token token = take_token(text);
  while (token.kind == Token::Kind::kSpace || token.text == ";")
    token = take_token(text);
  return token;
}

// Removes the rest of the present statement from the text, and returns it.
Bytes take_rest(Bytes& text) {
  const Bytes all = text;
  if (!text.contains(';'))
    text = {};
  while (!text.empty() && text[0] != ';')
    take_token(text);
  return all.substr(0, all.size() - text.size());
}

// Removes the next statement from the text.
Verb take_verb(Bytes& text) {
  const Token first = take_first_word(text);
  Bytes rest = take_rest(text);
  // No other session can have locked a new temporary table.
  if (first.is("create") && is_among(take_first_word(rest), {"temp", "temporary"}))
    return Verb::kOther;
  return first.kind == Token::Kind::kEnd ? Verb::kNone : verb_for(first);
}

// A list of values shows as one, so that its length makes no other statement of it.
void show_value(std::string& shown) {
  for (const Bytes before : {"?", "?,", "?, "}) {
    if (shown.ends_with(before)) {
      shown.resize(shown.size() - before.size());
      break;
    }
  }
  shown += '?';
}

void show_query(std::string& shown, Bytes rest) {
  while (!rest.empty() && shown.size() <= kLongestShown) {
    const Token token = take_token(rest);
    if (token.kind == Token::Kind::kValue || is_among(token, {"true", "false"}))
      show_value(shown);
    else if (token.kind != Token::Kind::kSpace)
      shown += token.text.substr(0, kLongestShown);
    else if (!shown.ends_with(' '))
      shown += ' ';
  }
}

// In a statement such as SET, a bare word can be a value, but not the second one. Drivers number
// the names of their statements and savepoints.
void show_utility(std::string& shown, Bytes rest) {
  const Token second = take_first_word(rest);
  const bool is_plain = second.text.find_first_of("0123456789\"") == Bytes::npos;
  const bool is_shown = second.kind == Token::Kind::kWord && is_plain;
  if (is_shown)
    shown += " " + std::string(second.text.substr(0, kLongestShown));
  const Token hidden = is_shown ? take_first_word(rest) : second;
  if (hidden.kind != Token::Kind::kEnd)
    shown += " ...";
}

}  // namespace

Verb verb_of(Bytes text) {
  Verb verb = Verb::kNone;
  while (!text.empty())
    verb = std::max(verb, take_verb(text));
  return verb;
}

bool has_verb(Bytes text, Verb verb) {
  while (!text.empty()) {
    if (take_verb(text) == verb)
      return true;
  }
  return false;
}

// FNV-1a.
std::uint64_t hash_of(Bytes bytes, std::uint64_t seed) {
  constexpr std::uint64_t kPrime = 0x100000001b3;
  for (const char each : bytes)
    seed = (seed ^ static_cast<unsigned char>(each)) * kPrime;
  return seed;
}

std::uint64_t shape_of(Bytes text, std::uint64_t seed) {
  while (!text.empty()) {
    const Token token = take_token(text);
    if (token.kind == Token::Kind::kWord || token.kind == Token::Kind::kSign)
      seed = hash_of(token.text, seed);
  }
  return seed;
}

std::string without_values(Bytes text) {
  std::string shown;
  while (shown.size() <= kLongestShown) {
    const Token first = take_first_word(text);
    if (first.kind == Token::Kind::kEnd)
      return shown;
    if (!shown.empty())
      shown += "; ";
    show_query(shown, first.text);
    const Verb verb = verb_for(first);
    Bytes rest = take_rest(text);
    // The name of a channel or a cursor is as good as a value.
    if (is_among(first, {"notify", "listen", "unlisten", "declare"})) {
      take_first_word(rest);
      shown += " ?";
    }
    if (is_query(verb) || verb == Verb::kWrite)
      show_query(shown, rest);
    else
      show_utility(shown, rest);
  }
  return shown.substr(0, kLongestShown) + "...";
}

}  // namespace fluxpg::router

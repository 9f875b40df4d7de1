// Small helpers for text. Letters and control characters mean those of ASCII, unless it says so.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace fluxpg {

std::string lower_case(std::string_view text);
// Valid UTF-8 without a zero byte, as PostgreSQL demands it of a text.
bool is_utf8(std::string_view bytes);
bool has_control(std::string_view text);
bool opens_with(std::string_view text, std::initializer_list<std::string_view> any);
bool mentions(std::string_view text, std::initializer_list<std::string_view> any);

// Puts '?' for each control character, also for those of Unicode. Text from outside then stays one
// line in a log, and cannot control the reader's terminal.
std::string printable(std::string_view text);
// For bytes that need not be UTF-8: puts '?' for each one that is not printable ASCII.
std::string printable_ascii(std::string_view bytes);

// The text before the first separator, and the text after it.
std::pair<std::string, std::string> cut_at(std::string_view text, char separator);
// The parts between any of the separators, without the empty ones.
std::vector<std::string> words_of(std::string_view text, std::string_view separators);
std::string joined(const std::vector<std::string>& parts, std::string_view separator);

}  // namespace fluxpg

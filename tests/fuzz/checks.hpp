// What several fuzzers demand of a parser's result.
#pragma once

#include <algorithm>
#include <string_view>

namespace fluxpg::fuzz {

// True if the text can stand in a log as one line, whatever the input was.
inline bool is_one_line(std::string_view text) {
  return !text.empty() && std::none_of(text.begin(), text.end(), [](unsigned char c) { return c < 0x20 || c == 0x7f; });
}

}  // namespace fluxpg::fuzz

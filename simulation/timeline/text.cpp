#include "simulation/timeline/text.hpp"

#include <array>
#include <charconv>
#include <cmath>

namespace fluxpg::timeline {

namespace {

bool begins_character(char c) {
  return (static_cast<unsigned char>(c) & 0xC0U) != 0x80U;
}

// Width relative to the font size, a little more than in Arial and Liberation Sans.
double width_of_character(char c) {
  const auto byte = static_cast<unsigned char>(c);
  if (byte >= 0xE0U)
    return 1.05;  // three bytes and more: may be a wide script
  if (byte >= 0x80U)
    return 0.62;
  if (std::string_view("ijl.,:;'|! ").find(c) != std::string_view::npos)
    return 0.30;
  if (std::string_view("()[]-ftrI/").find(c) != std::string_view::npos)
    return 0.37;
  if (std::string_view("mwMW@%").find(c) != std::string_view::npos)
    return 0.92;
  return c >= 'A' && c <= 'Z' ? 0.74 : 0.59;
}

}  // namespace

std::string escape(std::string_view text) {
  std::string out;
  for (const char c : text) {
    switch (c) {
      case '&':
        out += "&amp;";
        break;
      case '<':
        out += "&lt;";
        break;
      case '>':
        out += "&gt;";
        break;
      case '"':
        out += "&quot;";
        break;
      case '\'':
        out += "&#39;";
        break;
      default:
        out += static_cast<unsigned char>(c) < 0x20U || c == 0x7F ? ' ' : c;
    }
  }
  return out;
}

std::string decimal(double number, int digits) {
  if (!std::isfinite(number))
    return "0";
  std::array<char, 64> buffer{};
  const auto end = std::to_chars(buffer.data(), buffer.data() + buffer.size(), number,
                                 std::chars_format::fixed, digits);
  if (end.ec != std::errc{})
    return "0";
  std::string text(buffer.data(), end.ptr);
  if (text.find('.') != std::string::npos) {
    text.erase(text.find_last_not_of('0') + 1);
    if (text.back() == '.')
      text.pop_back();
  }
  return text == "-0" ? "0" : text;
}

double width_of(std::string_view text, double font_size) {
  double width = 0;
  for (const char c : text) {
    if (begins_character(c))
      width += width_of_character(c);
  }
  return width * font_size;
}

std::string shortened(std::string_view text, double font_size, double width) {
  if (width_of(text, font_size) <= width)
    return std::string(text);
  double used = font_size;  // space for the ellipsis
  std::size_t end = 0;
  while (end < text.size()) {
    used += width_of_character(text[end]) * font_size;
    if (used > width)
      break;
    do
      ++end;
    while (end < text.size() && !begins_character(text[end]));
  }
  return std::string(text.substr(0, end)) + "…";
}

}  // namespace fluxpg::timeline

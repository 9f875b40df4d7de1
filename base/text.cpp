#include "base/text.hpp"

#include <algorithm>
#include <cctype>
#include <nlohmann/json.hpp>

namespace fluxpg {

// The functions of <cctype> know only ASCII, because none of our programs sets a locale.

std::string lower_case(std::string_view text) {
  std::string result(text);
  for (char& c : result)
    c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  return result;
}

bool is_utf8(std::string_view bytes) {
  try {
    // Refuses overlong forms, surrogates and sequences that are cut off.
    nlohmann::json(std::string(bytes)).dump();
  } catch (const nlohmann::json::type_error&) {
    return false;
  }
  return !bytes.contains('\0');
}

bool has_control(std::string_view text) {
  return std::ranges::any_of(text, [](unsigned char c) { return std::iscntrl(c) != 0; });
}

bool opens_with(std::string_view text, std::initializer_list<std::string_view> any) {
  return std::ranges::any_of(any,
                             [text](std::string_view words) { return text.starts_with(words); });
}

bool mentions(std::string_view text, std::initializer_list<std::string_view> any) {
  return std::ranges::any_of(
      any, [text](std::string_view words) { return text.find(words) != std::string_view::npos; });
}

std::string printable(std::string_view text) {
  std::string result;
  while (!text.empty()) {
    const std::string_view pair = text.substr(0, 2);
    const bool is_unicode_control = pair >= "\xC2\x80" && pair <= "\xC2\x9F";
    result += is_unicode_control || has_control(text.substr(0, 1)) ? '?' : text.front();
    text.remove_prefix(is_unicode_control ? 2 : 1);
  }
  return result;
}

std::string printable_ascii(std::string_view bytes) {
  const auto is_other = [](unsigned char c) { return std::isprint(c) == 0; };
  std::string text(bytes);
  std::ranges::replace_if(text, is_other, '?');
  return text;
}

std::pair<std::string, std::string> cut_at(std::string_view text, char separator) {
  const std::size_t at = text.find(separator);
  const std::string_view after = at == std::string_view::npos ? "" : text.substr(at + 1);
  return {std::string(text.substr(0, at)), std::string(after)};
}

std::vector<std::string> words_of(std::string_view text, std::string_view separators) {
  std::vector<std::string> result;
  for (std::size_t at = text.find_first_not_of(separators); at != std::string_view::npos;) {
    const std::size_t end = text.find_first_of(separators, at);
    result.emplace_back(text.substr(at, end - at));
    at = text.find_first_not_of(separators, end);
  }
  return result;
}

std::string joined(const std::vector<std::string>& parts, std::string_view separator) {
  std::string text;
  for (const std::string& part : parts)
    text.append(text.empty() ? "" : separator).append(part);
  return text;
}

}  // namespace fluxpg

#include "supervisor/daemon/output/report/text.hpp"

#include <algorithm>
#include <chrono>
#include <cmath>
#include <cstdio>
#include <format>

#include "base/names.hpp"
#include "base/text.hpp"

namespace fluxpg::report {
namespace {

constexpr std::size_t kGap = 2;
constexpr std::size_t kNoteIndent = 6;  // for a last cell that is printed below its row
// Narrower text is hard to read, so the line gets longer than the terminal instead.
constexpr std::size_t kNarrowest = 24;

}  // namespace

std::size_t columns(std::string_view text) {
  return static_cast<std::size_t>(std::count_if(text.begin(), text.end(), [](char c) {
    return (static_cast<unsigned char>(c) & 0xc0) != 0x80;
  }));
}

std::string wrapped(std::string_view text, std::size_t width, std::size_t indent) {
  std::string result;
  std::size_t used = 0;
  while (!text.empty()) {
    const std::size_t space = text.find(' ');
    const std::string_view word = text.substr(0, space);
    text.remove_prefix(space == std::string_view::npos ? text.size() : space + 1);
    const std::size_t size = columns(word);
    if (used > 0 && used + 1 + size > width) {
      result.append("\n").append(indent, ' ');
      used = 0;
    } else if (used > 0) {
      result.push_back(' ');
      ++used;
    }
    result.append(word);
    used += size;
  }
  return result;
}

std::string item(const std::string& text, const TextOptions& options) {
  return "  - " + wrapped(printable(text), options.width > 28 ? options.width - 4 : 24, 4) + "\n";
}

std::string utc(std::int64_t unix_ms) {
  std::string text = iso_date(unix_ms);
  text[text.find('T')] = ' ';
  return text.substr(0, text.find('.')) + " UTC";
}

std::string iso_date(std::int64_t unix_ms) {
  const auto day = std::chrono::floor<std::chrono::days>(milliseconds(unix_ms));
  const std::chrono::year_month_day date{std::chrono::sys_days(day)};
  const auto ms = static_cast<int>((milliseconds(unix_ms) - day).count());
  char buffer[64];
  std::snprintf(buffer, sizeof buffer, "%04d-%02u-%02uT%02d:%02d:%02d.%03dZ",
                static_cast<int>(date.year()), static_cast<unsigned>(date.month()),
                static_cast<unsigned>(date.day()), ms / 3'600'000, ms / 60'000 % 60, ms / 1000 % 60,
                ms % 1000);
  return buffer;
}

std::string span(double seconds) {
  const auto whole = [](double value) { return std::to_string(std::llround(std::floor(value))); };
  if (seconds < 120)
    return whole(seconds) + " s";
  if (seconds < 7200)
    return whole(seconds / 60) + " min";
  if (seconds < 172800)
    return whole(seconds / 3600) + " h";
  return whole(seconds / 86400) + " d";
}

std::string gigabytes(std::uint64_t bytes) {
  const std::uint64_t tenths = bytes / 100'000'000;
  return std::format("{}.{} GB", tenths / 10, tenths % 10);
}

std::string paint(std::string_view text, Color color, const TextOptions& options) {
  if (!options.color || color == Color::kNone)
    return std::string(text);
  return std::format("\033[{}m{}\033[0m",
                     fluxpg::name_of(color, {"", "32", "33", "1;31", "1", "2"}), text);
}

std::string Table::text(const TextOptions& options) const {
  std::vector<std::size_t> widths(rows_.front().size(), 0);
  for (const auto& row : rows_) {
    for (std::size_t i = 0; i < row.size(); ++i)
      widths[i] = std::max(widths[i], columns(printable(row[i])));
  }
  std::size_t before_last = kGap;
  for (std::size_t i = 0; i + 1 < widths.size(); ++i)
    before_last += widths[i] + kGap;
  const std::size_t left = options.width > before_last ? options.width - before_last : 0;
  const std::size_t below =
      options.width > kNoteIndent + kNarrowest ? options.width - kNoteIndent : kNarrowest;
  std::string result;
  for (const auto& row : rows_) {
    std::string line(kGap, ' ');
    for (std::size_t i = 0; i + 1 < row.size(); ++i) {
      const std::string cell = printable(row[i]);
      line.append(cell).append(widths[i] - columns(cell) + kGap, ' ');
    }
    const std::string last = printable(row.back());
    const bool fits = columns(last) <= left;
    if (fits)
      line += last;
    line.erase(line.find_last_not_of(' ') + 1);
    if (!fits)
      line.append("\n").append(kNoteIndent, ' ').append(wrapped(last, below, kNoteIndent));
    result += paint(line, &row == &rows_.front() ? Color::kFaint : Color::kNone, options) + "\n";
  }
  return result;
}

}  // namespace fluxpg::report

// Formats text for a terminal: tables, line breaks, dates, durations and colours.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "supervisor/daemon/output/report/report.hpp"

namespace fluxpg::report {

// Width on the screen: one column per character, not per byte.
std::size_t columns(std::string_view text);
// Breaks the text at spaces into lines of at most `width` columns. Longer words are not broken. All
// lines but the first begin with `indent` more spaces.
std::string wrapped(std::string_view text, std::size_t width, std::size_t indent);
// A line of a list: "  - text".
std::string item(const std::string& text, const TextOptions& options);

std::string utc(std::int64_t unix_ms);       // "2026-11-23 10:42:40 UTC"
std::string iso_date(std::int64_t unix_ms);  // "2026-11-23T10:42:40.123Z"
std::string span(double seconds);            // "12 s", "4 min", "3 h", "5 d"
std::string gigabytes(std::uint64_t bytes);  // "12.3 GB"

enum class Color : std::uint8_t {
  kNone,
  kGood,
  kWarning,
  kBad,
  kStrong,
  kFaint
};
std::string paint(std::string_view text, Color color, const TextOptions& options);

// A table whose columns are as wide as their widest cell. If the last cell of a row does not fit,
// it is printed below the row.
class Table {
 public:
  explicit Table(std::vector<std::string> head) : rows_{std::move(head)} {}
  void add(std::vector<std::string> row) { rows_.push_back(std::move(row)); }
  std::string text(const TextOptions& options) const;

 private:
  std::vector<std::vector<std::string>> rows_;
};

}  // namespace fluxpg::report

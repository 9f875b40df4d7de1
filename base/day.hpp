// Writes a point in time, or its day.
#pragma once

#include <array>
#include <ctime>
#include <string>

#include "base/time.hpp"

namespace fluxpg {

inline std::string utc_text(WallPoint at, const char* format) {
  const std::time_t unix_time = unix_ms(at) / 1000;
  std::tm parts{};
  ::gmtime_r(&unix_time, &parts);
  std::array<char, 32> text{};
  return {text.data(), std::strftime(text.data(), text.size(), format, &parts)};
}

// In UTC, such as "2026-12-24".
inline std::string day_text(WallPoint at) {
  return utc_text(at, "%F");
}

// Such as "2026-12-24 17:59:30 UTC".
inline std::string moment_text(WallPoint at) {
  return utc_text(at, "%F %T UTC");
}

}  // namespace fluxpg

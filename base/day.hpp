// Writes the day of a point in time.
#pragma once

#include <array>
#include <ctime>
#include <string>

#include "base/time.hpp"

namespace fluxpg {

// In UTC, such as "2026-12-24".
inline std::string day_text(WallPoint at) {
  const std::time_t unix_time = unix_ms(at) / 1000;
  std::tm parts{};
  ::gmtime_r(&unix_time, &parts);
  std::array<char, 32> text{};
  return {text.data(), std::strftime(text.data(), text.size(), "%F", &parts)};
}

}  // namespace fluxpg

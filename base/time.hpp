// Clock types without now(). Code that uses them must receive the time as an argument.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>

namespace fluxpg {

using Duration = std::chrono::nanoseconds;
using std::chrono::milliseconds;
using std::chrono::minutes;
using std::chrono::seconds;

namespace detail {
template <class Tag>
struct ClockWithoutNow {
  using duration = Duration;
  using rep = duration::rep;
  using period = duration::period;
  using time_point = std::chrono::time_point<ClockWithoutNow>;
  static constexpr bool is_steady = false;
};
}  // namespace detail

// CLOCK_BOOTTIME, which continues while the machine is suspended. All ages and deadlines use it.
using TimePoint = detail::ClockWithoutNow<struct BootTag>::time_point;
// CLOCK_MONOTONIC, which stops while the machine is suspended. Only used to detect a suspension.
using SteadyPoint = detail::ClockWithoutNow<struct SteadyTag>::time_point;
// CLOCK_REALTIME, which can jump. Only used to print dates and to detect a jump.
using WallPoint = detail::ClockWithoutNow<struct WallTag>::time_point;

// All three clocks, read at the same time.
struct Now {
  TimePoint boot;
  SteadyPoint steady;
  WallPoint wall;
};

constexpr TimePoint kNever = TimePoint::max();

inline std::int64_t to_ms(Duration d) {
  return std::chrono::duration_cast<milliseconds>(d).count();
}
// Such as "17 s".
inline std::string whole_seconds(Duration d) {
  return std::to_string(to_ms(d) / 1000) + " s";
}
inline double to_seconds(Duration d) {
  return std::chrono::duration<double>(d).count();
}
inline std::int64_t unix_ms(WallPoint p) {
  return to_ms(p.time_since_epoch());
}
inline WallPoint wall_from_unix_ms(std::int64_t ms) {
  return WallPoint(milliseconds(ms));
}

}  // namespace fluxpg

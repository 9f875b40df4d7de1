#include "simulation/timeline/axis.hpp"

#include <algorithm>
#include <cmath>

#include "simulation/timeline/text.hpp"

namespace fluxpg::timeline {

namespace {

// seconds; shorter waits stay visible, because they explain the run.
constexpr double kShortestBreak = 120;
constexpr double kShareOfRun = 0.35;  // longer periods without events are shortened
constexpr std::size_t kMostBreaks = 6;
constexpr double kClockFrom = 1200;  // seconds: from here on, times are shown as min:s
constexpr double kBetweenTicks = 76;

}  // namespace

Axis::Axis(double duration, std::vector<double> changes, double left, double right)
    : duration_(std::isfinite(duration) && duration > 0 ? duration : 1),
      left_(left),
      right_(right) {
  find_breaks(std::move(changes));
  double shown = duration_;
  for (const Break& each : breaks_)
    shown -= each.to - each.from;
  pixels_per_second_ = (right_ - left_ - kBreakWidth * static_cast<double>(breaks_.size())) / shown;
  for (Break& each : breaks_)
    each.x = x(each.from);
}

void Axis::find_breaks(std::vector<double> changes) {
  changes.push_back(0), changes.push_back(duration_);
  std::erase_if(changes, [this](double at) { return !(at >= 0 && at <= duration_); });
  std::sort(changes.begin(), changes.end());
  std::vector<Break> quiet;
  for (std::size_t i = 1; i < changes.size(); ++i)
    quiet.push_back({changes[i - 1], changes[i], 0});
  const auto longer = [](const Break& a, const Break& b) { return a.to - a.from > b.to - b.from; };
  std::sort(quiet.begin(), quiet.end(), longer);
  double shown = duration_;
  for (const Break& each : quiet) {
    const double length = each.to - each.from;
    if (breaks_.size() == kMostBreaks || length < kShortestBreak || length < kShareOfRun * shown)
      break;
    // On both sides.
    const double kept = std::min(length / 4, std::max(5.0, 0.15 * (shown - length)));
    breaks_.push_back({each.from + kept, each.to - kept, 0});
    shown -= length - 2 * kept;
  }
  std::sort(breaks_.begin(), breaks_.end(),
            [](const Break& a, const Break& b) { return a.from < b.from; });
}

double Axis::x(double seconds) const {
  const double at = std::isfinite(seconds) ? std::clamp(seconds, 0.0, duration_) : 0;
  double shown = at;
  double wide = 0;
  for (const Break& each : breaks_) {
    if (at <= each.from)
      break;
    const double inside = std::min(at, each.to) - each.from;
    shown -= inside;
    wide += kBreakWidth * inside / (each.to - each.from);
  }
  return left_ + shown * pixels_per_second_ + wide;
}

double Axis::next_break(double x) const {
  const auto next = std::find_if(breaks_.begin(), breaks_.end(),
                                 [x](const Break& each) { return each.x + kBreakWidth > x; });
  return next == breaks_.end() ? right_ : next->x;
}

std::vector<Axis::Tick> Axis::ticks() const {
  constexpr double kSteps[] = {0.1, 0.2, 0.5, 1,   2,    5,    10,   15,    20,    30,   60,
                               120, 300, 600, 900, 1800, 3600, 7200, 14400, 43200, 86400};
  double step = kSteps[0];
  for (const double each : kSteps) {
    step = each;
    if (each * pixels_per_second_ >= kBetweenTicks)
      break;
  }
  while (step * pixels_per_second_ < kBetweenTicks)
    step *= 2;
  std::vector<Tick> ticks;
  double from = 0;
  const auto add = [&](double to) {
    for (double i = std::ceil(from / step); i * step <= to + step / 1000; ++i) {
      const double at = x(i * step);
      if (ticks.empty() || at - ticks.back().x >= kBetweenTicks * 0.8)
        ticks.push_back({at, time(i * step, step < 1)});
    }
  };
  for (const Break& each : breaks_) {
    add(each.from - 16 / pixels_per_second_);
    from = each.to + 16 / pixels_per_second_;
  }
  add(duration_);
  return ticks;
}

std::string Axis::time(double seconds, bool tenths) const {
  if (duration_ < kClockFrom)
    return decimal(seconds, tenths ? 1 : 0) + " s";
  const auto all = static_cast<long long>(std::floor(seconds + (tenths ? 0 : 0.5)));
  const auto two = [](long long number) {
    return (number < 10 ? "0" : "") + std::to_string(number);
  };
  const long long hours = all / 3600;
  return (duration_ < 3600 ? std::to_string(all / 60)
                           : std::to_string(hours) + ":" + two(all / 60 % 60)) +
         ":" + two(all % 60);
}

std::string Axis::length(double seconds) {
  if (seconds < 120)
    return decimal(seconds, 0) + " s";
  return seconds < 7200 ? decimal(seconds / 60, 0) + " min" : decimal(seconds / 3600, 1) + " h";
}

const char* Axis::unit() const {
  return duration_ < kClockFrom ? "time" : duration_ < 3600 ? "min:s" : "h:min:s";
}

}  // namespace fluxpg::timeline

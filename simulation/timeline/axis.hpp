// Converts times to positions on the page, and shortens long periods without events.
#pragma once

#include <string>
#include <vector>

namespace fluxpg::timeline {

class Axis {
 public:
  struct Tick {
    double x = 0;
    std::string text;
  };
  // A shortened period. Without it, an hour with one minute of events would be unreadable.
  struct Break {
    double from = 0;  // seconds
    double to = 0;
    double x = 0;  // where it starts on the page
  };
  static constexpr double kBreakWidth = 66;

  // `changes` has the time of every event, in any order. `left` and `right` are positions on the
  // page.
  Axis(double duration, std::vector<double> changes, double left, double right);

  double x(double seconds) const;  // times outside the run are moved to its start or end
  double left() const { return left_; }
  double right() const { return right_; }
  const std::vector<Break>& breaks() const { return breaks_; }
  // Where the next shortened period starts on the page, or the right end.
  double next_break(double x) const;
  std::vector<Tick> ticks() const;
  // A time such as "87.5 s". Runs of 20 minutes and more use "5:20", and of an hour and more
  // "0:05:20".
  std::string time(double seconds, bool tenths) const;
  // A duration such as "95 s", "12 min" or "3.5 h".
  static std::string length(double seconds);
  const char* unit() const;

 private:
  void find_breaks(std::vector<double> changes);

  double duration_;
  double left_;
  double right_;
  double pixels_per_second_ = 1;
  std::vector<Break> breaks_;  // sorted
};

}  // namespace fluxpg::timeline

// Decides when to ask the Flux API next, and at which base URL.
#pragma once

#include <cstddef>
#include <cstdint>
#include <set>
#include <string>

#include "base/random.hpp"
#include "base/time.hpp"
#include "discovery/types.hpp"

namespace fluxpg::discovery {

struct ScheduleConfig {
  Duration period = seconds(60);  // 10 s … 1 h; each wait is shortened by up to a tenth at random
  // After a fault; doubled after each further fault, up to the period.
  Duration retry = seconds(10);
  Duration hurry = seconds(4);       // between polls that check whether an address is really gone
  Duration hurry_for = seconds(75);  // how long these polls continue: the absence window + 15 s
  // While a decision waits for the list, such as the eviction of a silent voter.
  Duration urgent = seconds(4);
  // Limits the fast polls if backends keep contradicting each other. Each fast poll costs one, each
  // normal poll gives one back.
  std::size_t hurry_budget = 30;
};

class Schedule {
 public:
  Schedule(ScheduleConfig config, std::size_t base_urls, std::uint64_t seed);

  TimePoint next() const { return next_; }  // kNever while a request is open
  // Marks the start of a poll. Returns the index of the base URL to ask; they take turns.
  std::size_t start(TimePoint now);
  // Marks the end of a poll. Waits count from its start, so a poll must end within `retry`.
  void answered(const Answer& answer);
  // Set while a decision waits for the list. The next poll then starts at most `urgent` after the
  // last one.
  void set_urgent(bool urgent);

 private:
  ScheduleConfig config_;
  std::size_t base_urls_;
  Random random_;
  TimePoint started_{};
  TimePoint next_{};
  TimePoint hurry_until_{};
  bool urgent_ = false;
  std::size_t polls_ = 0;
  std::size_t faults_in_a_row_ = 0;
  std::size_t budget_;
  std::set<std::string> previous_;
};

}  // namespace fluxpg::discovery

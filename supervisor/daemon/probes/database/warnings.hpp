// Looks for what will stop the database or lose data: ids that run out, dead rows, collations,
// unlogged tables, too little memory.
#pragma once

#include "supervisor/daemon/probes/probe.hpp"

namespace fluxpg::daemon {

class WarningsProbe {
 public:
  explicit WarningsProbe(const ProbeContext& around) : around_(around) {}
  // Call it once a second.
  void look();

 private:
  bool is_due(TimePoint now) const;
  void ask(const std::string& database, const char* query);
  void begin_round();
  void go_on();
  void count_kills(TimePoint now);
  void report(TimePoint now) const;

  const ProbeContext& around_;
  std::optional<SqlSession> session_;  // while a round runs
  std::vector<std::string> databases_;
  SqlRows next_, found_;
  std::uint64_t changes_ = 0;
  TimePoint ended_at_{};
  Duration took_{};
  std::uint64_t kills_ = 0;
  std::optional<TimePoint> killed_at_;
  TimePoint count_kills_at_{};
};

}  // namespace fluxpg::daemon

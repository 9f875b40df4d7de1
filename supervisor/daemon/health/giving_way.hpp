// Gives up what the disk's budget has no room for: WAL that is held back, and queries with temporary files.
#pragma once

#include <map>

#include "supervisor/core/postgres/health/room.hpp"
#include "supervisor/daemon/postgres/sql_session.hpp"

namespace fluxpg::runtime::vitals {

class GivingWay {
 public:
  struct Found {
    Budget budget;
    std::uint64_t wal = 0;
    std::map<int, std::uint64_t> temporary;  // by process
    bool archive_is_behind = false;
  };

  explicit GivingWay(const Context& context);
  // Call it after each measurement, while PostgreSQL runs.
  void take(const Found& found, bool primary);
  // Of the application's slot that holds most WAL. Known only while room is short.
  std::uint64_t users_wal() const { return users_wal_; }
  const std::string& users_slot() const { return users_slot_; }

 private:
  void end_queries(std::map<int, std::uint64_t> temporary);
  void give_up_wal(const Budget& budget);
  void give_up_archive();

  const Context& context_;
  SqlSession queries_, wal_;
  std::map<int, TimePoint> ended_at_;  // by process
  std::uint64_t last_wal_ = 0;
  bool gave_all_ = false;
  TimePoint wal_again_at_{}, archive_again_at_{};
  std::uint64_t users_wal_ = 0;
  std::string users_slot_;
};

}  // namespace fluxpg::runtime::vitals

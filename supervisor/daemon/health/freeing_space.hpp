// Measures what holds this node's WAL, and carries out the agent's steps that free room.
#pragma once

#include <functional>
#include <vector>

#include "supervisor/daemon/os/service.hpp"
#include "supervisor/daemon/postgres/sql_session.hpp"

namespace fluxpg::daemon::health {

class FreeingSpace {
 public:
  explicit FreeingSpace(const Surroundings& around);

  // Adds the holders of WAL to a measurement, and passes it to the agent.
  void complete(supervisor::DiskSeen seen);
  void perform(const supervisor::EndQuery& end);
  void perform(const supervisor::FreeWal& step);

  // Of the application's slot that holds most WAL. Known only while room is short.
  std::uint64_t users_wal() const { return users_wal_; }
  const std::string& users_slot() const { return users_slot_; }

 private:
  void make_checkpoint(bool has_failed);
  void end_step(bool has_failed);

  const Surroundings& around_;
  const Context& context_;
  SqlSession holders_, queries_, wal_;
  std::uint64_t users_wal_ = 0;
  std::string users_slot_;
};

}  // namespace fluxpg::daemon::health

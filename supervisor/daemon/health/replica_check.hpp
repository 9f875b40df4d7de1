// Asks the primary whether this node's PostgreSQL can still follow it, and tells the agent. So no message of this server decides alone.
#pragma once

#include <optional>

#include "supervisor/core/interface/status.hpp"
#include "supervisor/daemon/health/symptom.hpp"
#include "supervisor/daemon/health/wal_fit.hpp"
#include "supervisor/daemon/os/errand.hpp"
#include "supervisor/daemon/postgres/sql_session.hpp"

namespace fluxpg::runtime {

class ReplicaCheck {
 public:
  explicit ReplicaCheck(const Context& context) : context_(context), reading_(context.timers) {}

  // Call it once a second. `complaint`: what PostgreSQL says about its WAL, or nullptr.
  void look(const supervisor::MemberRow& own, const Symptom* complaint);

 private:
  struct Question {
    OwnWal wal;
    std::string file;  // the next one that it needs; empty: the one after `wal.end`
    bool stands_still = false;
  };
  void ask_primary(const Question& question, bool as_superuser);

  const Context& context_;
  vitals::Errand reading_;
  std::optional<SqlSession> session_;
  TimePoint next_look_{}, next_complaint_{};
  std::uint64_t lsn_ = 0;  // at the last look without streaming
  bool stands_still_ = false;
};

}  // namespace fluxpg::runtime

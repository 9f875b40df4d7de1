// Shows on every node why a program of another one does not work.
#pragma once

#include "supervisor/core/interface/status.hpp"
#include "supervisor/daemon/health/symptom.hpp"
#include "supervisor/daemon/os/bulletin_board.hpp"

namespace fluxpg::daemon::health {

struct OwnDiagnosis {
  std::map<std::string, Symptom> failing;  // by program, without secrets
  std::string start;                       // what a PostgreSQL does that neither works nor fails
  std::string kept;                        // the folder of databases with commits of their own
};
void post_diagnosis(BulletinBoard& board, const OwnDiagnosis& own,
                    const supervisor::NodeStatus& status);
void tell_diagnoses(const BulletinBoard& board, supervisor::NodeStatus& status);

}  // namespace fluxpg::daemon::health

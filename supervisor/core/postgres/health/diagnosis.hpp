// Decides from a node's own findings whether it can commit, and whether it is sick or only busy. No
// I/O.
#pragma once

#include <string>

#include "supervisor/core/interface/findings.hpp"
#include "supervisor/core/interface/vitals.hpp"

namespace fluxpg::supervisor::health {

// A fault that may be honest work, such as a slow disk or a crash recovery, gets so many times the
// patience.
constexpr int kLongPatience = 6;

struct Diagnosis {
  bool answers = false;
  bool fit = false;   // PostgreSQL and the disk work
  bool busy = false;  // clients wait for the processor; that is no fault
  std::string fault;  // why a new session cannot commit, or a standby cannot work; empty: it can
  std::string sick;   // why this primary should be replaced; empty: it should not
  Duration ailing{};  // the age of a fault that will make it sick
};
Diagnosis diagnose(const Findings& findings, TimePoint now, Duration patience);
// The part of this node's report that follows from its findings.
Report report_of(Findings& findings, TimePoint now, Duration patience);

}  // namespace fluxpg::supervisor::health

// Decides from a node's own findings whether it can commit, and whether it is sick or only busy. No
// I/O.
#pragma once

#include "supervisor/core/interface/findings.hpp"
#include "supervisor/core/interface/vitals.hpp"

namespace fluxpg::supervisor::health {

// A fault that may be honest work, such as a slow disk or a crash recovery, gets so many times the
// patience.
constexpr int kLongPatience = 6;

// Fills the fields of the report from `answers` to `ailing_ms`.
Report diagnose(const Findings& findings, TimePoint now, Duration patience);

// The part of this node's report that follows from its findings.
Report report_of(Findings& findings, TimePoint now, Duration patience);

}  // namespace fluxpg::supervisor::health

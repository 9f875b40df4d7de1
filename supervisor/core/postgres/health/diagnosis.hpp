// Decides from a node's own findings whether it can commit, and whether it is sick or only busy. No
// I/O.
#pragma once

#include <algorithm>
#include <map>
#include <string>

#include "base/condition_timer.hpp"
#include "supervisor/core/interface/vitals_report.hpp"
#include "supervisor/core/postgres/health/sample.hpp"

namespace fluxpg::supervisor::health {

// A wait becomes a fault after this time. With the periods of the checks, every node knows of it
// within 10 s.
constexpr Duration kTooLong = seconds(5);
// A fault that may be honest work, such as a slow disk or a crash recovery, gets so many times the
// patience.
constexpr int kLongPatience = 6;

// What PostgreSQL last answered to a new session.
enum class Login : std::uint8_t {
  kAccepted,
  kCrowded,
  kDown,
  kDamaged,
  kDenied
};
Login login_from(const std::string& sql_state);

struct Findings {
  bool primary = false;  // stays while PostgreSQL is down
  Sample sample;
  TimePoint sampled_at;
  std::map<int, TimePoint> replied_at;  // by WAL sender
  ConditionTimer wal_stalls, unconfirmed, crowded;
  TimePoint flushed_at;
  double cores = 1;           // that this node may use
  ConditionTimer overloaded;  // many more sessions compute than there are cores

  Login login = Login::kDown;
  std::string login_error = "it was not asked yet";
  ConditionTimer login_waits, login_fails;
  bool postmaster_answers = false;  // while the login waits
  ConditionTimer proxy_is_silent;

  ConditionTimer disk_waits;  // from the start of the first check that has not succeeded
  std::string disk_error;
  TimePoint device_wrote_at;
  bool device_counts = true;  // btrfs, ZFS and NFS have no device whose writes could be read

  // Kinds of PostgreSQL's processes that a signal or a debugger holds, by process id.
  std::map<int, std::string> stopped;
  ConditionTimer upkeep_is_stopped;  // the checkpointer or the WAL writer
  TimePoint awake_since;             // the daemon has not been held up since
  bool restart_is_planned = false;
  std::string sick;  // as last reported

  void take(TimePoint now, Sample next);
  // True if commits need a standby, and none has replied lately.
  bool hears_no_standby() const;
};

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

// What `fluxpgctl doctor` finds out. Its checks only read, and any of them may wait for a disk or a
// host for ever.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "base/names.hpp"
#include "supervisor/daemon/config/advice.hpp"

namespace fluxpg::doctor {

// In the order in which they are shown, and in which a node needs them.
enum class Check : std::uint8_t {
  kVariables,
  kVolumes,
  kAddress,
  kList,
  kPorts,
  kSecret,
  kClock,
  kBackups,
  kDaemon,
  kCluster
};
inline const char* to_text(Check check) {
  return name_of(check, {"variables", "volumes", "address", "list", "ports", "secret", "clock",
                         "backups", "daemon", "cluster"});
}

enum class Outcome : std::uint8_t {
  kOk,
  kSkipped,
  kWarning,
  kFailed
};
inline const char* to_text(Outcome outcome) {
  return name_of(outcome, {"ok", "skipped", "warning", "failed"});
}

struct Finding {
  Check check = Check::kVariables;
  Outcome outcome = Outcome::kOk;
  std::string text;
  std::string cure = {};
  // If `text` quotes a value or another program, a report has this in its place.
  std::string for_report = {};
};

inline Finding failure(Check check, const daemon::Advice& advice) {
  return {check, Outcome::kFailed, advice.cause, advice.cure};
}

// A check tells each finding at once, so that none is lost if a later step hangs. Any thread may
// call it.
using Tell = std::function<void(Finding)>;

}  // namespace fluxpg::doctor

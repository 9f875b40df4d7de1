// The checks of `fluxpgctl doctor`, and their findings. A check only reads, and may wait for a disk
// or a host for ever.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "base/names.hpp"
#include "supervisor/daemon/config/advice.hpp"
#include "supervisor/daemon/config/variables.hpp"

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

// `ahead` is the other clock's lead over this node's.
Finding judge_clock(const std::string& other, Duration ahead);

// Finds this node's address and the other nodes as the daemon does, and then tries those.
void check_network(const daemon::Settings& settings, const Tell& tell);

// Returns the settings, unless the daemon would refuse them.
std::optional<daemon::Settings> check_variables(const daemon::Variables& variables,
                                                const Tell& tell);
void check_volumes(const Tell& tell);
void check_backups(const Tell& tell);
// Also tells the problems that the daemon knows.
void check_daemon(const std::string& socket, const Tell& tell);

// What a command prints, with its errors. The command is a constant of this program.
struct Output {
  bool succeeded = false;
  std::string text;
};
Output output_of(const char* command);

}  // namespace fluxpg::doctor

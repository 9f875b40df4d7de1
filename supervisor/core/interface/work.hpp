// The inputs and actions of planned work, for which a node goes down.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "base/endpoint.hpp"
#include "base/names.hpp"
#include "base/time.hpp"

namespace fluxpg::supervisor {

// The most urgent first.
enum class Work : std::uint8_t {
  kRepair,
  kFullDisk,
  kDamagedPages,
  kSwitchover,
  kLeave,
  kIneligible,
  kRestart,
  kSecret,
  kUpgrade,
  kPlacement
};
// The maintenance lock in etcd has these names.
inline const char* to_text(Work work) {
  return name_of(work, {"repair", "full-disk", "damaged-pages", "switchover", "leave", "ineligible",
                        "restart", "secret", "upgrade", "placement"});
}

constexpr Duration kWorkIsWantedFor = seconds(3);  // without a repetition
// At most: a checkpoint, or a standby's replay after its start.
constexpr Duration kStepTakes = minutes(5);

constexpr const char* kOtherWorkRuns =
    "Another switchover or restart is under way. Try again when it has ended.";

// An operator's switchover or restart. NodeStatus::order shows how it goes.
struct WorkOrdered {
  Work work = Work::kSwitchover;
  std::string successor = {};  // empty: the best one
  bool only_pending = false;   // restarts only nodes that need it for a setting
};

// The answer to SwitchOver and RestartPostgres. kAgreed: it is done, or goes on.
struct PatroniAnswered {
  enum class Outcome : std::uint8_t {
    kAgreed,
    kNotNeeded,
    kFailed
  } outcome = Outcome::kFailed;
  std::string error = {};
};

// Asks this node's Patroni to move the primary.
struct SwitchOver {
  std::string primary;
  std::string successor;
};
struct RestartPostgres {
  std::string node;
  std::optional<Endpoint> patroni;  // nullopt: this node's
  bool if_pending = false;
};
// Saves the next secret, and restarts all programs of this node with it.
struct RestartPrograms {};
// The work that runs on a node.
struct WorkReport {
  Work work = Work::kSwitchover;
  bool operator==(const WorkReport&) const = default;
};

// Whether the PostgreSQL of a node that leaves may stop.
struct LeaveAnswer {
  bool granted = false;
  std::string waits_for = {};
  std::string refusal = {};
};

struct OrderView {
  Work work = Work::kSwitchover;
  enum class State : std::uint8_t {
    kUnderWay,
    kDone,
    kFailed
  } state = State::kUnderWay;
  std::string text = {};
};

}  // namespace fluxpg::supervisor

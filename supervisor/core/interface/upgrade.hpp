// The inputs and actions of a major upgrade of PostgreSQL.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/endpoint.hpp"
#include "base/ids.hpp"
#include "base/names.hpp"
#include "base/time.hpp"

namespace fluxpg::supervisor {

// Each attempt is an outage, so a failed one must be remembered even if etcd is lost. All nodes
// keep this on their data volumes.
struct UpgradeAttempts {
  std::string database;       // the system identifier of the one that is to be upgraded
  std::uint32_t begun = 0;    // the number of the last attempt
  std::uint32_t excused = 0;  // a person allows an attempt after the one with this number
  // Of the last attempt; empty: it goes on, or its node has not told why it ended.
  std::string failure;
  bool operator==(const UpgradeAttempts&) const = default;

  bool needs_person() const { return begun > excused; }
};

// What this node's data directory looks like.
struct UpgradeDiskSeen {
  std::uint32_t major = 0;  // 0: there is no database
  std::string system_id;
  bool has_work = false;  // the folder for the new version exists
  std::string ready;  // the system identifier of the complete database in it; empty: there is none
  bool switching = false;  // the old files and the new ones have begun to change places
  UpgradeAttempts attempts;
  std::string progress;  // of the running step, for people
  bool operator==(const UpgradeDiskSeen&) const = default;
};

struct UpgradeSettings {
  std::uint32_t wanted_major = 0;      // POSTGRES_VERSION; 0: it is not set
  std::vector<std::uint32_t> carried;  // the majors in this image
  // Flux restarts each container once more, soon after an update.
  Duration calm_for = minutes(3);
  UpgradeDiskSeen disk;  // when the daemon started
};

// The verbs of database/tools/fluxpg/upgrade.
enum class UpgradeStep : std::uint8_t {
  kCheck,
  kStop,
  kBuild,
  kFetch,
  kSeal,
  kSwitch,
  kDiscard,
  kRetire
};
inline const char* to_text(UpgradeStep step) {
  return name_of(step, {"check", "stop", "build", "fetch", "seal", "switch", "discard", "retire"});
}

// One step runs at a time. Only kDiscard may come during another one, which it ends. The answer is
// UpgradeStepEnded.
struct RunUpgradeStep {
  UpgradeStep step = UpgradeStep::kCheck;
  Endpoint source = {};        // of kFetch
  std::string system_id = {};  // kRetire touches no other database
};
struct UpgradeStepEnded {
  UpgradeStep step = UpgradeStep::kCheck;
  std::string error;     // empty: it has succeeded
  Duration pause{};      // as kCheck estimates it
  UpgradeDiskSeen disk;  // afterwards
};
// A later UpgradeDiskSeen shows whether that has worked.
struct SaveUpgradeAttempts {
  UpgradeAttempts attempts;
};
// The state that the pool keeps for its clients means nothing to another database.
struct EndPooledSessions {};

// How far the primary has come. Clients wait from kStops on. An attempt ends with kOpens or with
// kReturns.
enum class UpgradeStage : std::uint8_t {
  kNone,
  kChecks,
  kChecked,
  kNotes,
  kStops,
  kBuilds,
  kCopies,
  kSeals,
  kDecides,
  kOpens,
  kReturns
};
inline const char* to_text(UpgradeStage stage) {
  return name_of(stage, {"none", "checks", "checked", "notes", "stops", "builds", "copies", "seals",
                         "decides", "opens", "returns"});
}

// What a node tells the others. The names of the fields are those of the bulletin's JSON.
struct UpgradeReport {
  std::uint32_t major = 0;
  std::uint32_t wanted_major = 0;
  bool has_programs = false;  // of `wanted_major`
  bool is_calm = false;       // its PostgreSQL has worked for UpgradeSettings::calm_for
  bool is_busy = false;       // with a step, or with the rest of one
  std::string ready;          // see UpgradeDiskSeen
  UpgradeAttempts attempts;
  std::uint32_t saved = 0;  // the last attempt that its disk knows of
  std::string progress;
  // Only from the primary.
  UpgradeStage stage = UpgradeStage::kNone;
  std::string second;   // the standby that copies the new version
  std::string refusal;  // of the last rehearsal
  bool operator==(const UpgradeReport&) const = default;
};

struct UpgradeOrdered {
  enum class What : std::uint8_t {
    kRetry,
    kCancel
  } what = What::kRetry;
};

// For `status`, while POSTGRES_VERSION asks for an upgrade.
struct UpgradeView {
  std::uint32_t to = 0;
  UpgradeStage stage = UpgradeStage::kNone;
  std::string second;  // see UpgradeReport
  std::string step;    // the stage in words
};

}  // namespace fluxpg::supervisor

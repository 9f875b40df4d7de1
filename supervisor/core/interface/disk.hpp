// The inputs and actions with which a node frees room on PostgreSQL's volume.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/time.hpp"
#include "supervisor/core/interface/dumps.hpp"

namespace fluxpg::supervisor::health {

constexpr std::uint64_t kMb = 1 << 20;

// In bytes.
struct Space {
  std::uint64_t size = 0;  // 0: unknown
  std::uint64_t free = 0;
  std::uint64_t reserve = 0;  // held in a file
};

// How long VACUUM pauses each time that its work has cost kVacuumCostLimit.
struct VacuumPauses {
  std::chrono::microseconds manual;
  std::chrono::microseconds automatic;
  bool operator==(const VacuumPauses&) const = default;
};
constexpr int kVacuumCostLimit = 200;
constexpr int kVacuumCostOfChangedPage = 20;

}  // namespace fluxpg::supervisor::health

namespace fluxpg::supervisor {

// What brings data back after a mistake: the newest good dump, or the data from before an upgrade.
enum class WayBack : std::uint8_t {
  kDump,
  kOldVersion
};

// It follows the node's name.
inline std::string sentence_of_loss(WayBack way) {
  const std::string what =
      way == WayBack::kDump ? "its last dump" : "its data from before the upgrade";
  return "has deleted " + what + ", because the database needed the space";
}

// One measurement of this node's two volumes, also while PostgreSQL is down. Sizes are in bytes. It
// begins after all that earlier actions have deleted.
struct DiskSeen {
  TimePoint began;
  health::Space postgres = {};
  health::Space etcd = {};
  // On PostgreSQL's volume.
  std::uint64_t wal = 0;
  std::map<int, std::uint64_t> temporary = {};  // the files of queries, by process
  health::DumpFiles dumps = {};
  std::uint64_t old_version = 0;     // the data from before an upgrade
  std::optional<WayBack> lost = {};  // it was given up within the last day
  std::string fills = {};            // what takes the room, if little is left
};

// What keeps PostgreSQL from deleting WAL. All holders keep the same files, from their oldest one
// on.
struct WalHolder {
  enum class Kind : std::uint8_t {
    kAbsentStandby,
    kStandby,
    kArchive,
    kApplication
  } kind = Kind::kApplication;
  std::string slot = {};
  std::uint64_t held = 0;
  bool confirms = false;  // a standby: its replies count for commits
  bool fails = false;     // the archive: its last attempt has failed
  // The archive: it has taken no file for so long, although one was waiting.
  Duration stands_for = {};
};

// The answer is WalHoldersSeen.
struct MeasureWalHolders {};
// Each physical slot comes as a standby's, because only the agent knows the nodes. nullopt:
// PostgreSQL does not answer.
struct WalHoldersSeen {
  std::optional<std::vector<WalHolder>> holders;
};

// Overrides these settings of PostgreSQL, also in open sessions.
struct LimitWrites {
  bool refuses = false;
  std::optional<health::VacuumPauses> vacuum = {};
  std::uint64_t wal = 0;  // bytes; 0: no limit
  bool operator==(const LimitWrites&) const = default;
};

// The sizes of the files that hold room in reserve.
struct ResizeReserves {
  std::uint64_t postgres = 0;
  std::uint64_t etcd = 0;
};

// Ends the sessions that go on filling the disk although writes are refused.
struct EndWriters {};

// Ends the query of this process, so that it deletes its temporary files.
struct EndQuery {
  int process = 0;
};
// Makes a checkpoint, which deletes the WAL that nothing holds. The answer is WalFreed.
struct FreeWal {
  // Before the checkpoint.
  enum class Discard : std::uint8_t {
    kNothing,
    kSlot,
    kUnarchived
  } discard = Discard::kNothing;
  std::string slot = {};
  // The slot's standby is disconnected. Without this, a slot that has come into use is left alone.
  bool ends_stream = false;
  // False if a checkpoint would free nothing yet. A standby can make only one for each of the
  // primary's, so it must not waste that.
  bool makes_checkpoint = true;
};
struct WalFreed {};

// Notes the loss for `status` and the journal. It also deletes the old version; the dumps go by a
// DeleteDumps.
struct GiveUpWayBack {
  WayBack way = WayBack::kDump;
};

}  // namespace fluxpg::supervisor

// The inputs and actions with which a node frees room on PostgreSQL's volume.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "base/time.hpp"

namespace fluxpg::supervisor {

// One measurement, made while PostgreSQL runs. Sizes are in bytes.
struct DiskSeen {
  // What keeps PostgreSQL from deleting WAL. All holders keep the same files, from their oldest one
  // on.
  struct Holder {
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
  TimePoint began;
  std::uint64_t wal = 0;
  std::uint64_t wal_budget = 0;
  std::uint64_t shortfall = 0;  // not 0: writes are about to be refused, unless so much is freed
  std::map<int, std::uint64_t> temporary;  // the files of queries, by process
  std::vector<Holder> holders;             // measured only while WAL is over its budget
  std::size_t needed = 0;                  // so many standbys must confirm a commit
  // So much WAL must go for writes to go on, if all else that is no data has gone.
  std::uint64_t lacks = 0;
};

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

// What brings data back after a mistake: the newest good dump, or the data from before an upgrade.
enum class WayBack : std::uint8_t {
  kDump,
  kOldVersion
};

// One measurement of the volume, also while PostgreSQL is down. Sizes are in bytes.
struct WaysBackSeen {
  std::map<WayBack, std::uint64_t> ways;
  std::uint64_t size = 0;    // of the volume; 0: unknown
  std::uint64_t unused = 0;  // free, or in the reserve
  std::uint64_t yields = 0;  // WAL and temporary files, which give way first
};
struct GiveUpWayBack {
  WayBack way = WayBack::kDump;
};

}  // namespace fluxpg::supervisor

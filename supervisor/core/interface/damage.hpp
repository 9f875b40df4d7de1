// The inputs and actions with which a node replaces its own damaged data.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/names.hpp"
#include "base/time.hpp"

namespace fluxpg::supervisor {

// What the daemon found out about this node's data. A new report replaces the last one.
struct DataSeen {
  struct Part {
    std::string damage;  // why its program cannot start with it; empty: no damage is known
    std::vector<WallPoint> repairs;  // when it was set aside before, oldest first
    bool never_worked = false;       // since it was last set aside
    bool operator==(const Part&) const = default;
  };
  Part membership;  // etcd's data, this node's key and its state. They only make sense together.
  Part database;
  std::string failure;    // the error that keeps ending PostgreSQL's start, if first aid may help
  std::string system_id;  // from a control file with a valid checksum; empty: there is none
  bool database_works = false;   // PostgreSQL is the primary, or streams from it
  bool database_starts = false;  // it does not work yet, and reports no error
  // It lacks space, memory or permissions, or is another version than its data.
  bool blames_machine = false;
  // When the newest database that may be deleted was set aside; nullopt: there is none.
  std::optional<WallPoint> old_copy;
  bool short_of_room = false;  // for a clone or for the application
  // When a major upgrade set the old version's data aside; nullopt: there is none.
  std::optional<WallPoint> old_version = {};
  bool ran_out_of_room = false;  // a clone or a start has failed for that reason
  bool operator==(const DataSeen&) const = default;
};

// Asks the primary about this node's PostgreSQL, which makes no progress.
struct CompareWal {};
// The answer. A new one replaces the last one.
struct ReplicaSeen {
  enum class Fit : std::uint8_t {
    kFits,         // the primary has all of its WAL, and what follows
    kCanRewind,    // it has gone on along a timeline that the primary has left
    kHasDiverged,  // it has WAL that the primary lacks, and no rewind can undo that
    kWalIsGone,    // the primary has deleted what follows
  };
  // Why the primary would not serve this node; empty: it would, and the other fields count.
  std::string obstacle = {};
  Fit fit = Fit::kFits;
  bool has_own_commits = false;  // its WAL has commits that the primary lacks, or may have had some
};
// The words of database/tools/fluxpg/wal_comparison.py.
inline const char* to_text(ReplicaSeen::Fit fit) {
  return name_of(fit, {"fits", "can-rewind", "has-diverged", "wal-is-gone"});
}

// The remedies that keep all commits, the mildest first.
struct GiveFirstAid {
  enum class Kind : std::uint8_t {
    kClear,        // removes what a crash left behind, and lets stopped processes continue
    kKillPatroni,  // supervisord starts it again, and PostgreSQL keeps running
    // Ends Patroni and every process of PostgreSQL, and clears. The agent starts Patroni again.
    kRestart,
    kRewind,  // the same, with pg_rewind in between
  } kind = Kind::kClear;
};
inline const char* to_text(GiveFirstAid::Kind kind) {
  return name_of(kind, {"clear", "kill-patroni", "restart", "rewind"});
}

// Stops etcd, and renames its data, the key and the state. The daemon then starts again as a new
// node.
struct SetMembershipAside {};
// Stops Patroni and PostgreSQL, and moves their data out of the way. The next Patroni clones the
// primary.
struct SetDatabaseAside {
  bool for_good = false;  // it may hold commits of its own
};
struct DatabaseSetAside {};  // the answer, once all is moved
// Deletes what SetDatabaseAside has kept, unless that was for good.
struct DeleteOldCopy {
  bool of_old_version = false;  // what a major upgrade has kept, instead
};

// Earlier repairs are forgotten after this time.
constexpr Duration kRepairsCountFor = std::chrono::hours(24);

}  // namespace fluxpg::supervisor
